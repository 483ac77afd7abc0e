package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes the files of a snapshot as its bytes arrive; the package documentation describes the
 * format.
 */
final class SnapshotFileReceiver implements StoreLocation.Incoming {

  /** Called when all files are on disk. */
  @FunctionalInterface
  interface Whole {
    PreparedStore open() throws IOException;
  }

  /** Allows file names of RocksDB; excludes paths that lead out of the directory. */
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,254}";

  private static final Log LOG = Log.of(SnapshotFileReceiver.class);

  private final Disk disk;
  private final StoreGenerations generations;
  private final String directory;
  private final long sizeBytes;
  private final ReceivedFiles files;
  private final Whole whole;

  /** A file header that has not arrived completely. */
  private final ByteBuffer header =
      ByteBuffer.allocate(SnapshotFileStream.HEADER_BYTES + (1 << 16));

  /** The file being written; null between files. */
  private ReceivedFiles.Target file;

  private long position;
  private long fileBytes;
  private long received;
  private boolean ended;
  private boolean finished;
  private boolean closed;

  /**
   * @param directory the name of an empty directory, owned by this snapshot from now on
   * @param files takes the files for that directory; closed with this snapshot
   */
  SnapshotFileReceiver(
      Disk disk,
      StoreGenerations generations,
      String directory,
      ReceivedFiles files,
      long sizeBytes,
      Whole whole) {
    this.disk = disk;
    this.generations = generations;
    this.directory = directory;
    this.sizeBytes = sizeBytes;
    this.files = files;
    this.whole = whole;
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    received += bytes.length;
    if (received > sizeBytes) {
      throw new IOException("snapshot exceeds its announced size of " + sizeBytes + " bytes");
    }
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    while (rest.hasRemaining()) {
      if (file != null) {
        writeFile(rest);
      } else {
        readHeader(rest);
      }
    }
  }

  private void writeFile(ByteBuffer rest) throws IOException {
    int count = (int) Math.min(rest.remaining(), fileBytes - position);
    file.write(rest.slice().limit(count), position);
    rest.position(rest.position() + count);
    position += count;
    endFileIfComplete();
  }

  private void endFileIfComplete() throws IOException {
    if (position == fileBytes) {
      file.finish();
      file.close();
      file = null;
    }
  }

  private void readHeader(ByteBuffer rest) throws IOException {
    if (ended) {
      throw new IOException("unexpected data after the end of the snapshot");
    }
    header.put(rest.get());
    byte kind = header.get(0);
    if (kind == SnapshotFileStream.END) {
      ended = true;
      return;
    }
    if (kind != SnapshotFileStream.FILE) {
      throw new IOException(
          "snapshot data is not in the store file format; the next attempt sends records");
    }
    if (header.position() < 1 + Short.BYTES) {
      return;
    }
    int nameBytes = Short.toUnsignedInt(header.getShort(1));
    if (header.position() < SnapshotFileStream.HEADER_BYTES + nameBytes) {
      return;
    }
    byte[] name = new byte[nameBytes];
    header.get(1 + Short.BYTES, name);
    begin(new String(name, StandardCharsets.UTF_8), header.getLong(1 + Short.BYTES + nameBytes));
    header.clear();
  }

  private void begin(String name, long bytes) throws IOException {
    if (!name.matches(NAME) || bytes < 0) {
      throw new IOException("snapshot contains an invalid file name: " + name);
    }
    file = files.create(name);
    fileBytes = bytes;
    position = 0;
    endFileIfComplete();
  }

  @Override
  public PreparedStore finish() throws IOException {
    if (!ended || received != sizeBytes) {
      throw new IOException(
          "snapshot is truncated: received " + received + " of " + sizeBytes + " bytes");
    }
    files.close();
    disk.syncDirectory(generations.path(directory));
    PreparedStore copy = whole.open();
    finished = true;
    return copy;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      try {
        if (file != null) {
          file.close();
        }
      } finally {
        if (!finished) {
          files.close();
          generations.remove(directory);
        }
      }
    } catch (IOException | MvccException e) {
      LOG.warn("failed to delete incomplete snapshot; will retry at next start", e);
    }
  }
}
