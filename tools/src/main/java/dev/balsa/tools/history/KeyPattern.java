package dev.balsa.tools.history;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A pattern for keys. A star matches any bytes, slashes included; a backslash before it makes it an
 * ordinary character. A pattern with a star that ends in a slash matches all keys below it.
 */
public final class KeyPattern {

  /** The text between the stars, with one char per byte. */
  private final List<String> parts;

  private KeyPattern(List<String> parts) {
    this.parts = List.copyOf(parts);
  }

  /**
   * Parses a pattern.
   *
   * @param prefix whether it only has to match the beginning of a key
   */
  public static KeyPattern parse(ByteString pattern, boolean prefix) {
    String text = octets(pattern);
    List<String> parts = new ArrayList<>();
    for (String part : text.split("(?<!\\\\)\\*", -1)) {
      parts.add(part.replace("\\*", "*"));
    }
    if (prefix || (parts.size() > 1 && text.endsWith("/"))) {
      parts.add("");
    }
    return new KeyPattern(parts);
  }

  /** What all matching keys begin with. */
  public ByteString literalPrefix() {
    return ByteString.copyFrom(parts.get(0), StandardCharsets.ISO_8859_1);
  }

  /** Whether only one key matches. */
  public boolean isSingleKey() {
    return parts.size() == 1;
  }

  public boolean matches(ByteString key) {
    String text = octets(key);
    if (isSingleKey()) {
      return text.equals(parts.get(0));
    }
    if (!text.startsWith(parts.get(0))) {
      return false;
    }
    int at = parts.get(0).length();
    for (String part : parts.subList(1, parts.size() - 1)) {
      int found = text.indexOf(part, at);
      if (found < 0) {
        return false;
      }
      at = found + part.length();
    }
    String last = parts.get(parts.size() - 1);
    return text.length() - last.length() >= at && text.endsWith(last);
  }

  private static String octets(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }
}
