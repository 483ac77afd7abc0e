package dev.balsa.tools.manual;

import static dev.balsa.tools.manual.Runbook.WORKSTATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.manual.ClientLoad.Security;
import dev.balsa.tools.manual.Runbook.Command;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The part of {@link RunbooksTest} for the join secret: no change fails a request. */
@Tag("extended")
@Timeout(900) // up to twelve server starts, one after another
@Needs({Program.OPENSSL, Program.GO, Program.CURL})
@EnabledOnOs(value = OS.LINUX, disabledReason = "the runbooks are written for Linux")
class SecretRunbooksTest {

  private static final List<Integer> MEMBERS = List.of(1, 2, 3);
  private static final String HEALTHY = "(?s)(?!.*ALARM).*the failure of 1 voter.*";

  private final Site site = new Site();

  @TempDir private Path directory;
  private ClientLoad load;

  @AfterEach
  void stopAll() {
    try (site) {
      if (load != null) {
        load.close();
      }
    }
  }

  private String run(String line) throws Exception {
    return site.run(new Command(WORKSTATION, line, ""));
  }

  private void setOnAll(String key, String value) throws Exception {
    for (int number : MEMBERS) {
      site.machine(number).set(key, value);
    }
  }

  private void giveSecret() throws Exception {
    run("openssl rand -hex 32 > join-secret");
    run("for m in 10.0.0.1 10.0.0.2 10.0.0.3; do scp join-secret $m:/etc/balsa/; done");
    run("balsautl certificates --secret-file join-secret certs");
    setOnAll("balsa-join-secret-file", "/etc/balsa/join-secret");
  }

  private Security secret() throws Exception {
    Path root = site.machine(WORKSTATION).root();
    return Security.ofSecret(root.resolve("join-secret"), root.resolve("certs"));
  }

  private void startUnderLoad(Security security) throws Exception {
    Path goProgram = ClientLoad.buildGoProgram(directory);
    setOnAll("balsa-join", "10.0.0.1:2380,10.0.0.2:2380,10.0.0.3:2380");
    site.start("balsa", 1, 2, 3);
    String endpoints = "10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379";
    load = new ClientLoad(goProgram, site.machine(WORKSTATION).translate(endpoints), security, "");
    load.awaitProgress();
  }

  private void follow(String page, String heading) throws Exception {
    for (Runbook.Step step : Runbook.of(page, heading).steps()) {
      site.take(step);
      if (step instanceof Command) {
        load.awaitProgress();
      }
    }
  }

  private void assertNothingHasFailed() throws Exception {
    site.awaitOutput("10.0.0.1", "cluster status", HEALTHY);
    load.awaitProgress();
    assertEquals(List.of(), load.problems());
  }

  private boolean servesPlainPeers(int number) throws Exception {
    String curl = "curl -si --http2-prior-knowledge --noproxy '*' http://10.0.0." + number;
    return run(curl + ":2380 || true").contains("HTTP/2");
  }

  private void awaitRefusalOfPlainPeers() {
    for (int number : MEMBERS) {
      Eventually.until("the refusal of plain peers", () -> !servesPlainPeers(number));
    }
  }

  @Test
  void anOpenClusterGetsASecret() throws Exception {
    startUnderLoad(Security.NONE);
    Security secret = secret();
    site.onClientRestart(() -> load.restartWith(secret));

    follow("security.md", "Add a secret to a running cluster");

    awaitRefusalOfPlainPeers();
    assertNothingHasFailed();
  }

  @Test
  void theSecretIsReplaced() throws Exception {
    giveSecret();
    startUnderLoad(secret());
    site.onClientRestart(load::restartGoClient);

    follow("credentials.md", "Replace the secret");

    for (int number : MEMBERS) {
      String get = "balsactl --endpoints 10.0.0." + number + ":2379 get a --secret-file ";
      run(get + "join-secret");
      String timely = " --command-timeout=2s --dial-timeout=2s";
      AssertionError refused =
          assertThrows(AssertionError.class, () -> run(get + "old-secret" + timely));
      assertTrue(refused.getMessage().contains("another join secret"), refused::getMessage);
    }
    assertNothingHasFailed();
  }

  @Test
  void thePreviousReleaseIsUpgradedAndCanComeBackUntilTheUpgradeIsFinished() throws Exception {
    String checkout = System.getProperty("balsa.previous", "");
    assumeFalse(checkout.isEmpty(), "needs -Dbalsa.previous=CHECKOUT");
    Path previous = Path.of(checkout);
    giveSecret();
    for (int number : MEMBERS) {
      site.machine(number).install(previous);
    }
    startUnderLoad(Security.NONE);

    for (Path release : List.of(Page.ROOT, previous, Page.ROOT)) {
      for (int number : MEMBERS) {
        site.machine(number).install(release);
        site.run(new Command(number, "systemctl restart balsa", ""));
        assertNothingHasFailed();
      }
    }
    load.restartWith(secret());
    awaitRefusalOfPlainPeers();
    assertFalse(run("curl -s --noproxy '*' http://10.0.0.1:2380/members").contains("peerURLs"));
    site.ctl("10.0.0.1", "cluster finish-upgrade");
    assertNothingHasFailed();
  }
}
