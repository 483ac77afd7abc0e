package dev.balsa.jepsen.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random correct runs of any size are accepted. */
class LinearizabilityTest {

  private static final int RUNS = 200;

  /** The limit of executions, independent of the machine: at most about ten seconds of one core. */
  private static final long MAX_EXECUTIONS = 1_000_000;

  @Test
  void randomCorrectRunsOfEveryShapeAreAcceptedByEveryChecker() {
    long first = Long.getLong("fuzz.seed", new Random().nextLong());
    Undecided undecided = new Undecided(RUNS);
    for (long seed = first; seed < first + RUNS; seed++) {
      RandomRun.Shape shape = RandomRun.Shape.random(new Random(seed));
      Judgement verdict = Checks.judge(RandomRun.history(seed, shape), Undecided.OPTIONS);
      String about = "seed " + seed + " " + shape;
      assertEquals("[]", verdict.findings().toString(), about);
      undecided.count(!verdict.undecided().isEmpty(), about);
    }
    undecided.assertFew();
  }

  @Test
  @Tag("extended")
  void tenThousandOperationsOfTwentyFiveClientsAreDecided() {
    decide(new RandomRun.Shape(25, 10_000, 50, 0, true, false));
  }

  @Test
  @Tag("extended")
  void tenThousandOperationsAreDecidedWithFivePercentOfUnknownOutcomes() {
    decide(new RandomRun.Shape(25, 10_000, 50, 0.05, false, false));
  }

  @Test
  void tenThousandOperationsAreDecidedWithUnknownOutcomesExpiringLeasesAndOneFullWatch() {
    decide(new RandomRun.Shape(25, 10_000, 50, 0.05, true, true));
  }

  private static void decide(RandomRun.Shape shape) {
    Linearizability.Outcome outcome =
        Linearizability.check(RandomRun.history(4, shape), CheckOptions.DEFAULT);
    assertEquals(Search.Decision.LINEARIZABLE, outcome.decision());
    assertTrue(
        outcome.executions() < MAX_EXECUTIONS, outcome.executions() + " executions, " + shape);
  }
}
