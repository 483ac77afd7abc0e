package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Put;
import dev.balsa.client.RetryLaterException;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial's application lives through the story of deploying.md, while customers order. */
@Tag("extended")
@Timeout(1800) // ten starts of Spring Boot
@EnabledOnOs(value = OS.LINUX, disabledReason = "the page is written for Linux")
@Needs({Program.BASH, Program.CURL, Program.MVN})
class OneToThreeAndBackTest {

  private static final String STATUS_HAS = "curl -s 127.0.0.1:8081/actuator/balsa | grep ";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void noOrderIsLostFromOneMachineToThreeAndBack(@TempDir Path directory) throws Exception {
    try (ApplicationSite site = new ApplicationSite(ApplicationSite.build(directory));
        OrderLoad load = new OrderLoad(site, 1, 2, 3)) {
      site.follow("On one machine");
      load.awaitOrdersFrom(1);

      for (int machine = 1; machine <= 3; machine++) {
        site.set(machine, "balsa.embedded.flags.quota-backend-bytes", "16000000");
      }
      site.follow("On three machines");
      load.awaitOrdersFrom(1, 2, 3);

      for (int machine = 1; machine <= 3; machine++) {
        int next = machine % 3 + 1;
        site.kill(machine);
        load.awaitOrdersFrom(next, next % 3 + 1);
        site.start(machine);
        load.awaitOrdersFrom(machine);
        site.eventually(next, STATUS_HAS + "'\"failuresTolerated\":1'");
      }

      fillTheStore(site);
      site.follow("When the store is full");
      load.awaitOrdersFrom(1, 2, 3);

      restoreElsewhere(site, load.highest());

      site.follow("Back to one machine");
      load.awaitOrdersFrom(1);
      site.stop(1);
      site.reset(1);
      site.follow("On one machine");
      load.awaitOrdersFrom(1);
    }
  }

  private static void fillTheStore(ApplicationSite site) throws Exception {
    String socket = site.translate(1, "unix:///var/lib/orders/balsa.sock");
    try (BalsaClient client =
        BalsaClient.builder().endpoints(socket).requestTimeout(TIMEOUT).build()) {
      SplittableRandom random = new SplittableRandom(1);
      RetryLaterException full =
          assertThrows(
              RetryLaterException.class,
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  byte[] report = new byte[100_000];
                  random.nextBytes(report);
                  client.kv().put(Put.of(Bytes.of("reports/" + i), Bytes.of(report))).await();
                }
              });
      assertTrue(full.getMessage().contains("database space exceeded"), full::getMessage);
      site.eventually(2, STATUS_HAS + "NOSPACE");
      assertEquals("held", client.locks().withLock("numbering", TIMEOUT, _ -> "held"));
    }
  }

  private static void restoreElsewhere(ApplicationSite site, int order) throws Exception {
    site.eventually( // until the archived log has that order
        1,
        "balsautl snapshot restore --backup-dir /backups --before 'put orders/%d' --data-dir /var/probe"
            .formatted(order));
    site.follow("Restore a backup elsewhere");
    String next = site.eventually(4, "curl -sf -X POST 127.0.0.1:8080/orders");
    assertTrue(Integer.parseInt(next.substring("order ".length())) > order, next);
    site.stop(4);
  }
}
