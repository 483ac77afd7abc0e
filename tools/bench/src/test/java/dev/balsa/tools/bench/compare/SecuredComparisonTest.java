package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
class SecuredComparisonTest {

  private static final Path SERVER = Path.of("../../server/bin/balsa").toAbsolutePath().normalize();

  private final StringWriter output = new StringWriter();
  private final CommandLine bench =
      Bench.command().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true));

  @Test
  @Tag("extended")
  @Needs({Program.ETCD, Program.OPENSSL})
  void aUsersLoadsRunWithoutErrorsOnBothServers(@TempDir Path directory) {
    int exit =
        bench.execute(
            "compare",
            "--with-tls-and-users",
            "--members=3",
            "--b=" + SERVER,
            "--rows=put-1,follower-get",
            "--pairs=1",
            "--run-in=0",
            "--warmup=0",
            "--seconds=1",
            "--dir=" + directory);
    assertEquals(0, exit, output::toString);
    Pattern served = Pattern.compile("(?m)^[AB] 1 .* [1-9][\\d,]*/s ");
    assertEquals(4, served.matcher(output.toString()).results().count(), output::toString);
    assertFalse(output.toString().contains("ERRORS"), output::toString);
  }

  @Test
  void aRowThatWouldRunWithoutTlsIsRefused() {
    assertEquals(2, bench.execute("compare", "--with-tls-and-users", "--rows=get,cold"));
    assertTrue(output.toString().contains("does not work with the rows"), output::toString);
  }
}
