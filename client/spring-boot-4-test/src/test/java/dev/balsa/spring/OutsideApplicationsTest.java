package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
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

  @Test
  void programsOfTheLastReleaseStillWork() throws Exception {
    assumeFalse(Depth.isShort(), "all-tests runs them as a part of their own");
    assumeTrue(run("git", "cat-file", "-e", "55b16dd78").exitCode() == 0, "needs git's history");
    assertSucceeds("../bin/older-programs");
  }

  @Test
  void applicationsWithTheirOwnVersionsOfLibrariesWork() throws Exception {
    assertSucceeds("../bin/other-versions");
  }

  @Test
  void eachSupportedReleaseOfASharedLibraryLinks() throws Exception {
    assumeFalse(Depth.isShort(), "it downloads several gigabytes");
    assertSucceeds("../bin/linking-versions");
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
