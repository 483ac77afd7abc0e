package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial's application goes through every procedure of the runbook for embedded members. */
@Tag("extended")
@Timeout(1200) // about ten starts of Spring Boot in each test
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the runbooks are written for Linux")
@Needs({Program.BASH, Program.CURL, Program.MVN})
class EmbeddedRunbookTest {

  private static final String ORDER = "curl -sf -X POST 127.0.0.1:8080/orders";
  private static final String STATUS_HAS = "curl -s 127.0.0.1:8081/actuator/balsa | grep ";

  private Path jar;
  private ApplicationSite site;

  @BeforeAll
  void build(@TempDir Path directory) throws Exception {
    jar = ApplicationSite.build(directory);
  }

  @BeforeEach
  void prepare() throws Exception {
    site = new ApplicationSite(jar);
    site.follow("On three machines");
    assertOrder(1, 1);
  }

  @AfterEach
  void stopAll() {
    site.close();
  }

  /** The number of a new order shows that locks work, and which earlier orders exist. */
  private void assertOrder(int number, int machine) throws Exception {
    assertEquals("order " + number, site.eventually(machine, ORDER));
  }

  @Test
  void theClusterReturnsFromScheduledAndManualBackupsAndFromOneSurvivor() throws Exception {
    site.followAdapted("backup.md", "Take a backup");
    assertOrder(2, 2);
    awaitArchive();
    site.lose(1, 2, 3);
    site.followAdapted("backup.md", "When all disks are lost");
    assertOrder(3, 3);

    site.followAdapted("backup.md", "Restore a cluster");
    assertOrder(2, 1); // issued again, as the page warns

    site.lose(2, 3);
    site.eventually(1, STATUS_HAS + "'\"failuresTolerated\":-1'");
    site.followAdapted("operations.md", "Recover from the loss of a majority");
    site.start(2);
    site.start(3);
    site.eventually(1, STATUS_HAS + "'\"failuresTolerated\":1'");
    assertOrder(3, 2);
  }

  private void awaitArchive() throws Exception {
    site.eventually(
        1,
        "balsautl snapshot restore --backup-dir /backups --before 'put orders/2' --data-dir /var/probe");
  }

  @Test
  void theScrapedPortTakesNoCommandAndTheClusterSurvivesARollingRestartAndATypo() throws Exception {
    String post = "curl -s -o /dev/null -w '%{http_code}' -X POST 127.0.0.1:8081/actuator/balsa/";
    assertEquals("404", site.eventually(1, post + "voters/1"));
    for (int machine = 1; machine <= 3; machine++) {
      site.set(machine, "spring.config.import", "balsa:config/");
      site.set(machine, "server.tomcat.threads.max", "${orders.limit:200}");
    }
    site.follow("Rolling restart");
    assertOrder(2, 2);

    site.eventually(
        1, "balsactl --endpoints unix:///var/lib/orders/balsa.sock put config/orders/limit 5O0");
    site.eventually(
        3,
        "curl -sf 127.0.0.1:8081/actuator/health | grep 'rejectedProperties.*server.tomcat.threads.max'");
    for (int machine = 1; machine <= 3; machine++) {
      site.restart(machine);
    }
    for (int machine = 1; machine <= 3; machine++) {
      site.awaitLog(machine, "cannot start with its configuration");
    }
    site.follow("Correct a stored value");
    assertOrder(3, 3);
  }

  @Test
  void theClusterOutgrowsItsQuotaAndMovesToAnotherMachine() throws Exception {
    site.set(1, "balsa.embedded.flags.quota-backend-bytes", "1");
    site.restart(1);
    site.eventually(1, ORDER + " || " + STATUS_HAS + "NOSPACE");
    site.follow("Raise the quota");
    assertOrder(2, 1);

    site.start(4);
    assertOrder(3, 4);
    site.stop(2);
    site.eventually(4, STATUS_HAS + "'\"failuresTolerated\":1'");
    assertOrder(4, 4);
  }
}
