package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.LoggedKeys;
import dev.balsa.api.RedactedException;

/**
 * Applies {@link LoggedKeys} to what the client logs. Exceptions keep their whole keys, because
 * their caller may need them to repair a record.
 */
final class KeyRedaction {

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 10;

  private KeyRedaction() {}

  static String of(Bytes key) {
    return of(key.toByteString());
  }

  static String of(ByteString key) {
    return Bytes.from(LoggedKeys.shorten(key)).toString();
  }

  /** Returns the message of an exception, with the key that it is about shortened. */
  static String messageOf(BalsaException failure) {
    Bytes key = failure.key;
    String message = failure.getMessage();
    return key == null ? message : message.replace("the key " + key, "the key " + of(key));
  }

  /** Returns what a listener has thrown; without its messages if one of them names a key. */
  static Throwable ofThrown(Throwable thrown) {
    Throwable each = thrown;
    for (int i = 0; each != null && i < MAX_CAUSES; i++, each = each.getCause()) {
      if (each instanceof BalsaException known
          && known.key != null
          && !messageOf(known).equals(known.getMessage())) {
        return new RedactedException(thrown);
      }
    }
    return thrown;
  }
}
