package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class DeniedUnsafeTest {

  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();
  private static final String OPTION = "--sun-misc-unsafe-memory-access=";

  @Test
  void theFatalMessageNamesTheOptionWithWhichTheServerStarts(@TempDir Path data) throws Exception {
    try (ServerProcess server = new ServerProcess(SERVER, data, environment("deny"))) {
      server.launch();
      assertTrue(server.awaitSaid("\"fatal\"", 60) && server.awaitExit(60), server::log);
      assertEquals(1, server.exitCode());
      assertFalse(Files.exists(data.resolve("member")));
      assertTrue(
          server.log().lines().anyMatch(l -> l.contains("fatal") && l.contains(OPTION + "allow")),
          server::log);
    }
    try (ServerProcess server = new ServerProcess(SERVER, data, environment("allow"))) {
      server.start();
    }
  }

  private static Map<String, String> environment(String access) {
    String java = System.getProperty("java.home");
    return Map.of("JAVA_HOME", java, "BALSA_JAVA_OPTS", OPTION + access);
  }
}
