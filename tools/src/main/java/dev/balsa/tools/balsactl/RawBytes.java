package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.tools.output.ControlCharacters;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/** Strings with one char per byte ("octets"), so that stored bytes can be printed unchanged. */
final class RawBytes {

  private static final HexFormat HEX = HexFormat.of().withPrefix("\\x");
  private static final int MAX_UTF8_LENGTH = 4;
  private static final int ASCII_LIMIT = 0x80;

  private RawBytes() {}

  /** Converts our own text to octets. */
  static String of(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** Converts stored bytes to octets. */
  static String of(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  /** Formats bytes as {@code \x61\x62}. */
  static String hex(ByteString bytes) {
    return HEX.formatHex(bytes.toByteArray());
  }

  /** Quotes bytes as Go does: printable characters stay, all others are escaped. */
  static String quoted(ByteString bytes) {
    StringBuilder text = new StringBuilder("\"");
    int at = 0;
    while (at < bytes.size()) {
      int octet = bytes.byteAt(at) & 0xff;
      int length = octet < ASCII_LIMIT ? 1 : printableLength(bytes, at);
      if (octet < ASCII_LIMIT) {
        text.append(ascii((char) octet));
      } else if (length > 0) {
        text.append(of(bytes.substring(at, at + length)));
      } else {
        text.append(hex(bytes.substring(at, at + 1)));
      }
      at += Math.max(1, length);
    }
    return text.append('"').toString();
  }

  /** Escapes control characters and invalid UTF-8 in octets; line breaks and tabs stay. */
  static String escaped(String octets) {
    ByteString bytes = ByteString.copyFrom(octets, StandardCharsets.ISO_8859_1);
    if (bytes.isValidUtf8()) {
      return of(ControlCharacters.escapeLines(bytes.toStringUtf8()));
    }
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < bytes.size(); at++) {
      char octet = octets.charAt(at);
      text.append(
          octet < ASCII_LIMIT
              ? ControlCharacters.escapeLines(String.valueOf(octet))
              : hex(bytes.substring(at, at + 1)));
    }
    return text.toString();
  }

  /** A key or a name for people: as it is if all of it is printable, else quoted. */
  static String name(ByteString bytes) {
    boolean isPrintable =
        bytes.isValidUtf8() && bytes.toStringUtf8().chars().noneMatch(ControlCharacters::isControl);
    return isPrintable ? of(bytes) : quoted(bytes);
  }

  static String name(String text) {
    return name(ByteString.copyFromUtf8(text));
  }

  /** Quotes our own text. */
  static String quoted(String text) {
    return quoted(ByteString.copyFromUtf8(text));
  }

  private static String ascii(char octet) {
    return switch (octet) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case 0x07 -> "\\a";
      case '\b' -> "\\b";
      case '\f' -> "\\f";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      case 0x0b -> "\\v";
      default ->
          octet < ' ' || octet == 0x7f
              ? HEX.formatHex(new byte[] {(byte) octet})
              : String.valueOf(octet);
    };
  }

  /** The number of bytes of the printable character at an offset; 0 if there is none. */
  private static int printableLength(ByteString bytes, int at) {
    for (int length = 2; length <= MAX_UTF8_LENGTH && at + length <= bytes.size(); length++) {
      ByteString part = bytes.substring(at, at + length);
      if (part.isValidUtf8()) {
        String text = part.toStringUtf8();
        int codePoint = text.codePointAt(0);
        boolean one = Character.charCount(codePoint) == text.length();
        return one && !ControlCharacters.isControl(codePoint) ? length : 0;
      }
    }
    return 0;
  }

  /** A client may choose a negative ID, which etcdctl reads back only with its sign. */
  static String leaseId(long id) {
    return id < 0
        ? String.format(Locale.ROOT, "-%015x", -id)
        : String.format(Locale.ROOT, "%016x", id);
  }
}
