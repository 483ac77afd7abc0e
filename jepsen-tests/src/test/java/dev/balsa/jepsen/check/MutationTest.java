package dev.balsa.jepsen.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RunHistory;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Impossible answers are found; and on tiny histories, the search agrees with brute force. */
class MutationTest {

  private static final int RUNS = 150;
  private static final int TINY_RUNS = 1_500;

  @Test
  @Tag("extended")
  void detectsAnImpossibleResponse() {
    long first = Long.getLong("fuzz.seed", new Random().nextLong());
    Undecided undecided = new Undecided(RUNS);
    for (long seed = first; seed < first + RUNS; seed++) {
      Random random = new Random(seed);
      RandomRun.Shape shape = RandomRun.Shape.random(random);
      RunHistory changed = ImpossibleAnswer.of(RandomRun.history(seed, shape), random);
      Judgement verdict = Checks.judge(changed, Undecided.OPTIONS);
      assertFalse(verdict.ok(), "not found: seed " + seed + " " + shape);
      undecided.count(verdict.findings().isEmpty(), "seed " + seed + " " + shape);
    }
    undecided.assertFew();
  }

  @Test
  void searchAgreesWithBruteForceOnTinyHistories() {
    long first = Long.getLong("fuzz.seed", new Random().nextLong());
    int rejected = 0;
    for (long seed = first; seed < first + TINY_RUNS; seed++) {
      Random random = new Random(seed);
      RunHistory history =
          RandomRun.history(
              seed, new RandomRun.Shape(4, 7, 1 + random.nextInt(2), 0.3, false, false));
      RunHistory mutated = random.nextInt(4) == 0 ? null : ImpossibleAnswer.of(history, random);
      List<Operation> operations =
          (mutated == null ? history : mutated)
              .operations().stream()
                  .filter(op -> Problem.sequential(op.request()) && op.refusal() == null)
                  .toList();
      boolean expected = BruteForce.explains(operations);
      Search.Decision decision =
          Linearizability.check(RunHistory.of(operations), CheckOptions.DEFAULT).decision();
      assertEquals(
          expected ? Search.Decision.LINEARIZABLE : Search.Decision.VIOLATION,
          decision,
          "seed " + seed + " " + operations);
      rejected += expected ? 0 : 1;
    }
    assertTrue(rejected > TINY_RUNS / 10, rejected + " rejected, first seed " + first);
    assertTrue(rejected < TINY_RUNS, "first seed " + first);
  }
}
