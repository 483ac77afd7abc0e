package dev.balsa.server.storage.store;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.StoredPosition;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.ContentLog;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends the records of a store in the format of {@link SnapshotFileStream}: the files of an empty
 * store, and a log with all records, which RocksDB replays. Nothing is written in plain text.
 */
final class SnapshotRecordStream implements StoreLocation.Outgoing {

  private static final Log LOG = Log.of(SnapshotRecordStream.class);
  private static final String EMPTY = "empty";
  private static final List<String> NOT_SENT = List.of("LOCK", "LOG");

  private final Backend stored;
  private final SnapshotMetadata mark;
  private final ContentLog content;
  private final long sizeBytes;
  private final Closeable cleanup;

  /** The saved key index, which is sent first; null if there is none. */
  private final DiskFile index;

  private final long indexBytes;
  private long indexPosition;

  /** What precedes the records, and later the end mark. */
  private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();

  private ByteBuffer part = ByteBuffer.allocate(0);
  private boolean ended;
  private boolean closed;

  /**
   * @param stored the records, closed with this snapshot
   * @param index closed with this snapshot; null for none
   * @param scratch a directory that this constructor writes to
   * @param cleanup called when the snapshot is closed
   */
  SnapshotRecordStream(Backend stored, DiskFile index, Path scratch, Closeable cleanup)
      throws IOException {
    this(stored, stored.snapshot(), index, scratch, cleanup);
  }

  /**
   * Sends the records of a store in use, which needs none of its files by name.
   *
   * @param records closed with this snapshot, or if this fails
   */
  static SnapshotRecordStream of(BackendSnapshot records, Path scratch, Closeable cleanup)
      throws IOException {
    try {
      return new SnapshotRecordStream(positionIn(records), records, null, scratch, cleanup);
    } catch (IOException | RuntimeException | Error e) {
      records.close();
      throw e;
    }
  }

  /** The part of the records that {@link #markOf} reads. */
  private static Backend positionIn(BackendSnapshot records) {
    Batch batch = new Batch();
    for (Space space : List.of(Space.META, Space.MEMBERS)) {
      try (BackendSnapshot.Cursor cursor = records.cursor(space)) {
        while (cursor.next()) {
          batch.put(space, cursor.key(), cursor.value());
        }
      }
    }
    Backend position = new MemoryBackend();
    position.write(batch);
    return position;
  }

  private SnapshotRecordStream(
      Backend stored, BackendSnapshot records, DiskFile index, Path scratch, Closeable cleanup)
      throws IOException {
    this.stored = stored;
    this.mark = markOf(stored);
    this.cleanup = cleanup;
    this.content = new ContentLog(records);
    this.index = index;
    this.indexBytes = index == null ? 0 : index.sizeBytes();
    if (index != null) {
      part = SnapshotFileStream.header(IndexFile.NAME, indexBytes);
    }
    addEmptyStore(scratch.resolve(EMPTY));
    this.sizeBytes =
        part.remaining()
            + indexBytes
            + waiting.stream().mapToLong(bytes -> bytes.length).sum()
            + content.sizeBytes()
            + 1;
  }

  /** The mark comes from the snapshot itself, because the store went on while it was made. */
  static SnapshotMetadata markOf(Backend stored) {
    StoredPosition at = StoredPosition.of(stored);
    return new SnapshotMetadata(
        at.appliedIndex(), at.appliedTerm(), ClusterState.membersIn(stored));
  }

  private void addEmptyStore(Path empty) throws IOException {
    RocksBackend.open(empty).close();
    List<Path> files;
    try (Stream<Path> all = Files.list(empty)) {
      files = all.sorted().toList();
    }
    Path log = null;
    for (Path file : files) {
      String name = file.getFileName().toString();
      if (name.endsWith(".log")) {
        log = file; // the last one is the newest
      } else if (NOT_SENT.stream().noneMatch(name::startsWith)) {
        byte[] bytes = contentOf(file);
        waiting.add(SnapshotFileStream.header(name, bytes.length).array());
        waiting.add(bytes);
      }
    }
    if (log == null) {
      throw new IOException("an empty store has no log in " + empty);
    }
    String name = log.getFileName().toString();
    waiting.add(SnapshotFileStream.header(name, content.sizeBytes()).array());
  }

  private static byte[] contentOf(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new IOException("cannot read " + FileErrors.say(file, e), e);
    }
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
    while (!part.hasRemaining()) {
      if (ended) {
        return null;
      } else if (indexPosition < indexBytes) {
        return nextOfIndex(maxBytes);
      }
      byte[] next = waiting.isEmpty() ? nextOfContent() : waiting.poll();
      if (next == null) {
        next = new byte[] {SnapshotFileStream.END};
        ended = true;
      }
      part = ByteBuffer.wrap(next);
    }
    int from = part.position();
    int to = from + Math.min(maxBytes, part.remaining());
    part.position(to);
    return Arrays.copyOfRange(part.array(), from, to);
  }

  /** A store in use can be closed or replaced at any time. */
  private byte[] nextOfContent() throws IOException {
    try {
      return content.next();
    } catch (MvccException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private byte[] nextOfIndex(int maxBytes) throws IOException {
    byte[] bytes = new byte[(int) Math.min(maxBytes, indexBytes - indexPosition)];
    if (index.read(ByteBuffer.wrap(bytes), indexPosition) < bytes.length) {
      throw new IOException(index.path() + " is truncated");
    }
    indexPosition += bytes.length;
    return bytes;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    content.close();
    stored.close();
    try {
      if (index != null) {
        index.close();
      }
      cleanup.close();
    } catch (IOException e) {
      LOG.warn("failed to delete outgoing snapshot; will retry at next start", e);
    }
  }
}
