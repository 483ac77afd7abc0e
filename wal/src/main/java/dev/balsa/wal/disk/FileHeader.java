package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.crypto.spec.SecretKeySpec;

/**
 * The first block of an encrypted file: the id of its data key and a random salt, from which the
 * file's own key is derived.
 *
 * <pre>
 *   0          8         12        16     32        64           512
 *   +----------+---------+---------+------+---------+------------+
 *   | BALSAENC | format  | key id  | salt | check   | zeros      |     numbers are big endian
 *   +----------+---------+---------+------+---------+------------+
 *                                          derived from the data key and the first 32 bytes
 * </pre>
 *
 * <p>Releases without encryption read the first eight bytes of a log as a length that no record can
 * have, and refuse the file without changing it.
 */
record FileHeader(int keyId, SecretKeySpec fileKey) {

  static final int BYTES = 512;

  private static final byte[] MAGIC = "BALSAENC".getBytes(StandardCharsets.US_ASCII);
  private static final int FORMAT = 1;
  private static final int FORMAT_AT = 8;
  private static final int KEY_AT = 12;
  private static final int SALT_AT = 16;
  private static final int SALT_BYTES = 16;
  private static final int CHECK_AT = 32;
  private static final int CHECK_BYTES = 32;

  private static final byte CHECK = 'c';
  private static final byte CONTENT = 'f';

  /** Writes the header of a new file. */
  static FileHeader create(DiskFile file, FileKeys keys) throws IOException {
    byte[] salt = new byte[SALT_BYTES];
    keys.fillWithRandomBytes(salt);
    int keyId = keys.currentKey();
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).put(MAGIC).putInt(FORMAT).putInt(keyId).put(salt);
    bytes.put(keys.derive(keyId, purpose(bytes.array(), CHECK)));
    file.write(bytes.clear(), 0);
    return new FileHeader(keyId, contentKey(keys, bytes.array()));
  }

  /** The id of the key that a file was encrypted with; {@link FileKeys#NONE} for plain text. */
  static int keyOf(DiskFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SALT_AT);
    boolean complete = file.read(bytes, 0) == SALT_AT;
    boolean encrypted =
        complete && Arrays.equals(bytes.array(), 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    return encrypted ? bytes.getInt(KEY_AT) : FileKeys.NONE;
  }

  /**
   * Reads the header of a file; null if it is not encrypted.
   *
   * @throws IOException if it is damaged, or its key is missing
   */
  static FileHeader read(DiskFile file, FileKeys keys) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    int count = file.read(bytes, 0);
    byte[] array = bytes.array();
    if (count < MAGIC.length || !Arrays.equals(array, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return null;
    }
    int format = bytes.getInt(FORMAT_AT);
    if (format != FORMAT) {
      throw new DamagedBlockException(
          file.path(), FORMAT_AT, "unknown encryption format " + format);
    }
    int keyId = bytes.getInt(KEY_AT);
    byte[] check;
    try {
      check = keys.derive(keyId, purpose(array, CHECK));
    } catch (IOException e) {
      throw new DamagedBlockException(file.path(), KEY_AT, e.getMessage());
    }
    boolean genuine =
        count == BYTES
            && Arrays.equals(array, CHECK_AT, CHECK_AT + CHECK_BYTES, check, 0, CHECK_BYTES)
            && Arrays.equals(
                array,
                CHECK_AT + CHECK_BYTES,
                BYTES,
                new byte[BYTES],
                CHECK_AT + CHECK_BYTES,
                BYTES);
    if (!genuine) {
      throw new DamagedBlockException(
          file.path(), 0, "the header of an encrypted file was changed");
    }
    return new FileHeader(keyId, contentKey(keys, array));
  }

  private static SecretKeySpec contentKey(FileKeys keys, byte[] header) throws IOException {
    int keyId = ByteBuffer.wrap(header).getInt(KEY_AT);
    return new SecretKeySpec(keys.derive(keyId, purpose(header, CONTENT)), "AES");
  }

  private static byte[] purpose(byte[] header, byte use) {
    byte[] purpose = Arrays.copyOf(header, CHECK_AT + 1);
    purpose[CHECK_AT] = use;
    return purpose;
  }
}
