package dev.balsa.server.storage.encryption;

/** The operator's key, which encrypts data keys and nothing else. */
interface KeyWrapper {

  /** Identifies the key without revealing it: {@code file:} or {@code command:}, and a hash. */
  String id();

  /**
   * Encrypts a data key.
   *
   * @throws KeyException if that fails
   */
  byte[] wrap(byte[] dataKey) throws KeyException;

  /**
   * Decrypts a data key.
   *
   * @throws KeyException if it was wrapped with another key, or that fails
   */
  byte[] unwrap(byte[] wrapped) throws KeyException;
}
