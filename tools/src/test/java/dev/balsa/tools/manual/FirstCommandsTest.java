package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.manual.Runbook.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The manual's commands work as typed on the README's three machines, which have a secret. */
class FirstCommandsTest {

  /** Pages that start servers of their own, or whose commands run beside a member. */
  private static final Set<String> OTHER_CLUSTERS =
      Set.of("README.md", "deploying.md", "install.md", "migration.md", "tutorial.md");

  private static final Pattern WITHOUT_CREDENTIALS =
      Pattern.compile("(?m)^[ $]*balsactl (?!.*--(secret|cacert))");

  /** What a member answers if the example's ID, revision or user does not exist. */
  private static final Pattern NO_SUCH_EXAMPLE =
      Pattern.compile("member not found|future revision|user name not found");

  private static List<Page> pages() throws IOException {
    return Page.below(Page.ROOT).stream()
        .filter(page -> !OTHER_CLUSTERS.contains(page.file().getFileName().toString()))
        .filter(page -> WITHOUT_CREDENTIALS.matcher(page.text()).find())
        .toList();
  }

  @Test
  void eachPageWithCommandsSetsTheEndpointsAndTheSecretOnce() throws IOException {
    String export = "export ETCDCTL_ENDPOINTS=10.0.0.1:2379 ETCDCTL_SECRET_FILE=secret";
    for (Page page : pages()) {
      assertEquals(
          1, page.text().lines().filter(line -> line.contains(export)).count(), "" + page.file());
    }
  }

  @Test
  void theTemporaryServerOfARecoveryOpensNoPortThatOtherAccountsCouldUse() {
    String steps = Runbook.asTyped("backup.md", "Point-in-time recovery").steps().toString();
    assertEquals(
        List.of("unix", "unix"),
        Pattern.compile("--listen-(?:client|peer)-urls (\\w+)")
            .matcher(steps)
            .results()
            .map(flag -> flag.group(1))
            .toList());
  }

  @Test
  @Tag("extended")
  @Needs(Program.CURL)
  @EnabledOnOs(OS.LINUX)
  void theFirstCommandOfEachRunbookReachesTheCluster() throws Exception {
    try (Site site = new Site()) {
      start(site);
      site.setNewPassword("pw\npw\n");
      site.export(Runbook.variablesOf("troubleshooting.md"));
      site.eventually(1, "balsactl put app/name shop");
      StringBuilder printed = new StringBuilder();
      for (Runbook.Step step : Runbook.asTyped("troubleshooting.md", "").steps()) {
        printed.append(site.take(step));
      }
      assertTrue(printed.toString().matches("(?s).*\\[\\+].*Voters:.*"), printed::toString);

      List<Command> taken = new ArrayList<>();
      for (Page page : pages()) {
        String name = page.file().toString();
        site.export(Runbook.variablesOf(name));
        for (String heading : runbooks(page)) {
          Optional<Command> first = firstCommand(name, heading);
          if (first.isPresent()) {
            run(site, first.get());
            taken.add(first.get());
          }
        }
      }
      assertTrue(taken.size() >= 15, taken::toString);
    }
  }

  /** The machines share one address here, so each is given the URLs that it would choose. */
  private static void start(Site site) throws Exception {
    for (int number : List.of(1, 2, 3, Runbook.WORKSTATION)) {
      Machine machine = site.machine(number);
      Files.writeString(machine.root().resolve("secret"), "0123456789abcdef".repeat(4));
      if (number != Runbook.WORKSTATION) {
        machine.useOwnUrls("http");
        machine.unset("initial-cluster");
        String url = "https://10.0.0." + number + ":2379";
        Map.of(
                "balsa-join",
                "10.0.0.1:2380,10.0.0.2:2380,10.0.0.3:2380",
                "balsa-join-secret-file",
                "secret",
                "listen-client-urls",
                url + ",https://127.0.0.1:2379",
                "advertise-client-urls",
                url)
            .forEach(machine::set);
        machine.startService("balsa");
      }
    }
    for (int number = 1; number <= 3; number++) {
      site.machine(number).awaitReady();
    }
  }

  /** The headings of the sections in which balsactl uses the page's endpoints. */
  private static List<String> runbooks(Page page) {
    return Pattern.compile("(?m)^(?=##+ )")
        .splitAsStream(page.text())
        .filter(section -> section.startsWith("##") && section.contains("```sh"))
        .filter(section -> WITHOUT_CREDENTIALS.matcher(section).find())
        .map(section -> section.substring(section.indexOf(' ') + 1, section.indexOf('\n')))
        .toList();
  }

  private static Optional<Command> firstCommand(String page, String heading) {
    return Runbook.asTyped(page, heading).steps().stream()
        .filter(Command.class::isInstance)
        .map(Command.class::cast)
        .filter(command -> command.line().matches("balsactl (?!--endpoints|.*--from-server).*"))
        .findFirst();
  }

  /** Without its comment, which expects the runbook's situation. */
  private static void run(Site site, Command command) throws Exception {
    try {
      site.run(new Command(command.machine(), command.line(), ""));
    } catch (AssertionError e) {
      String output = e.getMessage().split("the log of machine", 2)[0];
      assertTrue(NO_SUCH_EXAMPLE.matcher(output).find(), e::getMessage);
    }
  }
}
