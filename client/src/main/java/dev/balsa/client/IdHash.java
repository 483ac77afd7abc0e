package dev.balsa.client;

import java.util.zip.CRC32C;

/** The hash codes in a cache's table, which are the same for text and for its bytes. */
final class IdHash {

  private IdHash() {}

  /**
   * Whether an ID that consists of such characters is plain. An encoder writes a question mark for
   * what it cannot encode, so only the bytes of a plain ID belong to no other text.
   */
  static boolean isPlain(int character) {
    return character >= 0 && character < 0x80 && character != '?';
  }

  /** Returns that of the ID if it is plain, from the hash code that a string has cached. */
  static int of(String id) {
    return id.hashCode() << 1;
  }

  /** Returns an even number for a plain ID, and an odd one for any other. */
  static int of(byte[] id) {
    int hash = 0;
    for (byte each : id) {
      if (!isPlain(each)) { // with 31, numbers in binary would often collide
        CRC32C sum = new CRC32C();
        sum.update(id);
        return (int) sum.getValue() | 1;
      }
      hash = 31 * hash + each;
    }
    return hash << 1;
  }
}
