package dev.balsa.server.storage.encryption;

import java.io.IOException;

/** A key is missing, wrong or unreadable; the message is one line and says what to do. */
public final class KeyException extends IOException {

  private static final long serialVersionUID = 1L;

  KeyException(String message) {
    super(message);
  }

  KeyException(String message, Throwable cause) {
    super(message, cause);
  }
}
