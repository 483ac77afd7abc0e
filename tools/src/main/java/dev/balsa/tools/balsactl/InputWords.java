package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.server.config.RawArguments;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits the lines of {@code txn} and {@code watch --interactive}, which are octets, into words.
 */
final class InputWords {

  private static final String SPACE = " \t\n\f\r";
  private static final String ESCAPES = "abfnrtv\\\"'";
  private static final String ESCAPED = "\007\b\f\n\r\t\013\\\"'";
  private static final int OCTAL = 8;
  private static final int HEX = 16;
  private static final int MAX_OCTET = 0xff;

  private InputWords() {}

  /**
   * As in etcdctl, double quotes around a word hold Go's escapes, and single quotes hold none.
   * Unlike there, only a space ends a word, so that {@code "{"a":"b"}"} and {@code 'a','b'} stay
   * whole.
   */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    for (int at = 0; at < line.length(); at++) {
      char first = line.charAt(at);
      int close = first == '\'' ? line.indexOf('\'', at + 1) : -1;
      if (close >= 0 && (close + 1 == line.length() || isSpace(line.charAt(close + 1)))) {
        words.add(argument(bytes(line.substring(at + 1, close))));
        at = close;
      } else if (first == '"' && closingQuote(line, at) < 0) {
        throw new UserError(
            UserError.BAD_INPUT, "invalid syntax: a quote is not closed: " + shown(line));
      } else if (!isSpace(first)) {
        String word = line.substring(at, endOfWord(line, at));
        boolean quoted = first == '"' && word.endsWith("\"");
        ByteString text = quoted ? unescaped(word.substring(1, word.length() - 1)) : bytes(word);
        words.add(argument(text));
        at += word.length();
      }
    }
    return words;
  }

  /** Double quotes protect spaces inside a word, too, so that {"a":"b c"} is not cut. */
  private static int endOfWord(String line, int begin) {
    int at = begin;
    for (; at < line.length() && !isSpace(line.charAt(at)); at++) {
      if (line.charAt(at) == '"') {
        at = Math.max(at, closingQuote(line, at));
      }
    }
    return at;
  }

  /** The position of the double quote that closes the one at {@code open}; -1 if there is none. */
  static int closingQuote(String line, int open) {
    for (int at = open + 1; at < line.length(); at += line.charAt(at) == '\\' ? 2 : 1) {
      if (line.charAt(at) == '"') {
        return at;
      }
    }
    return -1;
  }

  /** Resolves Go's escapes in the text between double quotes. */
  static ByteString unescaped(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int at = 0;
    while (at < text.length()) {
      if (text.charAt(at) == '\\') {
        at = resolve(text, at + 1, bytes);
      } else {
        bytes.write(text.charAt(at++));
      }
    }
    return ByteString.copyFrom(bytes.toByteArray());
  }

  /** Writes the escape whose letter is at a position; returns the position after it. */
  private static int resolve(String text, int at, ByteArrayOutputStream bytes) {
    char letter = at < text.length() ? text.charAt(at) : ' ';
    if (ESCAPES.indexOf(letter) >= 0) {
      bytes.write(ESCAPED.charAt(ESCAPES.indexOf(letter)));
      return at + 1;
    }
    boolean isCharacter = letter == 'u' || letter == 'U';
    boolean isHex = isCharacter || letter == 'x';
    int end = at + (letter == 'U' ? 9 : letter == 'u' ? 5 : 3);
    long value = number(text, isHex ? at + 1 : at, end, isHex ? HEX : OCTAL);
    boolean isSurrogate = value >= Character.MIN_SURROGATE && value <= Character.MAX_SURROGATE;
    if (value < 0 || isSurrogate || value > (isCharacter ? Character.MAX_CODE_POINT : MAX_OCTET)) {
      throw new UserError(
          UserError.BAD_INPUT,
          "invalid syntax: unknown escape in a quoted string: \\"
              + shown(text.substring(at, Math.min(isHex ? end : at + 1, text.length()))));
    } else if (isCharacter) {
      bytes.writeBytes(Character.toString((int) value).getBytes(StandardCharsets.UTF_8));
    } else {
      bytes.write((int) value);
    }
    return end;
  }

  /** The value of some digits; -1 if one is missing or invalid. */
  private static long number(String text, int from, int to, int radix) {
    long value = 0;
    for (int at = from; at < to; at++) {
      int digit = at < text.length() ? Character.digit(text.charAt(at), radix) : -1;
      if (digit < 0) {
        return -1;
      }
      value = value * radix + digit;
    }
    return value;
  }

  /** Octets as text for a message. */
  static String shown(String octets) {
    return bytes(octets).toStringUtf8();
  }

  static ByteString bytes(String octets) {
    return ByteString.copyFrom(octets, StandardCharsets.ISO_8859_1);
  }

  private static String argument(ByteString bytes) {
    return RawArguments.text(ByteBuffer.wrap(bytes.toByteArray()));
  }

  private static boolean isSpace(char octet) {
    return SPACE.indexOf(octet) >= 0;
  }
}
