package dev.balsa.tools.output;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Escapes characters that a terminal would execute instead of showing them. */
public final class ControlCharacters {

  private ControlCharacters() {}

  /** Whether a character is a control character, or changes the direction of the text after it. */
  public static boolean isControl(int codePoint) {
    return Character.isISOControl(codePoint)
        || (codePoint >= 0x202a && codePoint <= 0x202e)
        || (codePoint >= 0x2066 && codePoint <= 0x2069);
  }

  /** Writes control characters as their bytes, such as {@code \x1b}; the result is one line. */
  public static String escape(String text) {
    return escape(text, "");
  }

  /** Like {@link #escape(String)}, but keeps line breaks and tabs. */
  public static String escapeLines(String text) {
    return escape(text.replace(System.lineSeparator(), "\n"), "\n\t");
  }

  private static String escape(String text, String kept) {
    StringBuilder out = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (!isControl(each) || kept.indexOf(each) >= 0) {
        out.append(each);
        continue;
      }
      for (byte octet : String.valueOf(each).getBytes(StandardCharsets.UTF_8)) {
        out.append(String.format(Locale.ROOT, "\\x%02x", octet));
      }
    }
    return out.toString();
  }
}
