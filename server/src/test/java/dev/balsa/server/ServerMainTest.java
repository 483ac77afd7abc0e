package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ServerMainTest {

  @Test
  void aBudgetThatIsTooSmallIsReportedLikeAnyInvalidFlag(@TempDir Path directory) throws Exception {
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ServerMain.class.getName(),
                "--data-dir=" + directory,
                "--balsa-memory-budget-bytes=128")
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(server.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(output.contains("which is too little"), output);
      assertFalse(output.contains("Exception"), output);
      assertEquals(2, server.waitFor());
    } finally {
      server.destroyForcibly();
    }
  }
}
