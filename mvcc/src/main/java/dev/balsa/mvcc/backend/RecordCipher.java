package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.nio.ByteBuffer;
import java.util.List;

/** Encrypts and authenticates the records of a store. Thread-safe. */
public interface RecordCipher {

  /** Length of a ciphertext minus that of its plain text. */
  int OVERHEAD_BYTES = 36;

  /**
   * Encrypts with the current key. The place and the associated bytes are authenticated, but not
   * part of the result. To authenticate a number as the place takes less time than as bytes.
   */
  default byte[] encrypt(long place, byte[] associated, byte[] plain) {
    byte[] encrypted = new byte[plain.length + OVERHEAD_BYTES];
    encrypt(place, associated, plain, 0, plain.length, encrypted, 0);
    return encrypted;
  }

  /**
   * As above, for a part of an array.
   *
   * @param target another array, which receives {@code length + OVERHEAD_BYTES} from {@code at} on
   */
  void encrypt(
      long place, byte[] associated, byte[] source, int from, int length, byte[] target, int at);

  /**
   * Decrypts with the key that the ciphertext names.
   *
   * @throws MvccException CORRUPT if the ciphertext, the place or {@code associated} was changed,
   *     or its key is unknown
   */
  byte[] decrypt(long place, byte[] associated, byte[] encrypted);

  /** The id of a ciphertext's key, its first four bytes; the first one is 0. */
  static int keyOf(byte[] encrypted) {
    return ByteBuffer.wrap(encrypted).getInt();
  }

  /**
   * Whether a ciphertext was written by a release that keeps no digest of the store's records. Like
   * the rest of it, that is authenticated by {@link #decrypt}.
   */
  default boolean isFromOlderRelease(byte[] encrypted) {
    return false;
  }

  /** The ids of all usable keys, the current one first. */
  List<Integer> keys();

  /** 32 bytes that replace a name in stored keys: its HMAC-SHA-256 under one key. */
  byte[] pseudonym(int key, byte[] name);

  /** Whether the store may still contain records in plain text from before it was encrypted. */
  boolean acceptsPlainText();

  /**
   * Drops all keys but the current one durably, and no longer accepts plain text from the next
   * start on. Called when every record is encrypted with the current key.
   */
  void forgetOldKeys();

  /** Whether new records are encrypted; false while encryption is being disabled. */
  boolean encrypts();
}
