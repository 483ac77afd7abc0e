package dev.balsa.server.api.audit;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes a JSON object into a buffer that is reused. Not thread-safe.
 *
 * <p>Field names are passed as {@link Name}, which encodes them once.
 */
public final class JsonLine {

  /** The numbers 0 to 99 with two digits each. */
  private static final byte[] PAIRS = pairs();

  /** The powers of ten. */
  private static final long[] POWERS = powers();

  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final int USUAL_BYTES = 1 << 10;
  private static final int MAX_KEPT_BYTES = 64 << 10;
  private static final int MAX_DIGITS = 19;
  private static final int LEASE_DIGITS = 16;
  private static final int MAX_ESCAPE_BYTES = 8;

  /** The name of a field as it is written: {@code ,"key":}. */
  public record Name(byte[] text, byte[] escaped) {

    public static Name of(String name) {
      return new Name(ascii(",\"" + name + "\":"), ascii(",\"" + name + "_escaped\":"));
    }
  }

  private static final Name REVISION = Name.of("revision");
  private static final Name AT_REVISION = Name.of("at_revision");

  private byte[] bytes = new byte[USUAL_BYTES];
  private int length;
  private boolean keyChange;

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static long[] powers() {
    long[] powers = new long[MAX_DIGITS];
    powers[0] = 1;
    for (int i = 1; i < powers.length; i++) {
      powers[i] = powers[i - 1] * 10;
    }
    return powers;
  }

  /** Sets whether the response that is described next belongs to a change of keys. */
  void keyChange(boolean change) {
    keyChange = change;
  }

  /** Starts a new object. */
  void clear() {
    length = 0;
    if (bytes.length > MAX_KEPT_BYTES) {
      bytes = new byte[USUAL_BYTES];
    }
  }

  int length() {
    return length;
  }

  /** The buffer; valid until the next change. */
  byte[] array() {
    return bytes;
  }

  byte[] toArray() {
    return toArray(0);
  }

  /** Copies everything after a position. */
  byte[] toArray(int from) {
    return Arrays.copyOfRange(bytes, from, length);
  }

  /** Removes everything after a position. */
  void truncate(int to) {
    length = to;
  }

  /** Adds raw bytes. */
  void raw(byte[] part) {
    room(part.length);
    PlainText.copy(part, 0, part.length, bytes, length);
    length += part.length;
  }

  void raw(char one) {
    room(1);
    bytes[length++] = (byte) one;
  }

  /** Adds a copy of a part of the line. */
  void repeat(int from, int count) {
    room(count);
    PlainText.copy(bytes, from, count, bytes, length);
    length += count;
  }

  /** Overwrites the digits that start at a position. */
  void replaceDecimals(int at, int value, int count) {
    digits(value, at + count, count);
  }

  /** Adds an integer. */
  public void number(Name name, long value) {
    raw(name.text());
    digits(value);
  }

  /**
   * Adds a revision: the one that the request created, or the one at which it was answered. They
   * have different names, so that the request that created a revision is easy to find.
   */
  public void revision(long value, boolean made) {
    number(made ? REVISION : AT_REVISION, value);
  }

  /** Adds the revision of a response that does not show whether the request created it. */
  public void revision(long value) {
    revision(value, keyChange);
  }

  /** Adds a boolean. */
  public void flag(Name name, boolean value) {
    raw(name.text());
    raw(value ? TRUE : FALSE);
  }

  private static final byte[] TRUE = ascii("true");
  private static final byte[] FALSE = ascii("false");

  /** Adds a lease ID as the tools print it. */
  public void lease(Name name, long id) {
    hex(name, id, LEASE_DIGITS);
  }

  /** Adds an ID as the tools print it, with at least {@code minDigits} hexadecimal digits. */
  void hex(Name name, long value, int minDigits) {
    raw(name.text());
    int count = Math.max(minDigits, (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 3) / 4);
    room(count + 2);
    bytes[length++] = '"';
    for (int i = count - 1; i >= 0; i--) {
      bytes[length++] = HEX[(int) (value >>> (4 * i)) & 15];
    }
    bytes[length++] = '"';
  }

  /** Adds milliseconds with three decimals. */
  void millis(Name name, long nanos) {
    raw(name.text());
    long micros = Math.max(0, nanos) / 1_000;
    digits(micros / 1_000);
    raw('.');
    decimals((int) (micros % 1_000), 3);
  }

  /** Adds a number with leading zeros. */
  void decimals(int value, int count) {
    room(count);
    length += count;
    digits(value, length, count);
  }

  /** Writes the last digits of a number, so that they end at a position. */
  private void digits(int value, int end, int count) {
    int rest = value;
    int at = end;
    for (int left = count; left > 1; left -= 2) {
      int next = rest / 100;
      pair(rest - next * 100, at -= 2);
      rest = next;
    }
    if ((count & 1) != 0) {
      bytes[at - 1] = (byte) ('0' + rest % 10);
    }
  }

