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
import picocli.CommandLine;

/** The measurement of reads in an application that is an observer of a server process. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
@Tag("extended")
class ReplicaCommandTest {

  private static final Path SERVER = Path.of("../../server/bin/balsa").toAbsolutePath().normalize();

  @Test
  void everyKindOfReadHasALatency(@TempDir Path directory) {
    StringWriter table = new StringWriter();
    CommandLine bench = Bench.command().setOut(new PrintWriter(table, true));
    int exit =
        bench.execute(
            "replica",
            "--server=" + SERVER,
            "--members=1",
            "--seconds=0.05",
            "--warmup=0.05",
            "--dir=" + directory);
    assertEquals(0, exit);
    String rows =
        "(?m)^\\| (in the application|from the leader), .* \\| [1-9]\\d* \\| [1-9]\\d* \\|$";
    assertEquals(5, Pattern.compile(rows).matcher(table.toString()).results().count());
  }
}
