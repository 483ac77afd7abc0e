package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.jepsen.live.scenario.Feature;
import dev.balsa.jepsen.live.scenario.LiveScenario;
import dev.balsa.jepsen.live.scenario.Nemesis;
import dev.balsa.jepsen.live.scenario.ScenarioResult;
import dev.balsa.jepsen.live.scenario.Setup;
import dev.balsa.jepsen.live.scenario.Soak;
import dev.balsa.jepsen.live.tls.TlsFiles;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three real server processes keep their guarantees under faults; the short version. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "finds the owners of sockets in /proc")
@Needs({Program.ETCD, Program.ETCDCTL})
class LiveTest {
  private static final long SEED = Long.getLong("live.seed", 20_260_101);

  /** Any other server that accepts etcd's flags can be tested, too. */
  private static final Path PROGRAM =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"));

  /** How often the only member of a cluster is killed. */
  private static final int KILLS = Integer.getInteger("live.kills", 4);

  private static final int WRITERS = 24;
  private static final int FEW_WRITERS = 8;
  private static final int PAUSE_MILLIS = 10;

  private static Setup setup(Path directory) throws IOException, InterruptedException {
    return setup(directory, Set.of());
  }

  private static Setup setup(Path directory, Set<Feature> features)
      throws IOException, InterruptedException {
    assertTrue(Files.isExecutable(PROGRAM), () -> PROGRAM.toAbsolutePath() + " is not there");
    return new Setup(
        PROGRAM.toAbsolutePath().normalize(),
        Program.ETCD.path(),
        PROGRAM.resolveSibling("../../tools/bin/balsautl").toAbsolutePath().normalize(),
        0,
        0,
        true,
        SEED,
        directory,
        System.out::println,
        features.contains(Feature.TLS) ? TlsFiles.create(directory) : null,
        0,
        features);
  }

  @ParameterizedTest
  @EnumSource(LiveScenario.class)
  @Tag("extended")
  void nothingAcknowledgedIsLostAndNothingStaleIsReadWhen(
      LiveScenario scenario, @TempDir Path directory) throws IOException, InterruptedException {
    Setup setup = setup(directory);
    String missing = scenario.missing(setup);
    assumeTrue(missing == null, missing);
    assertKept(scenario.play(setup));
  }

  @Test
  void nothingAcknowledgedIsLostWhenAllMembersAreKilledAtOnce(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertKept(LiveScenario.ALL_KILLED.play(setup(directory)));
  }

  @Test
  @Tag("extended")
  void aSingleMemberLosesNoAcknowledgedWriteWhenKilledRepeatedly(@TempDir Path directory)
      throws IOException, InterruptedException {
    new Soak(1, 0, 0, KILLS, List.of(LiveWorkload.PUT), List.of(Nemesis.KILL_ALL), WRITERS, 0)
        .run(setup(directory), List.of(), LiveTest::assertKept);
  }

  @Test
  @Tag("extended")
  void neitherASecondProcessNorWipedDisksDestroyTheDataOfAClusterWithManyFeatures(
      @TempDir Path directory) throws IOException, InterruptedException {
    assertSurvives(
        EnumSet.of(Feature.USERS, Feature.ENCRYPTION, Feature.AUDIT, Feature.BACKUPS),
        List.of(Nemesis.SECOND_PROCESS, Nemesis.LAST_COPY),
        directory);
  }

  @Test
  @Tag("extended")
  void wipedMembersOfAClusterFromEtcdWithTlsDoNotFoundAnother(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertSurvives(
        EnumSet.of(Feature.TLS, Feature.FROM_ETCD), List.of(Nemesis.WIPE_MOST), directory);
  }

  private static void assertSurvives(Set<Feature> features, List<Nemesis> mistakes, Path directory)
      throws IOException, InterruptedException {
    Setup setup = setup(directory, features);
    for (Feature feature : features) {
      String missing = feature.missing(setup.program(), setup.etcd());
      assumeTrue(missing == null, missing);
    }
    new Soak(
            3,
            0,
            0,
            mistakes.size(),
            List.of(LiveWorkload.PUT, LiveWorkload.TXN),
            mistakes,
            FEW_WRITERS,
            PAUSE_MILLIS)
        .run(setup, List.of(), LiveTest::assertKept);
  }

  private static void assertKept(ScenarioResult result) {
    System.out.printf(
        "%s: %d writes, %d reads, %d events; no write for (ms): %s; errors %s%n",
        result.name(),
        result.writes(),
        result.reads(),
        result.events(),
        result.gaps(),
        result.errors());
    assertEquals(List.of(), result.violations(), () -> "-Dlive.seed=" + SEED);
    assertTrue(result.writes() > 0 && result.reads() > 0, "nothing was done");
  }
}
