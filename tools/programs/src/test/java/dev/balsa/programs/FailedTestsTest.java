package dev.balsa.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedTestsTest {

  @Test
  void onlyTheFailuresOfThisBuildAreNamed(@TempDir Path root) throws IOException {
    Path reports = Files.createDirectories(root.resolve("raft/node/target/surefire-reports"));
    Path failed = Files.writeString(reports.resolve("TEST-RedTest.xml"), report(1));
    Path log = Files.writeString(reports.resolve("RedTest-output.txt"), "seed 7");
    Files.writeString(reports.resolve("TEST-GreenTest.xml"), report(0));
    Files.setLastModifiedTime(
        Files.copy(failed, reports.resolve("TEST-OldTest.xml")), FileTime.fromMillis(0));

    assertEquals(
        "Stack traces of a failed test: " + failed + "\n  Its log: " + log + "\n",
        new FailedTests(root, Instant.ofEpochSecond(60)).summary());
  }

  private static String report(int failures) {
    return "<?xml?>\n<testsuite tests=\"1\" errors=\"0\" failures=\"%d\">".formatted(failures);
  }
}
