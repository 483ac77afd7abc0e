package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LineFormatTest {

  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.000678Z");

  @Test
  void aMessageIsOneJsonObjectWithTheKeysOfZap() {
    LogEvent event = new LogEvent("became leader", null, "term", 2L, "leader", true, "name", "a");
    assertEquals(
        "{\"level\":\"info\",\"ts\":\"2026-01-02T03:04:05.000678Z\",\"caller\":\"node/Node\",\"msg\":\"became"
            + " leader\",\"term\":2,\"leader\":true,\"name\":\"a\"}\n",
        LineFormat.JSON.line("info", TIME, "node/Node", event));
  }

  @Test
  void nothingInAMessageBreaksTheLineOrTheTerminal() {
    LogEvent event = new LogEvent("a\"b\\c\nd\u001b[31m\ud800", null);
    String line = LineFormat.JSON.line("warn", TIME, "", event);
    assertEquals(1, line.lines().count());
    assertEquals(
        "a\\\"b\\\\c\\nd\\u001b[31m\\ud800",
        line.substring(line.indexOf("msg\":\"") + 6, line.length() - 3));
  }

  @Test
  void valuesKeepTheirType() {
    StringBuilder out = new StringBuilder();
    JsonText.value(
        out,
        List.of(
            1,
            "x",
            Duration.ofSeconds(5),
            Duration.ofMillis(1500),
            Duration.ofNanos(1_500_000),
            1.5));
    assertEquals("[1,\"x\",\"5s\",\"1500ms\",\"1.5ms\",1.5]", out.toString());
  }

  /** A path is an Iterable of its names, each of which is a path again. */
  @Test
  void aPathIsText() {
    StringBuilder out = new StringBuilder();
    JsonText.value(out, Path.of("data/member"));
    assertEquals("\"data/member\"", out.toString());
  }

  @Test
  void aConsoleLineHasColumnsFollowedByFields() {
    LogEvent event = new LogEvent("done", null, "records", 5);
    assertEquals(
        "2026-01-02T03:04:05.000678Z\tinfo\twal/Wal\tdone\t{\"records\":5}\n",
        LineFormat.CONSOLE.line("info", TIME, "wal/Wal", event));
  }

  @Test
  void aTerminalLineHasTheMessageAndItsFields() {
    LogEvent event =
        new LogEvent("ready", new IllegalStateException("full"), "at", "a:1", "in", List.of("x"));
    String line = LineFormat.TERMINAL.line("warn", TIME, "wal/Wal", event);
    String clock = "[0-9]{2}:[0-9]{2}:05 ";
    assertTrue(
        line.matches(
            clock
                + "warning: ready  at=a:1  in=\\[x]: java\\.lang\\.IllegalStateException: full\n"),
        line);
  }

  @Test
  void escapesTerminalControlCharactersInUserText() {
    LogEvent event = new LogEvent("a\u001b[2J", null, "key", "b\r\nc\u009b1m\u202e\ud800");
    String line = LineFormat.TERMINAL.line("info", TIME, "", event);
    assertTrue(line.endsWith(" a\\u001b[2J  key=b\\u000d\\u000ac\\u009b1m\\u202e\\ud800\n"), line);
  }

  @Test
  void otherFrameworksReceiveMessageAndFields() {
    LogEvent event =
        new LogEvent("cannot sync {0}", new IllegalStateException("full"), "file", "x");
    assertEquals(
        "cannot sync {0} file=x error=java.lang.IllegalStateException: full", event.toString());
  }
}
