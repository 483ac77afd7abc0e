package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Set;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A slow cluster is slow, but it works; see {@link SlowRun}. */
class SlowSimulationTest {

  private static final long MILLI = 1_000_000L;
  private static final long SEED = Long.getLong("sim.seed", 1);
  private static final SimDeployment SELF_MANAGING = new SimDeployment(Set.of(), Set.of(), true);

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // members' log output would hide the findings
  }

  private static SimDeployment fixed(int voters, SimFeature... features) {
    return new SimDeployment(Set.of(features), Set.of(), false, voters);
  }

  private static SeedResult assertProgress(SimDeployment deployment, Slowness slowness) {
    return assertProgress(SEED, deployment, slowness);
  }

  private static SeedResult assertProgress(long seed, SimDeployment deployment, Slowness slowness) {
    System.out.println("sim.seed=" + seed + " with " + slowness);
    SimSettings settings = SimSettings.slow(seed, deployment, slowness);
    SeedResult result =
        new SeedRun(seed, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
    assertTrue(result.isClean(), () -> "seed " + seed + ": " + result.broken());
    assertTrue(
        result.counts().keySet().containsAll(Set.of("reads", "writes", "slow renewals")),
        result::toString);
    return result;
  }

  @Test
  void everyRequestAndLogInSucceedsWithRoundTripsOf700Millis() {
    assertProgress(
        fixed(3, SimFeature.USERS), new Slowness(700 * MILLI, 0, Slowness.Disks.ALL, false, 0));
  }

  /** A member without peers has one thread, which waits for each sync. */
  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {1, 3})
  void noRenewedLeaseEndsWhenTheLeadersSyncsBeginToTakeFourSeconds(int voters) {
    assertProgress(fixed(voters), new Slowness(0, 4_000 * MILLI, Slowness.Disks.LEADER, false, 0));
  }

  /** A handover would speed up no commit, and could outlast a lease of the shortest TTL. */
  @Test
  void aLeaderWhoseSyncsAreShorterThanARoundTripStays() {
    Slowness slowness = new Slowness(700 * MILLI, 250 * MILLI, Slowness.Disks.LEADER, false, 0);
    assertEquals(1, assertProgress(fixed(3), slowness).counts().get(Invariants.LED_TERMS));
  }

  @Test
  void everyRequestSucceedsWhileALeaderWithLongerSyncsHandsOver() {
    Slowness slowness = new Slowness(700 * MILLI, 800 * MILLI, Slowness.Disks.LEADER, false, 0);
    assertEquals(2, assertProgress(fixed(3), slowness).counts().get(Invariants.LED_TERMS));
  }

  /**
   * Syncs of about a round trip are the shortest that cause a handover, so they leave the holders
   * the least time. Few seeds of the regime select them.
   */
  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {2, 3, 5})
  @Tag("extended")
  void noRenewedLeaseEndsWheneverItsRenewalMeetsAHandover(int voters) {
    for (long seed = SEED; seed < SEED + 30; seed++) {
      long syncNanos = SimRandom.of(seed, "sync").between(600, 1_300) * MILLI;
      assertProgress(
          seed,
          fixed(voters),
          new Slowness(1_000 * MILLI, syncNanos, Slowness.Disks.LEADER, false, 0));
    }
  }

  @Test
  void aClusterIsFoundedAndAMemberJoinsOverVerySlowLinks() {
    assertProgress(SELF_MANAGING, new Slowness(2_200 * MILLI, 0, Slowness.Disks.ALL, false, 0));
  }

  @Test
  void aMemberJoinsWhileAllSyncsTakeFourSeconds() {
    assertProgress(SELF_MANAGING, new Slowness(0, 4_000 * MILLI, Slowness.Disks.ALL, false, 0));
  }

  @Test
  void aClusterIsFoundedAlthoughDnsAlwaysAnswersAfterTheSurveyHasEnded() {
    assertProgress(
        SELF_MANAGING, new Slowness(0, 0, Slowness.Disks.ALL, false, Slowness.FALLBACK_DNS_NANOS));
  }

  @ParameterizedTest(name = "self-managing: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aClusterMakesProgressUnderTheSlownessThatItsSeedSelects(boolean selfManaging) {
    StringWriter output = new StringWriter();
    int exitCode =
        new CommandLine(new SimMain())
            .setOut(new PrintWriter(output))
            .execute("--slow", "--self-managing=" + selfManaging, "--seed=" + SEED, "--seeds=20");
    System.out.print(output);
    assertEquals(0, exitCode, output::toString);
  }
}
