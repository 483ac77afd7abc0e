package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The stored form of encrypted records.
 *
 * <pre>
 *   a version            the ciphertext of its value
 *   any other record     under 00 | space, 1 B | name         in META: the ciphertext of its value
 *                        under 00 | space, 1 B | pseudonym    elsewhere: the ciphertext of  n, 4 B BE | n: name | value
 * </pre>
 *
 * <p>A ciphertext starts with a zero byte, as no version does: versions are protobuf messages, and
 * there is no field 0. That tells encrypted versions from those in plain text while records are
 * rewritten. No name in META starts with a zero byte either. Thread-safe.
 */
final class RecordCodec {

  private static final int PREFIX_BYTES = 2;

  /** A ciphertext ends with its authentication tag. */
  private static final int TAG_BYTES = 16;

  /** What follows the main revision in the key of its first put, and most have no other change. */
  private static final byte[] FIRST_PUT = {'_', 0, 0, 0, 0, 0, 0, 0, 0};

  private static final byte[] NOTHING = {};

  private final RecordCipher cipher;

  RecordCodec(RecordCipher cipher) {
    this.cipher = cipher;
  }

  /** Whether new records are encrypted; otherwise encryption is being disabled. */
  boolean encrypts() {
    return cipher.encrypts();
  }

  /** Whether all records are encrypted with the current key. */
  boolean isSettled() {
    return cipher.encrypts() && !cipher.acceptsPlainText() && cipher.keys().size() == 1;
  }

  /** Whether records may be in plain text. */
  boolean acceptsPlainText() {
    return cipher.acceptsPlainText();
  }

  void forgetOldKeys() {
    cipher.forgetOldKeys();
  }

  /** Whether a stored value is a ciphertext, if it may also be plain text. */
  static boolean isEncrypted(byte[] stored) {
    return stored.length >= RecordCipher.OVERHEAD_BYTES && stored[0] == 0;
  }

  /** Whether a stored value has the form in which new ones are stored. */
  boolean isCurrent(byte[] stored) {
    return cipher.encrypts()
        ? isEncrypted(stored) && RecordCipher.keyOf(stored) == currentKey()
        : !isEncrypted(stored);
  }

  private int currentKey() {
    return cipher.keys().get(0);
  }

  // ---- The history.

  /** Adds a version in its stored form to a batch. Its value is a part of {@code source}. */
  void putVersion(Batch target, byte[] key, byte[] source, int from, int length) {
    if (cipher.encrypts()) {
      int at = target.reserveValue(Space.KEY, key, length + RecordCipher.OVERHEAD_BYTES);
      cipher.encrypt(place(key), associated(key), source, from, length, target.bytes(), at);
    } else {
      int at = target.reserveValue(Space.KEY, key, length);
      System.arraycopy(source, from, target.bytes(), at, length);
    }
  }

  byte[] decryptVersion(byte[] key, byte[] stored) {
    if (isEncrypted(stored)) {
      return cipher.decrypt(place(key), associated(key), stored);
    }
    if (!cipher.acceptsPlainText()) {
      throw new MvccException(
          Kind.CORRUPT,
          "history record "
              + HexFormat.of().formatHex(key)
              + " is not encrypted, but the store is fully encrypted");
    }
    return stored;
  }

  private static boolean isFirstPut(byte[] key) {
    return key.length == Long.BYTES + FIRST_PUT.length
        && Arrays.equals(key, Long.BYTES, key.length, FIRST_PUT, 0, FIRST_PUT.length);
  }

  /** The main revision if it says all, otherwise 0, and {@link #associated(byte[])} says all. */
  private static long place(byte[] key) {
    return isFirstPut(key) ? ByteBuffer.wrap(key).getLong() : 0;
  }

  private static byte[] associated(byte[] key) {
    return isFirstPut(key) ? NOTHING : associated(Space.KEY, key);
  }

  /** The record's place, which is authenticated with its value. */
  private static byte[] associated(Space space, byte[] key) {
    byte[] place = new byte[1 + key.length];
    place[0] = (byte) space.number();
    System.arraycopy(key, 0, place, 1, key.length);
    return place;
  }

  // ---- The other spaces.

  /** A record of a small space. */
  record Named(byte[] name, byte[] value) {}

  /** Where the encrypted records of a space start in {@link Space#META}. */
  static byte[] prefix(Space space) {
    return new byte[] {0, (byte) space.number()};
  }

  /** Where the encrypted records of a space end. */
  static byte[] endOf(Space space) {
    return new byte[] {0, (byte) (space.number() + 1)};
  }

  /** The key under which {@link Space#META} holds a record, encrypted with the current key. */
  byte[] storedKey(Space space, byte[] name) {
    byte[] shown = space == Space.META ? name : cipher.pseudonym(currentKey(), name);
    byte[] stored = Arrays.copyOf(prefix(space), PREFIX_BYTES + shown.length);
    System.arraycopy(shown, 0, stored, PREFIX_BYTES, shown.length);
    return stored;
  }

  byte[] encrypt(byte[] storedKey, byte[] name, byte[] value) {
    byte[] plain = value;
    if (storedKey[1] != Space.META.number()) {
      ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + name.length + value.length);
      plain = framed.putInt(name.length).put(name).put(value).array();
    }
    return cipher.encrypt(0, associated(Space.META, storedKey), plain);
  }

  /** A keyed hash of a record that only this ciphertext under this key has. */
  byte[] hash(byte[] storedKey, byte[] stored, int length) {
    if (storedKey.length < PREFIX_BYTES
        || !isEncrypted(stored)
        || !cipher.keys().contains(RecordCipher.keyOf(stored))) {
      throw new MvccException(
          Kind.CORRUPT,
          "record " + HexFormat.of().formatHex(storedKey) + " has no known encryption key");
    }
    byte[] text = Arrays.copyOf(storedKey, storedKey.length + TAG_BYTES);
    System.arraycopy(stored, stored.length - TAG_BYTES, text, storedKey.length, TAG_BYTES);
    return Arrays.copyOf(cipher.pseudonym(RecordCipher.keyOf(stored), text), length);
  }

  /** Whether a record is authentic, and was written by a release without {@link StoreDigest}. */
  boolean isFromOlderRelease(byte[] storedKey, byte[] stored) {
    return cipher.isFromOlderRelease(stored) && decrypt(storedKey, stored) != null;
  }

  Named decrypt(byte[] storedKey, byte[] stored) {
    byte[] plain = cipher.decrypt(0, associated(Space.META, storedKey), stored);
    if (storedKey[1] == Space.META.number()) {
      return new Named(Arrays.copyOfRange(storedKey, PREFIX_BYTES, storedKey.length), plain);
    }
    int valueAt = Integer.BYTES + ByteBuffer.wrap(plain).getInt();
    return new Named(
        Arrays.copyOfRange(plain, Integer.BYTES, valueAt),
        Arrays.copyOfRange(plain, valueAt, plain.length));
  }
}
