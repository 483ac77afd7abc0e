package dev.balsa.mvcc.backend;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.spec.IvParameterSpec;

/**
 * Encrypts a temporary file with a key that exists only in memory. AES in counter mode, counted by
 * position, so that any part can be read alone. No position may be written twice, and nothing is
 * authenticated. Thread-safe.
 */
public final class ScratchCipher {

  private static final int KEY_BITS = 256;
  private static final int BLOCK_BYTES = 16;

  private final Key key = newKey();
  private final ThreadLocal<Cipher> ciphers = ThreadLocal.withInitial(ScratchCipher::newCipher);

  private static Key newKey() {
    try {
      KeyGenerator generator = KeyGenerator.getInstance("AES");
      generator.init(KEY_BITS);
      return generator.generateKey();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES", e);
    }
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/CTR/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES in counter mode", e);
    }
  }

  /** Encrypts or decrypts the remaining bytes in place, which is the same in counter mode. */
  public void crypt(ByteBuffer bytes, long position) {
    ByteBuffer counter = ByteBuffer.allocate(BLOCK_BYTES).putLong(8, position / BLOCK_BYTES);
    try {
      Cipher cipher = ciphers.get();
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(counter.array()));
      byte[] unused = cipher.update(new byte[(int) (position % BLOCK_BYTES)]);
      int count = cipher.update(bytes.duplicate(), bytes.duplicate());
      if (count != bytes.remaining()) {
        throw new IllegalStateException("the cipher buffered bytes in counter mode");
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt scratch space", e);
    }
  }
}
