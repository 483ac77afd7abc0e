package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import dev.balsa.pages.Examples;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The output of {@code --version}, which the launcher prints from a file to save a JVM's start. */
class VersionsTest {

  private static final String LAUNCHER_FILE = "server/src/launch/version.txt";

  @Test
  void theServerPrintsEtcdsVersionFirstAndThenItsOwn() {
    assertLinesMatch(
        List.of(
            "etcd Version: 3.7.0",
            "Balsa Version: " + Versions.balsa(),
            "Git SHA: \\S+",
            "Commit Date: \\S+",
            "Java Version: .+",
            "OS/Arch: .+"),
        Versions.render("3.7.0").lines().toList());
  }

  @Test
  void theLauncherPrintsEtcdsVersionFirstAndThenItsOwn() throws IOException {
    assertLinesMatch(
        List.of("etcd Version: 3.7.0", "Balsa Version: \\S+", "Git SHA: \\S+", "Commit Date: \\S+"),
        read(LAUNCHER_FILE).lines().toList(),
        LAUNCHER_FILE);
  }

  private static String read(String file) throws IOException {
    return Files.readString(Examples.root().resolve(file));
  }
}
