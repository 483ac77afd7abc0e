package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Collects ascending records of the history in buffers, each of which a worker turns into a table
 * file. The files do not overlap, so RocksDB ingests them into its last level and has nothing to
 * compact. Used by one thread at a time.
 */
final class TableLoader {

  private static final int FIRST_BUFFER_BYTES = 1 << 20;

  private final RocksBackend rocks;
  private final Path directory;
  private final int fileBytes;
  private final Executor workers;
  private final long maxBuffers;

  /** The files in progress, oldest first; each returns its buffer. A failed one stays. */
  private final Deque<CompletableFuture<ByteBuffer>> inFlight = new ArrayDeque<>();

  /** Keys and values, each after its length. The first is small, as most stores are. */
  private ByteBuffer buffer;

  private int files;

  /**
   * @param fileBytes the size of a file before compression
   * @param bufferBytes the heap for all files in progress
   */
  TableLoader(
      RocksBackend rocks, Path directory, int fileBytes, long bufferBytes, Executor workers) {
    this.rocks = rocks;
    this.directory = directory;
    this.fileBytes = fileBytes;
    this.workers = workers;
    this.buffer = ByteBuffer.allocate(Math.min(fileBytes, FIRST_BUFFER_BYTES));
    Runtime jvm = Runtime.getRuntime();
    this.maxBuffers = Math.max(2, Math.min(jvm.availableProcessors() + 1, bufferBytes / fileBytes));
  }

  boolean hasRecords() {
    return files > 0 || buffer.position() > 0;
  }

  /** Adds a record whose value is a part of an array; blocks while all buffers are in use. */
  void add(byte[] key, byte[] source, int from, int length) {
    int needed = 2 * Integer.BYTES + key.length + length;
    if (buffer.remaining() < needed) {
      submit();
      if (inFlight.size() >= maxBuffers) {
        buffer = awaitOldest();
      }
      if (buffer.capacity() < Math.max(fileBytes, needed)) {
        buffer = ByteBuffer.allocate(Math.max(fileBytes, needed));
      }
    }
    buffer.putInt(key.length).put(key).putInt(length).put(source, from, length);
  }

  /** Returns when all records are in the database, and durable. */
  void finish() {
    submit();
    while (!inFlight.isEmpty()) {
      awaitOldest();
    }
  }

  /** Waits until no worker runs, for a caller that has given up and needs no results. */
  void awaitWorkers() {
    inFlight.forEach(file -> file.exceptionally(failure -> null).join());
  }

  private void submit() {
    if (buffer.position() > 0) {
      ByteBuffer records = buffer.duplicate().flip();
      Path file = directory.resolve("loading-" + files++);
      inFlight.add(CompletableFuture.supplyAsync(() -> load(records, file), workers));
      buffer = ByteBuffer.allocate(0);
    }
  }

  private ByteBuffer awaitOldest() {
    try {
      ByteBuffer free = inFlight.element().join();
      var unused = inFlight.remove();
      return free;
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) e.getCause();
    }
  }

  private ByteBuffer load(ByteBuffer records, Path file) {
    try {
      String name = rocks.path.resolve(file);
      write(records, name);
      ingest(name);
      Files.deleteIfExists(file);
      return records.clear();
    } catch (RocksDBException e) {
      throw RocksBackend.toMvccException("write to " + directory, e);
    } catch (IOException e) {
      throw new MvccException(
          Kind.STORAGE, "cannot delete " + file + ": " + ReadFailures.reasonOf(e), e);
    }
  }

  private void write(ByteBuffer records, String file) throws RocksDBException {
    try (Options options = new Options(rocks.options().database, rocks.options().history);
        EnvOptions environment = new EnvOptions(rocks.options().database);
        SstFileWriter table = new SstFileWriter(environment, options)) {
      table.open(file);
      while (records.hasRemaining()) {
        byte[] key = next(records);
        table.put(key, next(records));
      }
      table.finish();
    }
  }

  private static byte[] next(ByteBuffer records) {
    byte[] bytes = new byte[records.getInt()];
    records.get(bytes);
    return bytes;
  }

  private void ingest(String file) throws RocksDBException {
    try (IngestExternalFileOptions how = new IngestExternalFileOptions()) {
      try {
        rocks.db.ingestExternalFile(rocks.family(Space.KEY), List.of(file), how.setMoveFiles(true));
      } catch (RocksDBException e) {
        if (!ReadFailures.isRefusedLink(e)) {
          throw e;
        }
        // RocksDB moves a file with a hard link, which some file systems refuse.
        rocks.db.ingestExternalFile(
            rocks.family(Space.KEY), List.of(file), how.setMoveFiles(false));
      }
    }
  }
}
