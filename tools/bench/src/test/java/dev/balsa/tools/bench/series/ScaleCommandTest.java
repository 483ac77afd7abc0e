package dev.balsa.tools.bench.series;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Results in the first release's format are drawn as tables and images. */
class ScaleCommandTest {

  @TempDir private Path directory;

  private String scale(int exit, String... arguments) {
    StringWriter printed = new StringWriter();
    PrintWriter both = new PrintWriter(printed);
    CommandLine command = new CommandLine(new ScaleCommand()).setOut(both).setErr(both);
    command.setExecutionExceptionHandler(
        (failure, line, result) -> {
          both.println(failure.getMessage());
          return 1;
        });
    assertEquals(exit, command.execute(arguments), printed::toString);
    return printed.toString();
  }

  private Path data(String... lines) throws Exception {
    return Files.write(directory.resolve("scale.tsv"), List.of(lines));
  }

  @Test
  void storedResultsBecomeATableAPageAndAnImageForEachCurve() throws Exception {
    Path data =
        data(
            "# Measured on 2 cores. Repeat it: tools/bin/bench scale",
            "in-flight\tbalsa 3.7.0\tput\t1\t897.00\t0.7603\t6.7953\t1616.50\t402.7\t0",
            "in-flight\tbalsa 3.7.0\tput\t64\t21430.00\t2.1000\t7.8700\t60.90\t446.5\t0");
    String table = scale(0, "--draw", "--data", data.toString());
    assertTrue(table.contains("| balsa 3.7.0 | put | 64 | 21,430 | 2.10 | 7.87 | 60.9 |"), table);
    Path page = directory.resolve("scale.html");
    Path plots = directory.resolve("plots");
    scale(0, "--draw", "--data=" + data, "--page=" + page, "--plots=" + plots);
    assertTrue(Files.readString(page).contains("21,430"));
    String image = Files.readString(plots.resolve("in-flight.svg"));
    assertTrue(image.contains("points=\"60.0,260.0 580.0,60.0 \""), image);
  }

  @Test
  void reportsAMalformedLine() throws Exception {
    String output = scale(1, "--draw", "--data", data("in-flight\tput\t1").toString());
    assertTrue(output.contains("scale.tsv has a line that is not a result"), output);
  }

  @Test
  void anUnknownCurveIsRefusedBeforeAServerStarts() {
    assertTrue(scale(2, "--only", "keys,colour").contains("unknown curve in [keys, colour]"));
  }
}
