package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

class SecretCommandTest {
  private static final Path SERVER = Path.of("../../server/bin/balsa").toAbsolutePath();

  @Test
  @Tag("extended")
  @Timeout(300)
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void theStartAndThePutsEachHaveARowAndNoFileRemains(@TempDir Path directory) {
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    String[] arguments = {
      "secret", "--server=" + SERVER, "--pairs=1", "--seconds=1", "--warmup=0", "--dir=" + directory
    };
    assertEquals(0, Bench.command().setOut(both).setErr(both).execute(arguments), output::toString);
    Pattern row = Pattern.compile("( [\\d,]+\\.\\d+ \\|){3}");
    assertEquals(2, row.matcher(output.toString()).results().count(), output::toString);
    assertEquals(0, directory.toFile().list().length);
  }
}
