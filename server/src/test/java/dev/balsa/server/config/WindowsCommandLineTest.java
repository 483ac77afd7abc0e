package dev.balsa.server.config;

import static dev.balsa.server.config.WindowsCommandLine.split;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class WindowsCommandLineTest {

  @Test
  void textAndWildcardsStayAsTyped() {
    assertEquals(List.of("put", "\u5f20", "*"), split(" put \t\u5f20 * "));
    assertEquals(List.of(), split(""));
  }

  @Test
  void quotationMarksGroupWords() {
    assertEquals(List.of("a b", "", "--x=c d"), split("\"a b\" \"\" --x=\"c d\""));
    assertEquals(List.of("say \"hi\""), split("\"say \"\"hi\"\"\""));
  }

  @Test
  void backslashesEscapeOnlyBeforeAQuotationMark() {
    assertEquals(List.of("\\\\host\\dir\\", "b"), split("\\\\host\\dir\\ b"));
    assertEquals(List.of("a\\\"b", "c"), split("a\\\\\\\"b c"));
    assertEquals(List.of("C:\\my dir\\", "c"), split("\"C:\\my dir\\\\\" c"));
  }
}
