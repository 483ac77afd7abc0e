package dev.balsa.server.storage.encryption;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.platform.env.WeakThreadLocal;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the records of the store with AES-256-GCM.
 *
 * <pre>
 *   0        4              16        20                      length - 16
 *   +--------+--------------+---------+-----------------------+-----+
 *   | key id | salt         | counter | record, encrypted     | tag |
 *   +--------+--------------+---------+-----------------------+-----+
 * </pre>
 *
 * <p>The key is derived from the data key and the salt; the nonce is the counter, followed by the
 * record's place, 8 B. Each thread has a salt of its own, which is random, and takes a new one long
 * before the limits of GCM.
 */
final class StoreCipher implements RecordCipher {

  private static final int SALT_AT = 4;
  private static final int COUNTER_AT = 16;
  private static final int TEXT_AT = 20;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  /**
   * Older releases count from 0 and never get this far, so the counter shows which release wrote a
   * record, in a form that they can still read.
   */
  private static final int FIRST_COUNTER = 0xf000_0000;

  /** How much one derived key may encrypt: 2^32 blocks of AES. */
  private static final long MAX_BYTES = 64L << 30;

  private static final byte[] RECORDS = Hmac.bytes("balsa records");
  private static final byte[] NAMES = Hmac.bytes("balsa names");

  /** More derived keys than this are derived again when they are needed. */
  private static final int MAX_KNOWN = 10_000;

  private final DataKeys keys;
  private final List<Integer> ids;
  private final Runnable forgetOldKeys;
  private final RandomGenerator random;
  private final ThreadLocal<Worker> writers = ThreadLocal.withInitial(Worker::new);
  private final WeakThreadLocal<Worker> readers = new WeakThreadLocal<>(Worker::new);
  private final Map<ByteBuffer, SecretKeySpec> known = new ConcurrentHashMap<>();

  /** What pseudonyms are made with, by key id. */
  private final Map<Integer, byte[]> nameKeys = new ConcurrentHashMap<>();

  StoreCipher(DataKeys keys, RandomGenerator random, Runnable forgetOldKeys) {
    this.keys = keys;
    this.ids = keys.ids();
    this.forgetOldKeys = forgetOldKeys;
    this.random = random;
  }

  @Override
  public void encrypt(
      long place, byte[] associated, byte[] source, int from, int length, byte[] target, int at) {
    writers.get().encrypt(place, associated, source, from, length, target, at);
  }

  @Override
  public byte[] decrypt(long place, byte[] associated, byte[] encrypted) {
    return readers.get().decrypt(place, associated, encrypted);
  }

  @Override
  public boolean isFromOlderRelease(byte[] encrypted) {
    int counter = ByteBuffer.wrap(encrypted).getInt(COUNTER_AT);
    return Integer.compareUnsigned(counter, FIRST_COUNTER) < 0;
  }

  private SecretKeySpec keyOf(byte[] header) {
    ByteBuffer salt = ByteBuffer.wrap(Arrays.copyOf(header, COUNTER_AT));
    SecretKeySpec key = known.get(salt);
    if (key == null) {
      byte[] derived = keys.derive(salt.getInt(0), RECORDS, salt.array());
      if (derived == null) {
        throw new MvccException(
            MvccException.Kind.CORRUPT,
            "a record is encrypted with the unknown key " + Integer.toHexString(salt.getInt(0)));
      }
      key = new SecretKeySpec(derived, "AES");
      if (known.size() >= MAX_KNOWN) {
        known.clear();
      }
      known.put(salt, key);
    }
    return key;
  }

  @Override
  public List<Integer> keys() {
    return ids;
  }

  @Override
  public byte[] pseudonym(int key, byte[] name) {
    return Hmac.of(nameKeys.computeIfAbsent(key, this::nameKey), name);
  }

  private byte[] nameKey(int key) {
    byte[] derived = keys.derive(key, NAMES);
    if (derived == null) {
      throw new IllegalArgumentException("unknown data key " + Integer.toHexString(key));
    }
    return derived;
  }

  @Override
  public boolean encrypts() {
    return keys.current() != 0;
  }

  @Override
  public boolean acceptsPlainText() {
    return keys.plainText();
  }

  @Override
  public void forgetOldKeys() {
    forgetOldKeys.run();
  }

  /** What one thread needs. */
  private final class Worker {

    private final Cipher encrypting = cipher();
    private final Cipher decrypting = cipher();
    private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);

    /** The key id and salt of {@link #writeKey}. */
    private final byte[] header = new byte[COUNTER_AT];

    private SecretKeySpec writeKey;
    private int counter;
    private long bytes;

    /** The key id and salt of {@link #readKey}. */
    private byte[] readHeader = new byte[0];

    private SecretKeySpec readKey;

    private static Cipher cipher() {
      try {
        return Cipher.getInstance("AES/GCM/NoPadding");
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("AES-GCM is not available in this JVM", e);
      }
    }

    void encrypt(
        long place, byte[] associated, byte[] source, int from, int length, byte[] target, int at) {
      int current = keys.current();
      if (current != ByteBuffer.wrap(header).getInt() || counter == -1 || bytes > MAX_BYTES) {
        takeNewSalt(current);
      }
      counter++;
      bytes += length;
      System.arraycopy(header, 0, target, at, COUNTER_AT);
      ByteBuffer.wrap(target).putInt(at + COUNTER_AT, counter);
      try {
        encrypting.init(Cipher.ENCRYPT_MODE, writeKey, nonce(counter, place));
        encrypting.updateAAD(associated);
        encrypting.doFinal(source, from, length, target, at + TEXT_AT);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("cannot encrypt", e);
      }
    }

    private GCMParameterSpec nonce(int count, long place) {
      nonce.putInt(0, count).putLong(Integer.BYTES, place);
      return new GCMParameterSpec(8 * TAG_BYTES, nonce.array());
    }

    private void takeNewSalt(int keyId) {
      if (keyId == 0) {
        throw new IllegalStateException("encryption is being disabled");
      }
      byte[] salt = new byte[COUNTER_AT - SALT_AT];
      random.nextBytes(salt);
      ByteBuffer.wrap(header).putInt(keyId).put(salt);
      writeKey = keyOf(header);
      counter = FIRST_COUNTER;
      bytes = 0;
    }

    byte[] decrypt(long place, byte[] associated, byte[] encrypted) {
      if (encrypted.length < OVERHEAD_BYTES) {
        throw damaged();
      }
      if (!Arrays.equals(readHeader, 0, readHeader.length, encrypted, 0, COUNTER_AT)) {
        readKey = keyOf(encrypted);
        readHeader = Arrays.copyOf(encrypted, COUNTER_AT);
      }
      int count = ByteBuffer.wrap(encrypted).getInt(COUNTER_AT);
      try {
        decrypting.init(Cipher.DECRYPT_MODE, readKey, nonce(count, place));
        decrypting.updateAAD(associated);
        return decrypting.doFinal(encrypted, TEXT_AT, encrypted.length - TEXT_AT);
      } catch (AEADBadTagException e) {
        throw damaged();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("cannot decrypt", e);
      }
    }

    private static MvccException damaged() {
      return new MvccException(
          MvccException.Kind.CORRUPT, "an encrypted record was changed, moved or replaced");
    }
  }
}
