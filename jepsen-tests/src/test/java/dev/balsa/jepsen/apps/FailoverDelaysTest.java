package dev.balsa.jepsen.apps;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.jepsen.sim.SeedResult;
import dev.balsa.programs.Depth;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Losing one member fails no request, and delays none for long, on any simulated network. */
class FailoverDelaysTest {

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // the logs of members and clients would hide the findings
  }

  @ParameterizedTest
  @CsvSource({
    "10, FREEZE",
    "4, BALANCER ISOLATE",
    "4, PROXY CRASH GOAWAY",
    "2, PROXY IDLE SLOW",
    "9, GOAWAY NAT"
  })
  @Tag("extended")
  void noRequestFailsOrWaitsLong(long seed, String faults) throws InterruptedException {
    Set<AppFault> chosen = EnumSet.noneOf(AppFault.class);
    Arrays.stream(faults.split(" ", -1)).map(AppFault::valueOf).forEach(chosen::add);
    assertClean(new AppSettings(seed, Set.of(), chosen));
  }

  @Test
  @Tag("extended")
  void noRequestFailsOrWaitsLongInTheFirstSeeds() throws InterruptedException {
    long first = Depth.seed(1);
    for (long seed = first; seed < first + Depth.budget(15, 100); seed++) {
      assertClean(AppSettings.drawFailover(seed));
    }
  }

  @Test
  @Tag("extended")
  void aWatchLeavesAnIsolatedMemberThatHasSentAGoaway() throws InterruptedException {
    var faults = EnumSet.of(AppFault.GOAWAY, AppFault.FREEZE, AppFault.ISOLATE);
    var settings = new AppSettings(2, Set.of(), faults);
    StringWriter trace = new StringWriter();
    SeedResult result = new AppRun(settings, new Plant(), new PrintWriter(trace)).run();
    assertTrue(result.isClean(), () -> ApplicationsMain.failure(settings, result));

    int goaway = trace.toString().indexOf(" watcher gets a GOAWAY from http://m1");
    int isolation = trace.toString().indexOf("isolate of the follower http://m1");
    int end = trace.toString().indexOf(" watcher ends a connection to http://m1");
    assertTrue(
        0 < goaway && goaway < isolation && isolation < end,
        "this seed no longer has the situation");
  }

  @Test
  void aClientThatNoticesSilenceLateIsFound() throws InterruptedException {
    Plant patient =
        new Plant() {
          @Override
          void configure(BalsaClient.Builder builder) {
            builder.silenceLimit(Duration.ofSeconds(10));
          }
        };
    var settings = new AppSettings(10, Set.of(), Set.of(AppFault.FREEZE));
    String finding = String.valueOf(new AppRun(settings, patient, null).run().broken());
    assertTrue(finding.contains("-delay: "), finding);
  }

  private static void assertClean(AppSettings settings) throws InterruptedException {
    SeedResult result = new AppRun(settings, new Plant(), null).run();
    assertTrue(result.isClean(), () -> ApplicationsMain.failure(settings, result));
  }
}
