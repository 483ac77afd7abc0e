package dev.balsa.tools.localcluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShownLineTest {
  @Test
  void keepsTimeLevelMessageAndFieldsAndDropsTheRest() {
    ShownLine line =
        ShownLine.of(
            "{\"level\":\"warn\",\"ts\":\"2026-01-01T12:31:02.389281Z\",\"caller\":\"peer/X\","
                + "\"msg\":\"cannot reach a member\",\"peer-id\":\"b5\",\"tries\":3}");
    assertEquals("warn", line.level());
    assertEquals("12:31:02.389 warn  cannot reach a member  peer-id=b5  tries=3", line.text());
  }

  @Test
  void passesOtherLinesThroughUnchanged() {
    for (String text : new String[] {"", "plain", "{not json", "{\"a\":1}", "[1]"}) {
      assertEquals(new ShownLine("", text), ShownLine.of(text));
    }
  }

  @Test
  void shortensLongValues() {
    String value = "x".repeat(1_000);
    ShownLine line = ShownLine.of("{\"level\":\"info\",\"msg\":\"m\",\"v\":\"" + value + "\"}");
    assertEquals("info  m  v=" + "x".repeat(160) + "...", line.text());
  }

  @Test
  void escapesWhatClientsPutIntoTheLog() {
    ShownLine line = ShownLine.of("{\"level\":\"info\",\"msg\":\"m\",\"user\":\"\\u001b[2J\\n\"}");
    assertEquals("info  m  user=\\x1b[2J\\x0a", line.text());
  }
}
