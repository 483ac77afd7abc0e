package dev.balsa.server.platform.logging;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;

/**
 * Writes JSON strings and log values; the one place where the server escapes text for JSON.
 *
 * <p>Gson is no alternative here: it passes on DEL and lone surrogates, which damage a terminal or
 * a line of the log.
 */
public final class JsonText {

  private static final int ZERO_WIDTH_NON_JOINER = 0x200c;
  private static final int ZERO_WIDTH_JOINER = 0x200d;

  private JsonText() {}

  /**
   * Appends a value: numbers, booleans and lists in their JSON form, everything else as a string.
   */
  static void value(StringBuilder out, Object value) {
    if (value == null) {
      out.append("null");
    } else if (value instanceof Boolean || isWhole(value)) {
      out.append(value);
    } else if (value instanceof Double number && Double.isFinite(number)) {
      out.append(number.doubleValue());
    } else if (value instanceof Duration duration) {
      string(out, duration.toNanosPart() == 0 ? duration.toSeconds() + "s" : millis(duration));
    } else if (value instanceof Iterable<?> list && !(value instanceof Path)) {
      list(out, list);
    } else {
      string(out, LogText.of(value));
    }
  }

  private static boolean isWhole(Object value) {
    return value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte;
  }

  private static String millis(Duration duration) {
    long micros = duration.toNanos() / 1_000;
    return micros % 1_000 == 0 ? micros / 1_000 + "ms" : micros / 1_000.0 + "ms";
  }

  private static void list(StringBuilder out, Iterable<?> list) {
    out.append('[');
    String separator = "";
    for (Object each : list) {
      out.append(separator);
      value(out, each);
      separator = ",";
    }
    out.append(']');
  }

  /** Returns a text as a JSON string. */
  public static String quoted(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2);
    string(out, text);
    return out.toString();
  }

  /**
   * Appends a quoted string; characters that could break a line or control a terminal are escaped.
   */
  public static void string(StringBuilder out, String text) {
    string(out, text, false);
  }

  /** Returns a text as a JSON string in which only {@link #isVisible} characters are unescaped. */
  public static String quotedVisibly(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2);
    string(out, text, true);
    return out.toString();
  }

  private static void string(StringBuilder out, String text, boolean visibly) {
    out.append('"');
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      i += Character.charCount(c);
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          boolean loneSurrogate = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
          if (c < 0x20 || c == 0x7f || loneSurrogate || (visibly && !isVisible(c))) {
            for (char unit : Character.toChars(c)) {
              out.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
          } else {
            out.appendCodePoint(c);
          }
        }
      }
    }
    out.append('"');
  }

  /**
   * Whether a character is visible, unlike control and format characters, which affect other
   * characters or a terminal.
   */
  public static boolean isVisible(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
      case Character.FORMAT -> codePoint == ZERO_WIDTH_JOINER || codePoint == ZERO_WIDTH_NON_JOINER;
      default -> true;
    };
  }
}
