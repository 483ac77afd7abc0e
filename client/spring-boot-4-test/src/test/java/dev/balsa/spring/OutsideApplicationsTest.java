package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Depth;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands in {@code client/bin}, which build applications outside the checkout. They need
 * all published jars, which this module is the first to have.
 */
@Tag("extended")
@Timeout(value = 40, unit = TimeUnit.MINUTES) // several Maven builds, beside other modules' tests
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
@Needs({Program.GIT, Program.MVN})
class OutsideApplicationsTest {

  private record Result(int exitCode, String output) {}

  /** {@code all-tests} runs the programs of the latest release as a part of their own. */
  static List<String> releases() {
    return Depth.isShort() ? List.of("238e671") : List.of("238e671", "a3e4d02e1");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void programsOfTheFirstAndTheLatestReleaseStillWork(String release) throws Exception {
    assumeTrue(run("git", "cat-file", "-e", release).exitCode() == 0, "needs git's history");
    assertSucceeds("../bin/older-programs", release);
  }

  @Test
  void applicationsWithTheirOwnVersionsOfLibrariesWork() throws Exception {
    assertSucceeds("../bin/other-versions");
  }

  @Test
  void projectsThatDependOnBalsaPassTheEnforcersRulesForVersions() throws Exception {
    assertSucceeds("../bin/converging-versions");
  }

  @Test
  void anApplicationKeepsItsDataWhenItAddsKafkaStreams() throws Exception {
    assertSucceeds("../bin/kafka-streams");
  }

  @Test
  void aPlainApplicationFoundsAClusterHoweverItIsPackaged() throws Exception {
    assertSucceeds("../bin/packaging");
  }

  @Test
  void theTestKitLeavesAnApplicationsLibrariesAlone() throws Exception {
    assertSucceeds("../bin/test-dependency");
  }

  @Test
  void theImportWorksBesideSpringCloudVaultAndConfig() throws Exception {
    assertSucceeds("../bin/spring-cloud");
  }

  @Test
  void theSampleApplicationRunsAsAFatJar() throws Exception {
    assertSucceeds("../bin/sample-application");
  }

  private static void assertSucceeds(String... command) throws IOException, InterruptedException {
    Result result = run(command);
    assertEquals(0, result.exitCode(), result.output());
    List<String> skipped =
        result.output().lines().filter(line -> line.startsWith("skips ")).toList();
    assumeTrue(skipped.isEmpty(), "passes, but " + String.join("; ", skipped));
  }

  private static Result run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), output);
    } finally {
      process.destroy();
    }
  }
}