  private void pair(int value, int at) {
    bytes[at] = PAIRS[2 * value];
    bytes[at + 1] = PAIRS[2 * value + 1];
  }

  private static byte[] pairs() {
    byte[] pairs = new byte[200];
    for (int i = 0; i < pairs.length; i += 2) {
      pairs[i] = (byte) ('0' + i / 20);
      pairs[i + 1] = (byte) ('0' + i / 2 % 10);
    }
    return pairs;
  }

  private void digits(long value) {
    if (value < 0) { // rare, and the smallest long has no positive counterpart
      raw(ascii(Long.toString(value)));
      return;
    }
    int bits = Long.SIZE - Long.numberOfLeadingZeros(value | 1);
    int count =
        (bits * 1233) >> 12; // the digits of the smallest number with so many bits, less one
    if ((value | 1) >= POWERS[count]) {
      count++;
    }
    room(count);
    length += count;
    int end = length;
    long rest = value;
    for (; rest > Integer.MAX_VALUE; rest /= 100) {
      pair((int) (rest % 100), end -= 2);
      count -= 2;
    }
    digits((int) rest, end, count);
  }

  /** Adds a string. */
  void text(Name name, String value) {
    byte[] encoded = value.getBytes(StandardCharsets.UTF_8);
    text(name, encoded, 0, encoded.length);
  }

  /** Adds bytes that are usually text, such as a key. */
  void text(Name name, byte[] in, int offset, int count) {
    int before = length;
    raw(name.text());
    if (!quoted(in, offset, count)) {
      length = before;
      escaped(name, in, offset, offset + count);
    }
  }

  /** Adds a string and a comma to a list; nothing if it is not valid UTF-8. */
  void element(byte[] in, int offset, int count) {
    int before = length;
    if (quoted(in, offset, count)) {
      raw(',');
    } else {
      length = before;
    }
  }

  /** Adds a quoted string; false if it is not valid UTF-8, and the caller has to remove it. */
  private boolean quoted(byte[] in, int offset, int count) {
    room(count + 2);
    bytes[length++] = '"';
    int end = offset + count;
    int special = PlainText.copyPlain(in, offset, end, bytes, length);
    length += special - offset;
    if (special < end) {
      return special(in, special, end);
    }
    bytes[length++] = '"';
    return true;
  }

  /**
   * Adds the rest of a string, from its first special character; false if it is not valid UTF-8.
   */
  private boolean special(byte[] in, int offset, int end) {
    int at = offset;
    while (at < end) {
      int size = Utf8.sizeAt(in, at, end);
      if (size == 0) {
        return false;
      }
      room(MAX_ESCAPE_BYTES);
      if (size == 1) {
        one(in[at]);
      } else if (Utf8.isVisible(in, at, size)) {
        copy(in, at, size);
      } else {
        unicode(Utf8.codePoint(in, at, size));
      }
      at += size;
    }
    raw('"');
    return true;
  }

  private void one(byte octet) {
    if (octet == '"' || octet == '\\') {
      bytes[length++] = '\\';
      bytes[length++] = octet;
    } else if (octet < ' ' || octet == 0x7f) {
      unicode(octet);
    } else {
      bytes[length++] = octet;
    }
  }

  private void copy(byte[] in, int at, int size) {
    for (int i = 0; i < size; i++) {
      bytes[length++] = in[at + i];
    }
  }

  private void unicode(int codePoint) {
    for (char unit : Character.toChars(codePoint)) {
      room(MAX_ESCAPE_BYTES);
      bytes[length++] = '\\';
      bytes[length++] = 'u';
      for (int shift = 12; shift >= 0; shift -= 4) {
        bytes[length++] = HEX[(unit >> shift) & 15];
      }
    }
  }

  /**
   * Adds bytes that are not valid UTF-8, under the field's second name; see the package's
   * description.
   */
  private void escaped(Name name, byte[] in, int offset, int end) {
    raw(name.escaped());
    raw('"');
    int at = offset;
    while (at < end) {
      room(MAX_ESCAPE_BYTES);
      int size = Utf8.sizeAt(in, at, end);
      if (size > 1 && Utf8.isVisible(in, at, size)) {
        copy(in, at, size);
        at += size;
        continue;
      }
      byte octet = in[at++];
      if (octet == '\\') {
        raw(BACKSLASH);
      } else if (octet >= ' ' && octet != 0x7f) {
        one(octet);
      } else {
        raw(BYTE);
        bytes[length++] = HEX[(octet >> 4) & 15];
        bytes[length++] = HEX[octet & 15];
      }
    }
    raw('"');
  }

  private static final byte[] BACKSLASH = ascii("\\\\\\\\");
  private static final byte[] BYTE = ascii("\\\\x");

  private void room(int more) {
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
    }
  }
}
