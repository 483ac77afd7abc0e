package dev.balsa.server.storage.backup;

import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Recipients;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Writes one backup in bounded steps: the bbolt file, its SHA-256, and then the commit that gives
 * it its name.
 */
final class BackupWriter implements AutoCloseable {

  private static final int BUFFER_BYTES = 256 << 10;
  private static final int RECORDS_PER_STEP = 2_000;

  private final BackupStore store;
  private final String name;
  private final StateFile state;
  private final MessageDigest sha256;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final Recipients recipients;

  /** The hash of the stored file, if it is encrypted. */
  private final MessageDigest sealedSha256;

  private BackupStore.Upload file;

  /** Writes to the file, through encryption if configured. */
  private OutputStream out;

  private boolean measured;

  BackupWriter(BackupStore store, String name, StateFile state, Recipients recipients) {
    this.store = store;
    this.name = name;
    this.state = state;
    this.recipients = recipients;
    try {
      this.sha256 = MessageDigest.getInstance("SHA-256");
      this.sealedSha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }

  /** Does the next step; false when the backup is complete and durable. */
  boolean step() throws IOException {
    if (!measured) {
      measured = !state.measure(RECORDS_PER_STEP);
      return true;
    }
    if (file == null) {
      file = store.create(name, name + BackupName.UNFINISHED);
      out = recipients.isEmpty() ? file.out() : sealed();
    }
    int count = state.read(buffer);
    if (count > 0) {
      sha256.update(buffer, 0, count);
      out.write(buffer, 0, count);
      return true;
    }
    out.write(sha256.digest());
    out.close(); // writes the end of the encrypted data
    file.commit();
    return false;
  }

  private OutputStream sealed() throws IOException {
    OutputStream hashed = new DigestOutputStream(file.out(), sealedSha256);
    OutputStream buffered = new BufferedOutputStream(hashed, BUFFER_BYTES);
    return Channels.newOutputStream(recipients.seal(Channels.newChannel(buffered)));
  }

  /** The SHA-256 of the stored file if it is encrypted; else empty. */
  String sealedSha256() {
    return recipients.isEmpty() ? "" : HexFormat.of().formatHex(sealedSha256.digest());
  }

  /** The number of bytes written. */
  long sizeBytes() {
    return file.sizeBytes();
  }

  /** Aborts the backup and removes the unfinished file, if possible. */
  void abandon() throws IOException {
    if (file != null) {
      file.close();
    }
  }

  /** Releases the pinned state. */
  @Override
  public void close() {
    state.close();
  }
}
