package dev.balsa.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;

/**
 * Shortens keys for an application's log, because the last part of a key may be a token or a
 * person's address. The system property {@value #WHOLE} turns that off. For Balsa's own modules.
 */
public final class LoggedKeys {

  /** The system property with which logs show whole keys. */
  public static final String WHOLE = "balsa.log.wholeKeys";

  private static final ByteString OMISSION = ByteString.copyFromUtf8("...");

  /** Follows the name of a counter, which is the key that the application has chosen. */
  private static final String COUNTER_CELLS = "#/";

  private LoggedKeys() {}

  /** Returns a key up to its last slash or colon, with three dots in place of the rest. */
  public static ByteString shorten(ByteString key) {
    int cells = key.toString(ISO_8859_1).indexOf(COUNTER_CELLS);
    int end = cells < 0 ? key.size() : cells;
    while (end > 0 && key.byteAt(end - 1) != '/' && key.byteAt(end - 1) != ':') {
      end--;
    }
    return end == key.size() || Boolean.getBoolean(WHOLE)
        ? key
        : key.substring(0, end).concat(OMISSION);
  }
}
