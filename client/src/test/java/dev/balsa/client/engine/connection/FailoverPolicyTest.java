package dev.balsa.client.engine.connection;

import static dev.balsa.client.engine.connection.FailoverPolicy.NEVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.engine.connection.FailoverPolicy.Health;
import dev.balsa.client.engine.connection.FailoverPolicy.HealthFacts;
import dev.balsa.client.engine.connection.FailoverPolicy.LifeFacts;
import dev.balsa.client.engine.connection.FailoverPolicy.Load;
import dev.balsa.client.engine.connection.FailoverPolicy.Phase;
import dev.balsa.client.engine.connection.FailoverPolicy.Step;
import dev.balsa.client.engine.connection.FailoverPolicy.Wait;
import dev.balsa.client.engine.connection.FailoverPolicy.Work;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks the policy's rules in all combinations of its states, with times around each limit. */
class FailoverPolicyTest {

  private static final FailoverPolicy POLICY = new FailoverPolicy(2_500, 0);
  private static final Long[] TIMES = {0L, 200L, 300L, 1_000L, 2_400L, 2_500L, 5_000L, 200_000L};
  private static final Long[] EVENTS = {NEVER, 0L, 100L, 1_000L, 2_400L, 2_500L};
  private static final Long[] SIZES = {0L, 1L << 20};

  /** One combination of choices: a number of which each choice takes the next digit. */
  private static final class Choices {
    private int rest;
    private int combinations = 1;

    <T> T of(T[] values) {
      T chosen = values[rest % values.length];
      rest /= values.length;
      combinations *= values.length;
      return chosen;
    }

    boolean flag() {
      return of(new Boolean[] {false, true});
    }
  }

  private static void enumerate(Consumer<Choices> check) {
    int combinations = 1;
    for (int i = 0; i < combinations; i++) {
      Choices choices = new Choices();
      choices.rest = i;
      check.accept(choices);
      combinations = choices.combinations;
    }
  }

  private static void implies(boolean condition, boolean consequence, Object... state) {
    assertTrue(!condition || consequence, () -> List.of(state).toString());
  }

  @Test
  void suspicionGrowsStepByStepFailsNothingAndIsProbedAtALimitedRate() {
    enumerate(
        any -> {
          Phase phase = any.of(Phase.values());
          HealthFacts facts =
              new HealthFacts(
                  any.of(Health.values()),
                  any.of(TIMES),
                  any.of(TIMES),
                  any.of(EVENTS),
                  any.flag());
          Step step = POLICY.judgeHealth(phase, facts);
          boolean healthy = facts.health() == Health.HEALTHY;
          boolean late = facts.waited() >= 300;
          boolean unprobed = facts.sinceProbe() == NEVER;
          assertNotEquals(Step.CLOSE, step);
          implies(healthy && !late, step == Step.KEEP, phase, facts);
          implies(healthy && late && phase != Phase.CONNECTING, step == Step.DOUBT, phase, facts);
          implies(step == Step.SUSPECT, !healthy && late && facts.unhealthy() >= 300, phase, facts);
          implies(step == Step.PROBE, unprobed || facts.sinceProbe() >= 200, phase, facts);
          implies(step == Step.PROBE, phase == Phase.OPEN || phase == Phase.REPLACED, phase, facts);
          implies(
              phase == Phase.OPEN && !healthy && (unprobed || facts.sinceProbe() >= 1_000),
              step != Step.KEEP,
              facts);
        });
  }

  @Test
  void onlyAConnectionWithoutLifeIsClosedUnderItsCallsAndNoneIsKeptForEver() {
    enumerate(
        any -> {
          Phase phase = any.of(Phase.values());
          long inPhase = any.flag() ? 0 : 1_000;
          long silent = any.of(TIMES);
          LifeFacts facts =
              new LifeFacts(
                  any.of(Load.values()),
                  silent,
                  silent + any.of(TIMES),
                  any.of(EVENTS),
                  any.of(SIZES),
                  any.flag());
          Step step = POLICY.judgeLife(phase, inPhase, facts);
          boolean fails = step == Step.CLOSE && facts.load() != Load.NONE;
          boolean former = phase == Phase.REPLACED || phase == Phase.DRAINING;
          boolean dead = phase != Phase.CONNECTING && silent == 200_000 && inPhase > 0;
          boolean endsByItself =
              phase == Phase.DRAINING && facts.load() == Load.REQUESTS && facts.addressWorks();
          implies(fails, facts.idle() >= 2_500 && !endsByItself, phase, facts);
          implies(
              fails,
              phase == Phase.DRAINING ? facts.idle() >= 5_000 : facts.sincePing() >= 2_500,
              phase,
              facts);
          implies(
              fails && facts.load() == Load.REQUESTS && facts.requestBytes() > 0,
              silent > 8_000,
              phase,
              facts);
          implies(
              step == Step.PING,
              facts.sincePing() == NEVER && phase != Phase.DRAINING,
              phase,
              facts);
          implies(
              former && facts.load() == Load.NONE && inPhase > 0, step == Step.CLOSE, phase, facts);
          implies(
              dead && !endsByItself && facts.sincePing() == NEVER, step != Step.KEEP, phase, facts);
          implies(
              dead && !endsByItself && facts.sincePing() >= 2_500,
              step == Step.CLOSE,
              phase,
              facts);
          implies(
              phase == Phase.OPEN && facts.load() == Load.NONE && silent == 0,
              step == Step.KEEP,
              facts);
        });
  }

