package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.tools.bench.Bench;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class QuietCommandTest {
  private static final Path SERVER = Path.of("../../server/bin/balsa").toAbsolutePath();

  private final StringWriter output = new StringWriter();

  private int bench(String... arguments) {
    PrintWriter both = new PrintWriter(output, true);
    return Bench.command().setOut(both).setErr(both).execute(arguments);
  }

  @Test
  void measurementsThatWouldOverlapAreRefused() {
    assertEquals(2, bench("quiet", "--after=0,10"));
    assertTrue(output.toString().contains("steps of at least --seconds"), output::toString);
  }

  @Test
  @Tag("extended")
  @Timeout(300)
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void eachAgeHasARowWithoutErrorsAndNoFileRemains(@TempDir Path directory) {
    int exit =
        bench(
            "quiet",
            "--a=" + SERVER,
            "--b=" + SERVER,
            "--members=1",
            "--rate=20",
            "--after=0,2",
            "--seconds=2",
            "--dir=" + directory);
    assertEquals(0, exit, output::toString);
    Pattern row = Pattern.compile("( +\\d+\\.\\d\\d \\|){2}( +[1-9]\\d* \\|){4}( +0 \\|){2}");
    assertEquals(2, row.matcher(output.toString()).results().count(), output::toString);
    assertEquals(0, directory.toFile().list().length);
  }
}
