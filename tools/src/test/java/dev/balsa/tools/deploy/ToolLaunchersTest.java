package dev.balsa.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code launch.sh} only prints a command. A stand-in for it needs no module to be built. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "runs shell scripts")
class ToolLaunchersTest {

  @TempDir Path checkout;

  static List<Path> launchers() throws IOException {
    List<Path> launchers = new ArrayList<>();
    try (Stream<Path> scripts = Files.list(Path.of("bin"))) {
      for (Path script : scripts.sorted().toList()) {
        if (Files.readString(script).contains("/launch.sh\"")) {
          launchers.add(script);
        }
      }
    }
    return launchers;
  }

  @ParameterizedTest
  @MethodSource("launchers")
  void everyLauncherRunsTheCommandThatItsSharedPartPrints(Path launcher) throws Exception {
    Path bin = Files.createDirectories(checkout.resolve("tools/bin"));
    Files.writeString(bin.resolve("launch.sh"), "echo exit 42\n");
    Path copy = Files.copy(launcher, bin.resolve(launcher.getFileName()));

    Process process = new ProcessBuilder("sh", copy.toString()).redirectErrorStream(true).start();

    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(42, process.waitFor(), output);
  }
}
