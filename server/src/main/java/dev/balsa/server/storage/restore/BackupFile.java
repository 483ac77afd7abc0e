package dev.balsa.server.storage.restore;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.mvcc.backend.ScratchCipher;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;

/**
 * A backup: a bbolt file, usually followed by its SHA-256. A file copied from a data directory has
 * no checksum; the file size shows which it is, because pages are a multiple of 512 bytes.
 */
public final class BackupFile implements Closeable {

  private static final int SECTOR_BYTES = 512;
  private static final int SHA_BYTES = 32;

  private static final byte[] SEALED = "age-encryption.org/".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] GZIP = {0x1f, (byte) 0x8b};

  private final Path path;

  /** The readable content: the file itself, or a downloaded or decrypted copy. */
  private final BackupSource plain;

  private final long sizeBytes;
  private final BoltFile bolt;

  private BackupFile(Path path, BackupSource plain) throws IOException {
    this.path = path;
    this.plain = plain;
    try {
      this.sizeBytes = plain.file().size();
    } catch (IOException e) {
      plain.close();
      throw new IOException(FileErrors.say(path, e), e);
    }
    this.bolt = BoltFile.open(path, plain);
  }

  /** Opens a backup that is not encrypted. */
  public static BackupFile open(Path path) throws IOException {
    return open(path, Identities.NONE);
  }

  /** Opens a backup that may be encrypted; a decrypted copy goes to the current directory. */
  public static BackupFile open(Path path, Identities identities) throws IOException {
    return open(path, identities, Path.of("").toAbsolutePath());
  }

  /**
   * Opens a backup that may be encrypted.
   *
   * @param scratch a decrypted copy goes into this directory, or one above it
   */
  public static BackupFile open(Path path, Identities identities, Path scratch) throws IOException {
    if (Files.isDirectory(path)) {
      throw new IOException(path + " is a directory; expected a snapshot file");
    }
    if (path.toString().startsWith("s3:") && !Files.exists(path)) {
      throw new IOException(
          "expected a local file; for a bucket, use --backup-dir s3://BUCKET/PREFIX");
    }
    if (startsWith(Files.newInputStream(path), GZIP)) {
      throw new IOException(path + " is compressed; unpack it with gunzip");
    }
    if (!isSealed(path)) {
      return new BackupFile(
          path, new BackupSource(FileChannel.open(path, StandardOpenOption.READ), null));
    }
    try (InputStream in = Files.newInputStream(path)) {
      return copy(path, in, identities, scratch);
    }
  }

  /**
   * Opens a backup in a store.
   *
   * @param scratch a downloaded or decrypted copy goes into this directory, or one above it
   */
  public static BackupFile open(
      BackupStore store, BackupName name, Identities identities, Path scratch) throws IOException {
    return open(store, name.text(), name.sealed(), identities, scratch);
  }

  static BackupFile open(
      BackupStore store, String name, boolean sealed, Identities identities, Path scratch)
      throws IOException {
    if (store.isLocal()) {
      return open(store.path(name), identities, scratch);
    }
    try (InputStream in = store.open(name)) {
      return copy(store.path(name), in, sealed ? identities : null, scratch);
    }
  }

  /** The index of its last log entry; 0 if it has none. */
  public long index() {
    byte[] key = "consistent_index".getBytes(StandardCharsets.US_ASCII);
    byte[] value = new BoltBackend(bolt).get(Space.META, key);
    return value == null || value.length != Long.BYTES ? 0 : ByteBuffer.wrap(value).getLong();
  }

  /**
   * @param identities null if the content is not encrypted
   */
  private static BackupFile copy(Path path, InputStream in, Identities identities, Path scratch)
      throws IOException {
    Path tempDirectory = scratch;
    while (!Files.isDirectory(tempDirectory)) {
      tempDirectory = tempDirectory.getParent();
    }
    ScratchCipher cipher = new ScratchCipher();
    BackupSource plain = new BackupSource(openAnonymousFile(tempDirectory), cipher);
    try {
      if (identities == null) {
        plain.copyFrom(in);
      } else {
        decrypt(path, in, identities, plain);
      }
    } catch (IOException | RuntimeException | Error e) {
      plain.close();
      throw e;
    }
    return new BackupFile(path, plain);
  }

  /** An unnamed file, which disappears with the process however it ends. */
  private static FileChannel openAnonymousFile(Path directory) throws IOException {
    Path name = Files.createTempFile(directory, "balsautl-", ".db");
    return FileChannel.open(
        name,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Whether a file is encrypted, in age's format. */
  public static boolean isSealed(Path path) throws IOException {
    return isSealed(Files.newInputStream(path));
  }

  /** The same for a stream, which is closed. */
  static boolean isSealed(InputStream content) throws IOException {
    return startsWith(content, SEALED);
  }

  private static boolean startsWith(InputStream in, byte[] magic) throws IOException {
    try (in) {
      return Arrays.equals(in.readNBytes(magic.length), magic);
    }
  }

  private static void decrypt(
      Path path, InputStream sealed, Identities identities, BackupSource plain) throws IOException {
    try (ReadableByteChannel in = identities.open(Channels.newChannel(sealed))) {
      plain.copyFrom(Channels.newInputStream(in));
    } catch (IOException e) {
      throw new IOException(path + " cannot be opened: " + e.getMessage(), e);
    }
  }

  public BoltFile bolt() {
    return bolt;
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  public boolean hasChecksum() {
    return sizeBytes % SECTOR_BYTES == SHA_BYTES;
  }

  /**
   * Verifies the checksum.
   *
   * @throws IOException if the checksum is missing or wrong
   */
  public void verifyChecksum(RestoreProgress progress) throws IOException {
    if (!hasChecksum()) {
      throw new IOException(
          path
              + " has no checksum at its end, which is normal for a file copied from a data"
              + " directory; use --skip-hash-check to accept it");
    }
    InputStream in = plain.stream();
    byte[] found = Sha256.of(in, sizeBytes - SHA_BYTES, progress);
    byte[] stored = in.readNBytes(SHA_BYTES);
    if (!Arrays.equals(stored, found)) {
      throw new IOException(
          path + " is damaged: its content does not match the SHA-256 at its end");
    }
  }

  /** The first eight bytes of the checksum, which must be there. */
  long checksumPrefix() throws IOException {
    ByteBuffer prefix = ByteBuffer.allocate(Long.BYTES);
    plain.read(prefix, sizeBytes - SHA_BYTES);
    return prefix.getLong(0);
  }

  /**
   * Verifies every page.
   *
   * @return the number of records in each bucket
   */
  public Map<String, Long> checkPages(RestoreProgress progress) throws IOException {
    try (RestoreProgress.Step step = progress.begin("checking", "pages", bolt.pages())) {
      return bolt.check(step);
    }
  }

  @Override
  public void close() throws IOException {
    bolt.close();
  }
}
