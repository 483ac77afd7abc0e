package dev.balsa.server.storage.store;

import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * Sends the files of a checkpoint as a stream of bytes; the package documentation describes the
 * format.
 */
final class SnapshotFileStream implements StoreLocation.Outgoing {

  static final byte FILE = 'F';
  static final byte END = 'E';

  /**
   * Size of a file header without the name: the type, the length of the name, the length of the
   * file.
   */
  static final int HEADER_BYTES = 1 + Short.BYTES + Long.BYTES;

  private static final Log LOG = Log.of(SnapshotFileStream.class);

  private record Listed(String name, long sizeBytes) {}

  private final Disk disk;
  private final StoreGenerations generations;
  private final String directory;
  private final SnapshotMetadata mark;
  private final ArrayDeque<Listed> waiting = new ArrayDeque<>();
  private final long sizeBytes;

  /** The header of the next file, or the end mark after the last one. */
  private ByteBuffer header = ByteBuffer.allocate(0);

  /** The file being sent; null between files. */
  private DiskFile file;

  private long position;
  private long fileBytes;
  private boolean ended;
  private boolean closed;

  /**
   * @param directory the name of the directory, owned by this snapshot from now on
   * @param names the files to send
   */
  SnapshotFileStream(
      Disk disk,
      StoreGenerations generations,
      String directory,
      List<String> names,
      SnapshotMetadata mark)
      throws IOException {
    this.disk = disk;
    this.generations = generations;
    this.directory = directory;
    this.mark = mark;
    long total = 1;
    for (String name : names) {
      try (DiskFile each = open(name)) {
        waiting.add(new Listed(name, each.sizeBytes()));
        total += HEADER_BYTES + bytes(name).length + each.sizeBytes();
      }
    }
    this.sizeBytes = total;
  }

  private DiskFile open(String name) throws IOException {
    return disk.open(generations.path(directory).resolve(name), Disk.Access.READ);
  }

  /** What precedes the bytes of a file. */
  static ByteBuffer header(String fileName, long sizeBytes) {
    byte[] name = bytes(fileName);
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES + name.length);
    return header.put(FILE).putShort((short) name.length).put(name).putLong(sizeBytes).flip();
  }

  private static byte[] bytes(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public SnapshotMetadata mark() {
    return mark;
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public byte[] next(int maxBytes) throws IOException {
    ByteBuffer part = ByteBuffer.allocate(maxBytes);
    while (part.hasRemaining() && !isDone()) {
      if (header.hasRemaining()) {
        int count = Math.min(header.remaining(), part.remaining());
        part.put(header.slice().limit(count));
        header.position(header.position() + count);
      } else if (file != null) {
        readFile(part);
      } else {
        begin(waiting.poll());
      }
    }
    return part.position() == 0 ? null : Arrays.copyOf(part.array(), part.position());
  }

  private boolean isDone() {
    return ended && !header.hasRemaining();
  }

  private void begin(Listed next) throws IOException {
    if (next == null) {
      header = ByteBuffer.wrap(new byte[] {END});
      ended = true;
      return;
    }
    header = header(next.name(), next.sizeBytes());
    file = open(next.name());
    fileBytes = next.sizeBytes();
    position = 0;
  }

  private void readFile(ByteBuffer part) throws IOException {
    int wanted = (int) Math.min(part.remaining(), fileBytes - position);
    ByteBuffer target = part.slice().limit(wanted);
    if (wanted > 0 && file.read(target, position) < wanted) {
      throw new IOException(file.path() + " is truncated");
    }
    part.position(part.position() + wanted);
    position += wanted;
    if (position == fileBytes) {
      file.close();
      file = null;
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (file != null) {
        file.close();
      }
      generations.remove(directory);
    } catch (IOException e) {
      LOG.warn("failed to delete outgoing snapshot; will retry at next start", e);
    }
  }
}
