package dev.balsa.jepsen.apps;

import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.jepsen.sim.SeedResult;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies the checks of what applications believe: each planted bug must be found. */
class ApplicationsSelfTest {

  /** Nearly every seed shows each bug. */
  private static final int SEEDS = 20;

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // the logs of members and clients would hide the findings
  }

  /** These are found within the first virtual seconds. */
  @ParameterizedTest
  @EnumSource(
      names = {
        "UNSEEN_READERS",
        "TRUNCATED_TOKEN",
        "EXECUTED_BUT_REFUSED",
        "ADDITION_REPEATED",
        "PREVIOUS_FORGOTTEN",
        "TASK_DROPPED",
        "RUNNING_TASK_TAKEN_BACK",
        "GROUP_REORDERED"
      })
  void aPlantedBugIsFoundByItsCheck(ClientBug bug) throws InterruptedException {
    assertFound(bug);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void everyPlantedBugIsFoundByItsCheck(ClientBug bug) throws InterruptedException {
    assertFound(bug);
  }

  private static void assertFound(ClientBug bug) throws InterruptedException {
    for (long seed = 1; seed <= SEEDS; seed++) {
      AppSettings settings = bug.settings(seed);
      SeedResult result = new AppRun(settings, bug.plant(), null).run();
      String finding = result.isClean() ? "nothing" : result.broken().getMessage();
      System.out.println(bug + " with " + settings + " shows " + finding);
      if (finding.startsWith(bug.check + ":")) {
        return;
      }
    }
    fail(bug + " was not found by " + bug.check + " within " + SEEDS + " seeds");
  }
}
