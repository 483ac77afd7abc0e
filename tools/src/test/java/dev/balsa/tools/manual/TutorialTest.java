package dev.balsa.tools.manual;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.manual.Tutorial.Block;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the tutorial's commands into a shell and creates its files. A {@code text} block is what
 * the commands before it must print. Only a command whose comment says "repeat" may be repeated.
 */
class TutorialTest {

  /** A line break before the next command; other lines belong to a loop or a function. */
  private static final Pattern BETWEEN_COMMANDS = Pattern.compile("\n(?! |done\n|}\n)");

  @Test
  @Tag("extended")
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs network namespaces")
  @Needs({Program.BASH, Program.CURL, Program.IP, Program.MVN, Program.OPENSSL, Program.UNSHARE})
  void everyStepPrintsWhatThePageShows(@TempDir Path home) throws Exception {
    List<Block> blocks = Tutorial.blocks();
    try (Terminal terminal = new Terminal(home)) {
      for (int i = 0; i < blocks.size(); i++) {
        Block block = blocks.get(i);
        if (block.file() != null) {
          block.writeBelow(terminal.workingDirectory());
        } else if (i + 1 < blocks.size() && blocks.get(i + 1).language().equals("text")) {
          follow(terminal, block, blocks.get(++i).text());
        } else {
          follow(terminal, block, "");
        }
      }
      assertEquals("", terminal.type("jobs -rp").out(), "the tutorial leaves processes behind");
      assertEquals("", terminal.type("grep -h ^WARNING: app?.log").out(), "the JVM has warned");
    }
  }

  @Test
  void theApplicationUsesTheVersionsOfThisBuild() throws Exception {
    String build = Files.readString(Page.ROOT.resolve("pom.xml"));
    String application =
        Tutorial.blocks().stream()
            .filter(block -> "pom.xml".equals(block.file()))
            .findFirst()
            .orElseThrow()
            .text();
    String boot = build.replaceFirst("(?s).*?<spring-boot-4.version>([^<]*).*", "$1");
    String balsa = build.replaceFirst("(?s).*?<version>([^<]*).*", "$1");
    assertTrue(application.contains("starter-parent</artifactId><version>" + boot + "<"), boot);
    assertTrue(application.contains("balsa-server</artifactId><version>" + balsa + "<"), balsa);
  }

  @Test
  void anEllipsisCoversSeveralLinesOnlyOnALineOfItsOwn() {
    assertTrue(shownAs("a…\n…\nd\n").test("ab\nb\nc\nd\n"));
    assertFalse(shownAs("app….log\n").test("app1.log\napp2.log\n"));
  }

  private static void follow(Terminal terminal, Block block, String shown) throws Exception {
    assertEquals("sh", block.language(), block.text());
    List<String> commands = BETWEEN_COMMANDS.splitAsStream(block.text()).toList();
    StringBuilder printed = new StringBuilder();
    for (int i = 0; i < commands.size(); i++) {
      String command = commands.get(i);
      if (command.matches("mvn .* install")) {
        continue; // Tutorial.maven provides the jars without changing the user's repository
      } else if (command.startsWith("mvn ")) {
        Tutorial.maven(command, terminal.workingDirectory()); // the terminal reaches no network
        continue;
      }
      Predicate<String> wanted =
          i + 1 < commands.size() ? out -> true : out -> shownAs(shown).test(printed + out);
      long deadline = System.nanoTime() + SECONDS.toNanos(Machine.TIMEOUT_SECONDS);
      Output output =
          Eventually.value(
              command,
              () -> terminal.type(command),
              seen ->
                  (seen.exit() == 0 && wanted.test(seen.out()))
                      || !command.contains("# repeat")
                      || System.nanoTime() - deadline > 0);
      if (output.exit() != 0 || !wanted.test(output.out())) {
        String logs = terminal.type("tail -n 12 ./*.log").out();
        fail("%s%n%s%s%nThe page shows:%n%s%s".formatted(command, printed, output, shown, logs));
      }
      printed.append(output.out());
    }
  }

  private static Predicate<String> shownAs(String shown) {
    String regex =
        shown
            .lines()
            .map(line -> line.equals("…") ? "(?s:.*\n)" : quoteAroundEllipses(line) + "\n")
            .collect(joining());
    return Pattern.compile(regex).asMatchPredicate();
  }

  private static String quoteAroundEllipses(String line) {
    return Stream.of(line.split("…", -1)).map(Pattern::quote).collect(joining(".*"));
  }
}
