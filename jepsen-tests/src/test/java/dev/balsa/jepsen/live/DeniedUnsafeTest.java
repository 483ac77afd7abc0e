package dev.balsa.jepsen.live;

import dev.balsa.programs.ServerProcess;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class DeniedUnsafeTest {

  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();

  @Test
  void theServerStartsInAJvmThatDeniesUnsafe(@TempDir Path data) throws Exception {
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME",
            System.getProperty("java.home"),
            "BALSA_JAVA_OPTS",
            "--sun-misc-unsafe-memory-access=deny");
    try (ServerProcess server = new ServerProcess(SERVER, data, environment)) {
      server.start();
    }
  }
}
