package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.Bytes;
import dev.balsa.client.KeyValue;
import dev.balsa.tools.history.Difference;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PrintedValuesTest {

  private static final Bytes KEY = Bytes.of("key");

  private static List<String> changes(String before, String after) {
    return new ValueFormatter()
        .lines("changed key", new Difference(KEY, stored(before, 2), stored(after, 3)));
  }

  private static KeyValue stored(String value, long revision) {
    return new KeyValue(KEY, Bytes.of(value), 2, revision, revision - 1, 0);
  }

  private static String lines(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> "line " + i + "\n")
        .collect(Collectors.joining());
  }

  @Test
  void showsOnlyTheChangedLinesOfAMultilineValue() {
    assertEquals(
        List.of("changed key", "  - b", "  + B", "  + new"),
        changes("a\nb\nc\nd\n", "a\nB\nc\nnew\nd\n"));
    assertEquals(List.of("changed key", "  + a"), changes("a\na\n", "a\na\na\n"));
    assertEquals(List.of("changed key", "  - a"), changes("a\na\na\n", "a\na\n"));
  }

  @Test
  void oneLineOfAVeryLongValueIsShownAlone() {
    assertEquals(
        List.of("changed key", "  - line 100", "  + other"),
        changes(lines(0, 5_000), lines(0, 100) + "other\n" + lines(101, 5_000)));
  }

  @Test
  void linesKeepTabsAndEscapeControlSequences() {
    assertEquals(
        List.of("changed key", "  - \t\"a\": 1", "  + \t\"a\": " + RawBytes.of("\ufffd[2J")),
        changes("{\n\t\"a\": 1\n}", "{\n\t\"a\": \u001b[2J\n}"));
  }
}
