package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Depth;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Runs fixed seeds and some new random ones. */
class SimulationTest {

  private static final long FIXED_SEEDS =
      Boolean.getBoolean("test.all.variants") ? Depth.budget(5, 25) : 5;
  private static final long FRESH_SEEDS = 30;
  private static final long SEEDS_WITH_FEATURES = 11;
  private static final int THREADS = 2;

  /** Features make a seed several times slower, encryption above all. */
  private static final List<String> PLAIN = List.of("--features=none", "--mistakes=none");

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // members' log output would hide the findings
  }

  @Test
  void aClusterKeepsItsPromisesUnderEverySeedOfThisList() {
    String output = assertClean(1, FIXED_SEEDS, PLAIN);
    assertTrue(
        output.contains("snapshots installed="), "no member lagged behind the log: " + output);
  }

  @Test
  @Tag("extended")
  void aClusterKeepsItsPromisesWithTheFeaturesAndMistakesThatItsSeedSelects() {
    var unused = assertClean(2, SEEDS_WITH_FEATURES, List.of());
  }

  /** Seed 1 replaces no member, so that its founders can be wiped at the end. */
  @Test
  void aClusterWithAllFeaturesSurvivesAllMistakes() {
    String output = assertClean(1, 1, List.of("--features=all", "--mistakes=all", "--voters=3"));
    for (String count :
        List.of(
            "audit logs checked",
            "backups checked",
            "dates compared",
            "moves finished",
            "mistake second-process",
            "mistake changed-flags",
            "mistake last-copy")) {
      assertTrue(output.contains(count + "="), () -> "no " + count + " in: " + output);
    }
  }

  @Test
  @Tag("extended")
  void aClusterKeepsItsPromisesUnderFreshSeeds() {
    long first = Long.getLong("sim.seed", Depth.seed(System.nanoTime() & 0xffff_ffffL));
    var unused = assertClean(first, FRESH_SEEDS, PLAIN);
  }

  /** The output names the first seed, and for each failure the command that reproduces it. */
  private static String assertClean(long first, long count, List<String> options) {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("--seed=" + first, "--seeds=" + count, "--threads=" + THREADS));
    StringWriter text = new StringWriter();
    int exitCode =
        new CommandLine(new SimMain())
            .setOut(new PrintWriter(text))
            .execute(arguments.toArray(String[]::new));
    String output = text.toString();
    System.out.print(output);
    assertEquals(0, exitCode, output);
    return output;
  }

  /**
   * After a failed sync the kernel marks pages as clean: the next process reads them, and a power
   * failure loses them.
   */
  @Test
  void dataLostByAFailedSyncIsNotTreatedAsDurableAfterARestart() {
    int seeds = Boolean.getBoolean("test.all.variants") ? 12 : 3;
    for (long seed = 1; seed <= seeds; seed++) {
      SimSettings settings =
          new SimSettings(seed, EnumSet.of(Fault.DISK_ERROR, Fault.POWER), 300, 0);
      SeedResult result = run(seed, settings);
      assertTrue(result.isClean(), () -> "seed " + result.seed() + ": " + result.broken());
    }
  }

  /**
   * All observers are lost again and again: without power, paused, or cut off. The first leader
   * leads to the end, and no client of a voter ever waits as long as an election takes.
   */
  @Test
  @Tag("extended")
  void losingEveryObserverHasNoEffectOnTheCluster() {
    for (long seed = 1; seed <= 3; seed++) {
      SimSettings settings = new SimSettings(seed, EnumSet.of(Fault.OBSERVERS_LOST), 1_000, 0, 3);
      SeedResult result = run(seed, settings);
      assertTrue(result.counts().get("fault observers-lost") > 1, result::toString);
      assertTrue(result.isClean(), () -> "seed " + result.seed() + ": " + result.broken());
      assertEquals(1, result.counts().get(Invariants.LED_TERMS), result::toString);
      assertNull(result.counts().get(Client.SLOW_AT_VOTERS), result::toString);
    }
  }

  @Test
  @Tag("extended")
  void aClusterWithEncryptedDataKeepsItsPromisesAndWritesNothingInPlainText() {
    PlainTextDetector detector = new PlainTextDetector();
    EncryptedData data = new EncryptedData(detector.points());
    Set<String> happened = new HashSet<>();
    for (long seed : new long[] {2, 5}) {
      SeedResult result =
          new SeedRun(seed, SimSettings.draw(seed), data, TraceFilter.NOTHING).run();
      assertTrue(result.isClean(), () -> "seed " + result.seed() + ": " + result.broken());
      happened.addAll(result.counts().keySet());
    }
    assertTrue(
        happened.containsAll(
            Set.of("fault kill", "fault power", "fault disk-full", "snapshots installed")),
        happened::toString);
    assertEquals(Set.of(), detector.found());
  }

  @Test
  void withoutEncryptionEverythingIsFoundInPlainText() {
    PlainTextDetector detector = new PlainTextDetector();
    var unused =
        new SeedRun(
                1,
                new SimSettings(1, EnumSet.noneOf(Fault.class), 300, 0),
                detector.points(),
                TraceFilter.NOTHING)
            .run();
    assertEquals(
        Set.of("key in the log", "key in the store", "value in the log", "value in the store"),
        detector.found());
  }

  private static SeedResult run(long seed, SimSettings settings) {
    return new SeedRun(seed, settings, new InjectionPoints(), TraceFilter.NOTHING).run();
  }

  /**
   * Another process has other identity hash codes and iterates over immutable sets in another
   * order.
   */
  @Test
  @Tag("extended")
  void anotherProcessRunsASeedTheSameWay() throws Exception {
    String arguments = "--features users,audit,backups --mistakes all --voters 3 --seed 103";
    ChildJvm.Result other =
        ChildJvm.quick("-Xmx1g", "-XX:+UseSerialGC")
            .run(SimMain.class, (Object[]) arguments.split(" "));
    String output = other.output();
    assertEquals(0, other.exitCode(), output);
    SimDeployment deployment =
        new SimDeployment(
            Set.of(SimFeature.USERS, SimFeature.AUDIT, SimFeature.BACKUPS),
            Set.of(SimMistake.values()),
            false,
            3);
    String hash =
        String.format("trace hash %016x", run(103, SimSettings.draw(103, deployment)).traceHash());
    assertTrue(output.contains(hash), () -> output + " does not have " + hash);
  }

  /** A supervisor's restart may be due while the members are down for the last mistake. */
  @Test
  @Tag("extended")
  void theLastCopyIsNotStartedBeforeTheWipedMembersHaveFoundedACluster() {
    InjectionPoints supervisor =
        new InjectionPoints() {
          @Override
          void beforeBoot(Machine machine) {
            if (machine.life() == 1) {
              restartUntilSplit(machine);
            }
          }

          private void restartUntilSplit(Machine machine) {
            Runnable next =
                machine.world.hasTwoHistories() ? () -> {} : () -> restartUntilSplit(machine);
            machine.world.schedule.after(
                1_000_000_000L,
                () -> {
                  machine.boot();
                  next.run();
                });
          }
        };
    SimDeployment deployment = new SimDeployment(Set.of(), Set.of(SimMistake.LAST_COPY), false, 3);
    SimSettings settings = new SimSettings(1, EnumSet.noneOf(Fault.class), 300, 0, 0, deployment);
    SeedResult result = new SeedRun(1, settings, supervisor, TraceFilter.NOTHING).run();
    assertTrue(result.isClean(), () -> String.valueOf(result.broken()));
    assertEquals(1, result.counts().get("mistake last-copy"));
  }

  @Test
  void clustersOfOneAndTwoVotersKeepTheirPromises() {
    String output = assertClean(1, 3, List.of("--features=none", "--mistakes=none", "--voters=1"));
    for (String count : List.of("small groups resized", "fault stalled-sync", "renewals checked")) {
      assertTrue(output.contains(count + "="), () -> "no " + count + " in: " + output);
    }
  }

  @Test
  void eachPurposeHasItsOwnRandomSource() {
    SimRandom one = SimRandom.of(7, "one");
    SimRandom other = SimRandom.of(7, "other");
    long next = SimRandom.of(7, "other").nextLong();
    one.nextLong();
    assertEquals(next, other.nextLong());
  }
}
