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

/** The measurement of backups and of a restore, with Balsa's own programs. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
@Tag("extended")
class BackupRestoreCommandTest {

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  @Test
  void everyRowHasAFigureAndNoFileRemains(@TempDir Path directory) {
    StringWriter table = new StringWriter();
    int exit =
        Bench.command()
            .setOut(new PrintWriter(table, true))
            .execute(
                "backup",
                "--only-b",
                "--b=" + ROOT.resolve("server/bin/balsa"),
                "--b-utl=" + ROOT.resolve("tools/bin/balsautl"),
                "--ctl=" + ROOT.resolve("tools/bin/balsactl"),
                "--pods=200",
                "--rate=20",
                "--seconds=1",
                "--dir=" + directory);
    assertEquals(0, exit);
    assertEquals(
        10, Pattern.compile("\\d\\.\\d\\d \\|").matcher(table.toString()).results().count());
    assertEquals(0, directory.toFile().list().length);
  }
}
