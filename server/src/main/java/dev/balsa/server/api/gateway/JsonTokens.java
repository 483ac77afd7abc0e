package dev.balsa.server.api.gateway;

import dev.balsa.server.platform.logging.JsonText;
import java.nio.charset.StandardCharsets;

/**
 * The tokens of a valid JSON value: braces, brackets, names and values, each with a {@linkplain
 * #kind kind}. Commas and colons are skipped.
 */
final class JsonTokens {

  /** The prefix of errors from Go's protobuf library. */
  private static final String PROTO = "proto: ";

  private static final int ESCAPED_UNIT = 6;

  private final byte[] text;
  private int begin;
  private int end;

  JsonTokens(byte[] text) {
    this.text = text;
  }

  /** Moves to the next token and returns its kind. */
  char next() {
    begin = end;
    while (JsonValues.isSpace(text[begin]) || text[begin] == ',' || text[begin] == ':') {
      begin++;
    }
    end = begin + 1;
    if (text[begin] == '"') {
      while (text[end] != '"') {
        end += text[end] == '\\' ? 2 : 1;
      }
      end++;
      requireWholeCharacters();
    } else if ("{}[]".indexOf(text[begin]) < 0) {
      while (end < text.length && isWordCharacter(text[end])) {
        end++;
      }
    }
    return kind();
  }

  private static boolean isWordCharacter(byte c) {
    return !JsonValues.isSpace(c) && ",]}".indexOf(c) < 0;
  }

  /** The first character of the token; {@code 0} for all numbers. */
  char kind() {
    char first = (char) text[begin];
    return first == '-' || Character.isDigit(first) ? '0' : first;
  }

  /** Makes {@link #next} return the current token again. */
  void again() {
    end = begin;
  }

  /** The position of the token. */
  int begin() {
    return begin;
  }

  /** The token as it is written in the text. */
  String raw() {
    return new String(text, begin, end - begin, StandardCharsets.UTF_8);
  }

  /** The unescaped content of a string token. */
  String string() {
    String content = new String(text, begin + 1, end - begin - 2, StandardCharsets.UTF_8);
    if (content.indexOf('\\') < 0) {
      return content;
    }
    StringBuilder plain = new StringBuilder(content.length());
    for (int i = 0; i < content.length(); i++) {
      char c = content.charAt(i);
      if (c != '\\') {
        plain.append(c);
        continue;
      }
      char escaped = content.charAt(++i);
      switch (escaped) {
        case 'b' -> plain.append('\b');
        case 'f' -> plain.append('\f');
        case 'n' -> plain.append('\n');
        case 'r' -> plain.append('\r');
        case 't' -> plain.append('\t');
        case 'u' -> {
          plain.append((char) Integer.parseInt(content, i + 1, i + 5, 16));
          i += 4;
        }
        default -> plain.append(escaped);
      }
    }
    return plain.toString();
  }

  /** Refuses unpaired surrogates, such as {@code \ud83d} alone. */
  private void requireWholeCharacters() {
    for (int i = begin + 1; i < end - 1; i++) {
      if (text[i] != '\\') {
        continue;
      }
      if (text[++i] == 'u') {
        char unit = unit(i - 1);
        i += ESCAPED_UNIT - 2;
        if (Character.isSurrogate(unit)) {
          requireSecondHalf(unit, i + 1);
          i += ESCAPED_UNIT;
        }
      }
    }
  }

  private void requireSecondHalf(char first, int second) {
    if (text.length - second < ESCAPED_UNIT) {
      throw error("unexpected EOF");
    }
    boolean escaped = text[second] == '\\' && text[second + 1] == 'u';
    if (!escaped || !Character.isSurrogatePair(first, unit(second))) {
      String found = new String(text, second, ESCAPED_UNIT, StandardCharsets.UTF_8);
      throw error(
          "syntax error "
              + position(begin)
              + ": invalid escape code "
              + JsonText.quoted(found)
              + " in string");
    }
  }

  private char unit(int backslash) {
    String digits = new String(text, backslash + 2, 4, StandardCharsets.US_ASCII);
    return (char) Integer.parseInt(digits, 16);
  }

  /** Skips the next value. */
  void skipValue() {
    int depth = 0;
    do {
      char kind = next();
      depth += kind == '{' || kind == '[' ? 1 : kind == '}' || kind == ']' ? -1 : 0;
    } while (depth > 0);
  }

  /** The error for an unexpected token. */
  IllegalArgumentException unexpected() {
    return error("syntax error " + position(begin) + ": unexpected token " + raw());
  }

  /** The error for an invalid value at the current token. */
  IllegalArgumentException errorHere(String what) {
    return errorAt(begin, what);
  }

  /** The error for an invalid value at another position. */
  IllegalArgumentException errorAt(int offset, String what) {
    return error(position(offset) + ": " + what);
  }

  static IllegalArgumentException error(String what) {
    return new IllegalArgumentException(PROTO + what);
  }

  private String position(int offset) {
    String before = new String(text, 0, offset, StandardCharsets.UTF_8);
    String line = before.substring(before.lastIndexOf('\n') + 1);
    long lines = before.chars().filter(c -> c == '\n').count() + 1;
    return "(line " + lines + ":" + (line.codePointCount(0, line.length()) + 1) + ")";
  }
}
