package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.client.KeyValue;
import dev.balsa.tools.history.Difference;
import dev.balsa.tools.output.ControlCharacters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Formats values and their differences for people: text as it is, long values line by line. */
final class ValueFormatter {

  /**
   * The limit for a line-by-line comparison (lines times lines); beyond it only the common
   * beginning and end are left out.
   */
  private static final int MAX_PAIRS = 4_000_000;

  /**
   * Control characters, which a terminal may execute. Tabs are harmless, and frequent in JSON and
   * Makefiles.
   */
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\u202a-\\u202e\\u2066-\\u2069&&[^\t]]");

  private final KubernetesDecoder kubernetes = new KubernetesDecoder();

  /** The kind and name of a Kubernetes object, as octets; empty for any other value. */
  Optional<String> summary(ByteString value) {
    return kubernetes.decode(value).map(object -> RawBytes.name(object.summary()));
  }

  /** The lines that differ between two values; Kubernetes objects are compared as YAML. */
  List<String> changedLines(ByteString before, ByteString after) {
    List<String> lines = new ArrayList<>();
    changes(decoded(before), decoded(after), lines);
    return lines;
  }

  private ByteString decoded(ByteString value) {
    return kubernetes
        .decode(value)
        .map(object -> ByteString.copyFromUtf8(object.yaml()))
        .orElse(value);
  }

  /**
   * The lines about a difference: short values follow the key, long ones get lines of their own.
   */
  List<String> lines(String title, Difference difference) {
    ByteString before = value(difference.before());
    ByteString after = value(difference.after());
    List<String> lines = new ArrayList<>();
    if (before != null && after != null) {
      if (hasLines(before) || hasLines(after)) {
        lines.add(title + lease(difference));
        changes(before, after, lines);
      } else if (before.equals(after)) {
        lines.add(title + " " + text(after) + lease(difference));
      } else {
        lines.add(title + " " + text(before) + " -> " + text(after) + lease(difference));
      }
      return lines;
    }
    ByteString only = before == null ? after : before;
    if (hasLines(only)) {
      lines.add(title);
      split(only).forEach(line -> lines.add((before == null ? "  + " : "  - ") + line));
    } else {
      lines.add(title + " " + text(only));
    }
    return lines;
  }

  private ByteString value(KeyValue kv) {
    return kv == null ? null : decoded(kv.value().toByteString());
  }

  private static String lease(Difference difference) {
    long before = difference.before().lease();
    long after = difference.after().lease();
    return before == after
        ? ""
        : " (lease " + Long.toHexString(before) + " -> " + Long.toHexString(after) + ")";
  }

  private static boolean hasLines(ByteString value) {
    return value.isValidUtf8() && value.toStringUtf8().strip().indexOf('\n') >= 0;
  }

  /** The value as it is if it is printable text; else quoted. */
  private static String text(ByteString value) {
    String plain = value.isValidUtf8() ? value.toStringUtf8() : "";
    boolean isReadable =
        !plain.isBlank()
            && plain.equals(plain.strip())
            && plain.codePoints().noneMatch(ControlCharacters::isControl);
    return isReadable ? RawBytes.of(value) : RawBytes.quoted(value);
  }

  private static List<String> split(ByteString value) {
    return Arrays.stream(value.toStringUtf8().split("\n", -1))
        .map(line -> RawBytes.of(CONTROL.matcher(line).replaceAll("\ufffd")))
        .toList();
  }

  private static void changes(ByteString before, ByteString after, List<String> lines) {
    List<String> old = split(before);
    List<String> now = split(after);
    int limit = Math.min(old.size(), now.size());
    int begin = 0;
    while (begin < limit && old.get(begin).equals(now.get(begin))) {
      begin++;
    }
    int end = 0;
    while (end < limit - begin
        && old.get(old.size() - 1 - end).equals(now.get(now.size() - 1 - end))) {
      end++;
    }
    changes(old.subList(begin, old.size() - end), now.subList(begin, now.size() - end), lines);
  }

  private static void changes(List<String> old, List<String> now, List<String> lines) {
    int[][] common = common(old, now);
    int i = 0;
    int j = 0;
    while (i < old.size() || j < now.size()) {
      if (i < old.size() && j < now.size() && old.get(i).equals(now.get(j))) {
        i++;
        j++;
      } else if (j == now.size() || (i < old.size() && common[i + 1][j] >= common[i][j + 1])) {
        lines.add("  - " + old.get(i++));
      } else {
        lines.add("  + " + now.get(j++));
      }
    }
  }

  /** The table of the longest common subsequence: its length for each pair of line positions. */
  private static int[][] common(List<String> old, List<String> now) {
    if ((long) old.size() * now.size() > MAX_PAIRS) {
      int[] none = new int[now.size() + 2];
      int[][] nothing = new int[old.size() + 2][];
      Arrays.fill(nothing, none);
      return nothing;
    }
    int[][] common = new int[old.size() + 1][now.size() + 1];
    for (int i = old.size() - 1; i >= 0; i--) {
      for (int j = now.size() - 1; j >= 0; j--) {
        common[i][j] =
            old.get(i).equals(now.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }
}
