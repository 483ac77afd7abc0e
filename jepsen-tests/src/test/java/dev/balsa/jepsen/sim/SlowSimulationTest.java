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

  private static void assertProgress(SimDeployment deployment, Slowness slowness) {
    System.out.println("sim.seed=" + SEED + " with " + slowness);
    SimSettings settings = SimSettings.slow(SEED, deployment, slowness);
    SeedResult result =
        new SeedRun(SEED, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
    assertTrue(result.isClean(), () -> "seed " + SEED + ": " + result.broken());
    assertTrue(
        result.counts().keySet().containsAll(Set.of("reads", "writes", "slow renewals")),
        result::toString);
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
