package dev.balsa.client.json;

import com.google.gson.stream.JsonWriter;
import dev.balsa.api.WellFormedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;

/** Collects JSON text. Unlike {@link java.io.StringWriter}, it takes no lock for each token. */
final class JsonText extends Writer {

  private final StringBuilder text = new StringBuilder();

  static String quoted(String value) {
    if (isPlain(value)) {
      return '"' + value + '"';
    }
    JsonText quoted = new JsonText();
    try {
      new JsonWriter(quoted).value(value);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return quoted.toString();
  }

  private static boolean isPlain(String value) {
    for (int i = 0; i < value.length(); i++) {
      char each = value.charAt(i);
      if (each < ' ' || each > '~' || each == '"' || each == '\\') {
        return false;
      }
    }
    return true;
  }

  @Override
  public void write(int character) {
    text.append((char) character);
  }

  @Override
  public void write(String part, int offset, int length) {
    text.append(part, offset, offset + length);
  }

  @Override
  public void write(char[] part, int offset, int length) {
    text.append(part, offset, length);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  /** Escapes each half of a surrogate pair that stands alone, because UTF-8 cannot hold it. */
  @Override
  public String toString() {
    String whole = text.toString();
    if (WellFormedText.is(whole)) {
      return whole;
    }
    StringBuilder escaped = new StringBuilder();
    for (int each : whole.codePoints().toArray()) {
      boolean half = Character.getType(each) == Character.SURROGATE;
      escaped.append(half ? "\\u" + Integer.toHexString(each) : Character.toString(each));
    }
    return escaped.toString();
  }
}
