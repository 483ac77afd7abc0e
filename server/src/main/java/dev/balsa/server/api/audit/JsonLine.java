package dev.balsa.server.api.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.server.platform.logging.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Collects the fields of audit log lines as UTF-8, in a buffer that is reused. Not thread-safe.
 *
 * <p>Field names are passed as {@link Name}, which encodes them once.
 */
public final class JsonLine {

  private static final int USUAL_BYTES = 1 << 10;
  private static final int MAX_KEPT_BYTES = 64 << 10;
  private static final int LEASE_DIGITS = 16;

  /** Longer texts are cut, because escaping one takes thirty times its length in memory. */
  private static final int MAX_TEXT_BYTES = 16 << 10;

  /** The name of a field as it is written: {@code ,"key":}. */
  public record Name(byte[] text, byte[] escaped, byte[] size) {

    public static Name of(String name) {
      return new Name(
          ascii(",\"" + name + "\":"),
          ascii(",\"" + name + "_escaped\":"),
          ascii(",\"" + name + "_bytes\":"));
    }
  }

  private static final Name REVISION = Name.of("revision");
  private static final Name AT_REVISION = Name.of("at_revision");

  private byte[] bytes = new byte[USUAL_BYTES];
  private int length;
  private boolean keyChange;
  private boolean omitsTexts;

  /** A line that will not be read, without keys and names: escapes make them six times as long. */
  public static JsonLine withoutTexts() {
    JsonLine line = new JsonLine();
    line.omitsTexts = true;
    return line;
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Sets whether the response that is described next belongs to a change of keys. */
  void keyChange(boolean change) {
    keyChange = change;
  }

  /** Starts a new object. */
  public void clear() {
    length = 0;
    if (bytes.length > MAX_KEPT_BYTES) {
      bytes = new byte[USUAL_BYTES];
    }
  }

  public int length() {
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
    System.arraycopy(part, 0, bytes, length, part.length);
    length += part.length;
  }

  void raw(char one) {
    room(1);
    bytes[length++] = (byte) one;
  }

  /** Adds an integer. */
  public void number(Name name, long value) {
    raw(name.text());
    raw(ascii(Long.toString(value)));
  }

  /**
   * Adds a revision: the one that the request created, or the one at which it was read. They have
   * different names, so that the request that created a revision is easy to find.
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
    raw(ascii(Boolean.toString(value)));
  }

  /** Adds a lease ID as the tools print it. */
  public void lease(Name name, long id) {
    hex(name, id, LEASE_DIGITS);
  }

  /** Adds an ID as the tools print it, with at least {@code minDigits} hexadecimal digits. */
  void hex(Name name, long value, int minDigits) {
    raw(name.text());
    String digits = Long.toHexString(value);
    raw(ascii('"' + "0".repeat(Math.max(0, minDigits - digits.length())) + digits + '"'));
  }

  /** Adds milliseconds with three decimals. */
  void millis(Name name, long nanos) {
    raw(name.text());
    long micros = Math.max(0, nanos) / 1_000;
    raw(ascii(Long.toString(micros / 1_000)));
    raw('.');
    decimals((int) (micros % 1_000), 3);
  }

  /** Adds a number with leading zeros. */
  void decimals(int value, int count) {
    room(count);
    int rest = value;
    for (int i = length + count - 1; i >= length; i--, rest /= 10) {
      bytes[i] = (byte) ('0' + rest % 10);
    }
    length += count;
  }

  /** Adds a string. */
  void text(Name name, String value) {
    byte[] encoded = value.getBytes(StandardCharsets.UTF_8);
    text(name, encoded, 0, encoded.length);
  }

  /** Adds bytes that are usually text, such as a key. */
  void text(Name name, byte[] in, int offset, int count) {
    if (omitsTexts) {
      return;
    }
    int shown = shownBytes(in, offset, count);
    int before = length;
    raw(name.text());
    if (!quoted(in, offset, shown)) {
      length = before;
      escaped(name, in, offset, offset + shown);
    }
    if (shown < count) {
      raw(name.size());
      raw(ascii(Integer.toString(count)));
    }
  }

  /** How much of a text is logged. A cut does not split a character. */
  private static int shownBytes(byte[] in, int offset, int count) {
    int shown = Math.min(count, MAX_TEXT_BYTES);
    for (int back = 0; back < 3 && shown < count && (in[offset + shown] & 0xc0) == 0x80; back++) {
      shown--;
    }
    return shown;
  }

  /** Adds a string and a comma to a list; nothing if it is not valid UTF-8. */
  void element(byte[] in, int offset, int count) {
    int before = length;
    if (quoted(in, offset, shownBytes(in, offset, count))) {
      raw(',');
    } else {
      length = before;
    }
  }

  /** Adds a quoted string; false if it is not valid UTF-8, and the caller has to remove it. */
  private boolean quoted(byte[] in, int offset, int count) {
    if (isPlain(in, offset, count)) {
      room(count + 2);
      bytes[length++] = '"';
      System.arraycopy(in, offset, bytes, length, count);
      length += count;
      bytes[length++] = '"';
      return true;
    }
    ByteString text = UnsafeByteOperations.unsafeWrap(in, offset, count);
    if (!text.isValidUtf8()) {
      return false;
    }
    quoted(text.toStringUtf8());
    return true;
  }

  private void quoted(String text) {
    raw(Utf8.bytes(JsonText.quotedVisibly(text)));
  }

  /** Whether the bytes are printable ASCII that needs no escapes, as most keys are. */
  private static boolean isPlain(byte[] in, int offset, int count) {
    for (int i = offset; i < offset + count; i++) {
      if (in[i] < ' ' || in[i] == '"' || in[i] == '\\' || in[i] == 0x7f) {
        return false;
      }
    }
    return true;
  }

  /**
   * Adds bytes that are not valid UTF-8, under the field's second name; see the package's
   * description.
   */
  private void escaped(Name name, byte[] in, int offset, int end) {
    StringBuilder text = new StringBuilder();
    int at = offset;
    while (at < end) {
      int size = Utf8.sizeAt(in, at, end);
      int codePoint = size == 0 ? 0 : Utf8.codePoint(in, at, size);
      if (JsonText.isVisible(codePoint)) {
        text.append(codePoint == '\\' ? "\\" : "").appendCodePoint(codePoint);
        at += size;
      } else {
        HexFormat.of().toHexDigits(text.append("\\x"), in[at++]);
      }
    }
    raw(name.escaped());
    quoted(text.toString());
  }

  private void room(int more) {
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
    }
  }
}
