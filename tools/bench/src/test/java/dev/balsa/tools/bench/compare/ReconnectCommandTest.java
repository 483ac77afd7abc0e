package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.bench.Bench;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
@Tag("extended")
class ReconnectCommandTest {

  private static final Path SERVER = Path.of("../../server/bin/balsa").toAbsolutePath().normalize();

  @Test
  @Needs(Program.OPENSSL)
  void allClientsReturnWithTheirLeasesAndEventsWithAndWithoutThePasswordCache(
      @TempDir Path directory) {
    StringWriter table = new StringWriter();
    CommandLine bench = Bench.command().setOut(new PrintWriter(table, true));
    int exit =
        bench.execute(
            "reconnect",
            "--a=" + SERVER + " --balsa-password-cache=false",
            "--b=" + SERVER,
            "--connections=30",
            "--users=2",
            "--tokens=simple",
            "--dir=" + directory);
    assertEquals(0, exit);
    Pattern flawless = Pattern.compile("(?m)^[AB] .* [1-9]\\d+ +0 +0 +0$");
    assertEquals(4, flawless.matcher(table.toString()).results().count(), table::toString);
  }
}
