package dev.balsa.server.storage.restore;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes the SHA-256 checksum of backups. */
public final class Sha256 {

  private static final int BUFFER_BYTES = 1 << 20;

  private Sha256() {}

  /**
   * Hashes the next bytes of a stream.
   *
   * @throws EOFException if there are fewer
   */
  public static byte[] of(InputStream in, long bytes, RestoreProgress progress) throws IOException {
    MessageDigest digest = digest();
    try (RestoreProgress.Step step = progress.begin("reading", RestoreProgress.BYTES, bytes)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (long left = bytes; left > 0; step.accept(bytes - left)) {
        int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (count < 0) {
          throw new EOFException("the file was truncated while it was being read");
        }
        digest.update(buffer, 0, count);
        left -= count;
      }
    }
    return digest.digest();
  }

  private static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }
}
