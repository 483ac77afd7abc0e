package dev.balsa.server.api.gateway;

import java.util.BitSet;

/**
 * Finds and checks the JSON values in a text, one after another. Errors have the text of Go's JSON
 * library, because programs that use etcd know it. Each value is read only up to its end; the text
 * after it is not checked.
 */
final class JsonValues {

  /** The maximum nesting of objects and arrays. */
  private static final int MAX_DEPTH = 10_000;

  /** What the syntax allows next. */
  private enum Next {
    VALUE,
    VALUE_OR_END,
    KEY,
    KEY_OR_END,
    REST
  }

  private final byte[] text;
  private int at;

  /** The enclosing objects (set bits) and arrays (clear bits). */
  private final BitSet objects = new BitSet();

  private int depth;

  JsonValues(byte[] text) {
    this.text = text;
  }

  /** The position of the next value; the length of the text if there is none. */
  int begin() {
    skipSpace();
    return at;
  }

  /**
   * Checks the next value.
   *
   * @return the position of its end
   * @throws IllegalArgumentException if it is not valid JSON
   */
  int end() {
    depth = 0;
    Next next = Next.VALUE;
    do {
      skipSpace();
      next = step(next, peek());
    } while (depth > 0);
    return at;
  }

  private Next step(Next next, byte c) {
    return switch (next) {
      case VALUE -> value(c);
      case VALUE_OR_END -> c == ']' ? close() : value(c);
      case KEY -> key(c);
      case KEY_OR_END -> c == '}' ? close() : key(c);
      case REST -> rest(c);
    };
  }

  private Next value(byte c) {
    if (c == '{' || c == '[') {
      return open(c == '{');
    }
    switch (c) {
      case '"' -> string();
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> word("null");
      default -> number();
    }
    return Next.REST;
  }

  private Next open(boolean object) {
    if (depth == MAX_DEPTH) {
      throw error("exceeded max depth");
    }
    objects.set(depth++, object);
    at++;
    return object ? Next.KEY_OR_END : Next.VALUE_OR_END;
  }

  private Next close() {
    depth--;
    at++;
    return Next.REST;
  }

  private Next key(byte c) {
    if (c != '"') {
      throw error("looking for beginning of object key string");
    }
    string();
    skipSpace();
    if (peek() != ':') {
      throw error("after object key");
    }
    at++;
    return Next.VALUE;
  }

  private Next rest(byte c) {
    boolean object = objects.get(depth - 1);
    if (c == ',') {
      at++;
      return object ? Next.KEY : Next.VALUE;
    } else if (c == (object ? '}' : ']')) {
      return close();
    }
    throw error(object ? "after object key:value pair" : "after array element");
  }

  private void string() {
    at++;
    for (byte c = peek(); c != '"'; c = peek()) {
      if (c >= 0 && c < ' ') {
        throw error("in string literal");
      }
      at++;
      if (c == '\\') {
        escape();
      }
    }
    at++;
  }

  private void escape() {
    if (peek() != 'u') {
      if ("bfnrt\\/\"".indexOf(peek()) < 0) {
        throw error("in string escape code");
      }
      at++;
      return;
    }
    at++;
    for (int i = 0; i < 4; i++, at++) {
      if (Character.digit(peek(), 16) < 0) {
        throw error("in \\u hexadecimal character escape");
      }
    }
  }

  private void word(String word) {
    at++;
    for (int i = 1; i < word.length(); i++, at++) {
      if (peek() != word.charAt(i)) {
        throw error("in literal " + word + " (expecting '" + word.charAt(i) + "')");
      }
    }
  }

  private void number() {
    if (text[at] != '-' && !isDigit(text[at])) {
      throw error("looking for beginning of value");
    }
    if (text[at] == '-') {
      at++;
      requireDigit("in numeric literal");
    }
    if (text[at++] != '0') {
      skipDigits();
    }
    if (is('.')) {
      at++;
      requireDigit("after decimal point in numeric literal");
      skipDigits();
    }
    if (is('e') || is('E')) {
      at++;
      if (is('+') || is('-')) {
        at++;
      }
      requireDigit("in exponent of numeric literal");
      skipDigits();
    }
  }

  private void requireDigit(String where) {
    if (!isDigit(peek())) {
      throw error(where);
    }
  }

  private void skipDigits() {
    while (at < text.length && isDigit(text[at])) {
      at++;
    }
  }

  private boolean is(char c) {
    return at < text.length && text[at] == c;
  }

  private static boolean isDigit(byte c) {
    return c >= '0' && c <= '9';
  }

  private void skipSpace() {
    while (at < text.length && isSpace(text[at])) {
      at++;
    }
  }

  static boolean isSpace(byte c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }

  private byte peek() {
    if (at == text.length) {
      throw new IllegalArgumentException("unexpected EOF");
    }
    return text[at];
  }

  private IllegalArgumentException error(String where) {
    return new IllegalArgumentException("invalid character " + quoted(text[at]) + " " + where);
  }

  /** Quotes a byte as Go does, which treats a non-ASCII byte as a character. */
  private static String quoted(byte c) {
    return switch (c) {
      case '\'' -> "'\\''";
      case '\\' -> "'\\\\'";
      case 7 -> "'\\a'";
      case '\b' -> "'\\b'";
      case '\f' -> "'\\f'";
      case '\n' -> "'\\n'";
      case '\r' -> "'\\r'";
      case '\t' -> "'\\t'";
      case 11 -> "'\\v'";
      default -> {
        int character = Byte.toUnsignedInt(c);
        yield character < ' ' || character == 0x7f
            ? String.format("'\\x%02x'", character)
            : (character > 0x7f && character <= 0xa0) || character == 0xad
                ? String.format("'\\u%04x'", character)
                : "'" + (char) character + "'";
      }
    };
  }
}
