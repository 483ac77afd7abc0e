package dev.balsa.client.json;

import java.util.HexFormat;

/** Collects JSON text, with the escapes that Gson uses. */
final class JsonText {

  /** What Gson reads. It also ends any cycle. */
  private static final int MAX_DEPTH = 255;

  private static final String SPECIAL = "\"\\\b\f\n\r\t/'\n";
  private static final String ESCAPES = "\"\\bfnrt/'\n";

  private final StringBuilder text = new StringBuilder(128);
  private int depth;

  static String label(String name) {
    return new JsonText().string(name).append(":").toString();
  }

  static String unescaped(String content) {
    if (content.indexOf('\\') < 0) {
      return content;
    }
    StringBuilder plain = new StringBuilder(content.length());
    for (int i = 0; i < content.length(); ) {
      char each = content.charAt(i++);
      if (each == '\\' && content.charAt(i++) == 'u') {
        each = (char) HexFormat.fromHexDigits(content, i, i + 4);
        i += 4;
      } else if (each == '\\') {
        int escape = ESCAPES.indexOf(content.charAt(i - 1));
        UnfitException.require(escape >= 0, "a string of JSON");
        each = SPECIAL.charAt(escape);
      }
      plain.append(each);
    }
    return plain.toString();
  }

  JsonText append(String json) {
    text.append(json);
    return this;
  }

  /** Also escapes half of a surrogate pair, because UTF-8 cannot hold it. */
  JsonText string(String value) {
    text.append('"');
    int copied = 0;
    for (int i = 0, each; i < value.length(); i += Character.charCount(each)) {
      each = value.codePointAt(i);
      boolean unsafe = each == 0x2028 || each == 0x2029 || (each >= 0xd800 && each <= 0xdfff);
      if (each < ' ' || each == '"' || each == '\\' || unsafe) {
        int special = SPECIAL.indexOf(each);
        text.append(value, copied, i).append('\\');
        text.append(special < 0 ? "u%04x".formatted(each) : ESCAPES.charAt(special));
        copied = i + 1;
      }
    }
    text.append(copied == 0 ? value : value.substring(copied)).append('"');
    return this;
  }

  /** Begins an object or array, each of whose children must be followed by a comma. */
  JsonText open(char bracket) {
    if (++depth > MAX_DEPTH) {
      throw new UnfitException("refers to itself, or is nested too deeply");
    }
    text.append(bracket);
    return this;
  }

  JsonText close(char bracket) {
    depth--;
    text.setLength(text.length() - (text.charAt(text.length() - 1) == ',' ? 1 : 0));
    text.append(bracket);
    return this;
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