  @Test
  void onlyLateWorkThatMayBeRepeatedIsRepeatedAndEverMoreRarely() {
    FailoverPolicy busy = new FailoverPolicy(2_500, 1_000);
    enumerate(
        any -> {
          Wait wait =
              new Wait(
                  any.of(Work.values()),
                  any.of(TIMES),
                  any.of(new Integer[] {1, 2, 9}),
                  any.flag(),
                  any.flag(),
                  any.flag(),
                  any.flag(),
                  any.of(SIZES));
          boolean repeats = POLICY.repeats(wait);
          boolean late =
              wait.work() != Work.PINNED && wait.waited() >= (wait.copies() == 9 ? 1_500 : 300);
          implies(repeats && wait.requestBytes() > 0, wait.waited() > 1_000L * wait.copies(), wait);
          implies(
              repeats && wait.copies() > 1 && wait.requestBytes() > 0 && !wait.balanced(),
              wait.waited() > 5_000,
              wait);
          boolean mayBeQueued =
              wait.work() == Work.REPEATABLE_WRITE && !wait.disturbed() && !wait.overtaken();
          implies(mayBeQueued, !repeats, wait);
          implies(repeats, late, wait);
          implies(repeats && wait.work() == Work.READ, wait.disturbed(), wait);
          implies(
              late && wait.disturbed() && !wait.answering() && wait.requestBytes() == 0,
              repeats,
              wait);
          implies(
              late && wait.work() != Work.READ && !mayBeQueued && wait.waited() == 200_000,
              repeats,
              wait);
          implies(busy.repeats(wait), repeats && wait.waited() > 2_000, wait);
        });
  }

  @Test
  void healthCountsMoreThanAnEarlierFailureAndThatMoreThanTheZone() {
    enumerate(
        any -> {
          Health one = any.of(Health.values());
          Health other = any.of(Health.values());
          boolean silent = any.flag();
          int rank = FailoverPolicy.rank(one, silent, any.flag(), any.flag());
          int otherRank = FailoverPolicy.rank(other, any.flag(), any.flag(), any.flag());
          implies(one.compareTo(other) < 0, rank < otherRank, one, other);
          assertTrue(
              FailoverPolicy.rank(one, silent, false, true)
                  < FailoverPolicy.rank(one, silent, true, false));
        });
  }

  @Test
  void sparesAreOpenedOnlyInTroubleAndEverMoreRarely() {
    enumerate(
        any -> {
          Phase phase = any.of(Phase.values());
          Health health = any.of(Health.values());
          int addresses = any.flag() ? 1 : 3;
          long waited = any.of(TIMES);
          int spares = any.of(new Integer[] {0, 1, 4, 100});
          boolean opens = POLICY.opensSpare(phase, health, addresses, waited, spares);
          boolean trouble =
              phase == Phase.CONNECTING || (phase == Phase.OPEN && health == Health.SUSPECT);
          implies(
              opens,
              trouble && waited >= 300L << Math.min(spares, 4),
              phase,
              health,
              waited,
              spares);
          implies(opens && addresses > 1, waited > 2_000, phase, health, waited, spares);
          implies(trouble && waited == 200_000, opens, phase, health, spares);
        });
  }

  @Test
  void theThresholdFollowsALastingLatencyButNotOneOutlier() {
    assertTrue(POLICY.after(200_000).lateAfter() < 500);
    FailoverPolicy policy = POLICY;
    for (int i = 0; i < 20; i++) {
      policy = policy.after(2_000);
    }
    assertTrue(policy.lateAfter() > 2_000);
    for (int i = 0; i < 50; i++) {
      policy = policy.after(0);
    }
    assertEquals(POLICY, policy);
  }
}
