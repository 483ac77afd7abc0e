package dev.balsa.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressLineTest {

  @Test
  void writesNothingIntoAPipe() {
    StringWriter pipe = new StringWriter();
    ProgressLine progress = new ProgressLine(new PrintWriter(pipe), "put");
    progress.report("measuring", 3, 1_000);
    progress.clear();
    assertEquals("", pipe.toString());
  }
}
