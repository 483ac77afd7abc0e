package dev.balsa.server.platform.logging;

/** Makes text safe for a terminal: it can neither move the cursor nor set colours. */
final class TerminalText {

  private static final int MAX_VALUE_CHARS = 120;

  private TerminalText() {}

  /** Appends a text; non-printable characters are written as their code. */
  static void append(StringBuilder out, String text) {
    text.codePoints()
        .forEach(
            point -> {
              switch (Character.getType(point)) {
                case Character.CONTROL, Character.FORMAT, Character.SURROGATE ->
                    out.append(String.format("\\u%04x", point));
                default -> out.appendCodePoint(point);
              }
            });
  }

  /** Appends a field value, shortened if it is long; the JSON log contains all of it. */
  static void appendValue(StringBuilder out, Object value) {
    String text = LogText.of(value);
    if (text.length() > MAX_VALUE_CHARS) {
      text = text.substring(0, MAX_VALUE_CHARS) + "...";
    }
    append(out, text);
  }
}
