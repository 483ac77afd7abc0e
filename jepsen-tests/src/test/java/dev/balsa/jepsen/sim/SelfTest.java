package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies the checkers: each planted bug must be found. */
class SelfTest {

  /**
   * Every planted bug is found within this number of seeds. The rarest one shows in one seed of
   * thirteen, so it is also found after code changes, which alter the runs of all seeds.
   */
  static final int SEEDS = 300;

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // members' log output would hide the findings
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "STALE_READ",
        "LOST_TAIL",
        "APPLIED_TWICE",
        "INDEX_AHEAD_OF_DATA",
        "WATCHER_SKIPS_A_REVISION",
        "ACKNOWLEDGED_BEFORE_FSYNC"
      })
  void aPlantedBugIsFound(PlantedBug plant) {
    assertFound(plant);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void everyPlantedBugIsFound(PlantedBug plant) {
    assertFound(plant);
  }

  private static void assertFound(PlantedBug plant) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SeedResult result =
          new SeedRun(seed, plant.settings(seed), plant.injectionPoints(), TraceFilter.NOTHING)
              .run();
      if (plant.isFoundIn(result)) {
        System.out.println(plant + " found by seed " + seed + ": " + SimMain.failure(result));
        return;
      }
    }
    assertTrue(false, () -> plant + " was not found within " + SEEDS + " seeds");
  }
}
