package dev.balsa.jepsen.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.jepsen.sim.SeedResult;
import dev.balsa.programs.Depth;
import java.util.EnumSet;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applications with the real client against the simulated cluster. */
class ApplicationsTest {

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // the logs of members and clients would hide the findings
  }

  @Test
  @Tag("extended")
  void aSeedRepeatsExactly() throws InterruptedException {
    assertRepeats(AppSettings.draw(3));
  }

  @Test
  @Tag("extended")
  void allWorkloadsTogetherKeepTheirPromisesUnderAllFaults() throws InterruptedException {
    assertRepeats(new AppSettings(1, EnumSet.allOf(WorkloadKind.class), AppFault.possible(false)));
  }

  private static void assertRepeats(AppSettings settings) throws InterruptedException {
    assertEquals(run(settings).traceHash(), run(settings).traceHash(), settings.toString());
  }

  @Test
  @Timeout(3_600) // for all variants
  void applicationsKeepTheirPromisesInTheFirstSeeds() throws InterruptedException {
    int seeds = Boolean.getBoolean("test.all.variants") ? Depth.budget(20, 200) : 2;
    long first = Depth.seed(1);
    for (long seed = first; seed < first + seeds; seed++) {
      run(AppSettings.draw(seed));
    }
  }

  private static SeedResult run(AppSettings settings) throws InterruptedException {
    SeedResult result = new AppRun(settings, new Plant(), null).run();
    assertTrue(result.isClean(), () -> ApplicationsMain.failure(settings, result));
    return result;
  }
}
