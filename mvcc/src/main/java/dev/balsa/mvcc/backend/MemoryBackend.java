package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * A backend on the heap, for tests, simulations and stores that need not survive the process. It
 * simulates durability: flushed content survives {@link #crashed()}, the rest is lost.
 *
 * <p>A checkpoint is one file: the eight bytes {@code BALSAMEM}, then for each record its space (1
 * byte), key length, key, value length and value (4-byte big-endian lengths), then the byte 0xff
 * and the CRC-32C (8 bytes) of everything before.
 */
public final class MemoryBackend implements Backend {

  private static final String CHECKPOINT_FILE = "memory.checkpoint";
  private static final long MAGIC = 0x42414c53414d454dL;
  private static final int END = 0xff;

  private final List<ConcurrentNavigableMap<byte[], byte[]>> live = emptySpaces();
  private final AtomicLong liveBytes = new AtomicLong();
  private final AtomicLong liveRecords = new AtomicLong();
  private volatile int recordOverhead;

  /** Guards the two fields below; held by the writer and by flush, never by readers. */
  private final Object durability = new Object();

  private final List<ConcurrentNavigableMap<byte[], byte[]>> durable = emptySpaces();
  private final List<Undurable> undurable = new ArrayList<>();

  private final ScratchSpace scratch;

  private volatile boolean closed;

  /** Creates an empty backend. */
  public MemoryBackend() {
    this(ScratchSpace.NONE);
  }

  /** Creates an empty backend with scratch space, like one on disk. */
  public MemoryBackend(ScratchSpace scratch) {
    this.scratch = scratch;
  }

  /** A record that is written but not flushed; a null value is a deletion. */
  private record Undurable(Space space, byte[] key, byte[] value) {}

  private static List<ConcurrentNavigableMap<byte[], byte[]>> emptySpaces() {
    List<ConcurrentNavigableMap<byte[], byte[]>> spaces = new ArrayList<>();
    for (int i = 0; i < Space.count(); i++) {
      spaces.add(new ConcurrentSkipListMap<>(Arrays::compareUnsigned));
    }
    return spaces;
  }

  /** Opens a copy of a {@link #checkpoint}. */
  public static MemoryBackend open(Path directory) {
    Path file = directory.resolve(CHECKPOINT_FILE);
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      return readFrom(in, file.toString());
    } catch (IOException e) {
      throw new MvccException(
          MvccException.Kind.STORAGE, "cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads a backend written by {@link #writeTo}; all of its content is flushed.
   *
   * @param source name of the source, for messages
   * @throws MvccException CORRUPT if the bytes are damaged
   */
  public static MemoryBackend readFrom(InputStream bytes, String source) throws IOException {
    MemoryBackend backend = new MemoryBackend();
    CRC32C crc = new CRC32C();
    try {
      backend.readCheckpoint(new DataInputStream(new CheckedInputStream(bytes, crc)), crc, source);
    } catch (EOFException e) {
      throw damaged(source, "unexpected end of file");
    }
    backend.flush();
    return backend;
  }

  private void readCheckpoint(DataInputStream in, CRC32C crc, String source) throws IOException {
    if (in.readLong() != MAGIC) {
      throw damaged(source, "invalid checkpoint header");
    }
    Batch batch = new Batch();
    for (int space = in.readUnsignedByte(); space != END; space = in.readUnsignedByte()) {
      if (space >= Space.count()) {
        throw damaged(source, "unknown space");
      }
      byte[] key = readArray(in, source);
      batch.put(Space.of(space), key, readArray(in, source));
      write(batch);
      batch.clear();
    }
    long computed = crc.getValue();
    if (in.readLong() != computed) {
      throw damaged(source, "checksum mismatch");
    }
  }

  private static byte[] readArray(DataInputStream in, String source) throws IOException {
    int length = in.readInt();
    if (length < 0) {
      throw damaged(source, "negative length");
    }
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return bytes;
  }

  private static MvccException damaged(String source, String reason) {
    return new MvccException(MvccException.Kind.CORRUPT, source + " is damaged: " + reason);
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    checkOpen();
    return live.get(space.number()).get(key);
  }

  @Override
  public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
    checkOpen();
    if (from != null && to != null && Arrays.compareUnsigned(from, to) >= 0) {
      return;
    }
    ConcurrentNavigableMap<byte[], byte[]> map = live.get(space.number());
    if (from != null) {
      map = map.tailMap(from, true);
    }
    if (to != null) {
      map = map.headMap(to, false);
    }
    for (Map.Entry<byte[], byte[]> entry : map.entrySet()) {
      if (!visitor.visit(entry.getKey(), entry.getValue())) {
        return;
      }
    }
  }

  @Override
  public void write(Batch batch) {
    checkOpen();
    synchronized (durability) {
      batch.forEach(
          new Batch.Handler() {
            @Override
            public void put(Space space, byte[] key, byte[] value) {
              set(space, key, value);
            }

            @Override
            public void delete(Space space, byte[] key) {
              set(space, key, null);
            }

            @Override
            public void deleteVersions(byte[] from, byte[] to) {
              for (byte[] key : live.get(Space.KEY.number()).subMap(from, to).keySet()) {
                set(Space.KEY, key, null);
              }
            }
          });
    }
  }

  private void set(Space space, byte[] key, byte[] value) {
    ConcurrentNavigableMap<byte[], byte[]> map = live.get(space.number());
    byte[] before = value == null ? map.remove(key) : map.put(key, value);
    long grown = value == null ? 0 : key.length + value.length;
    long shrunk = before == null ? 0 : key.length + before.length;
    liveBytes.addAndGet(grown - shrunk);
    liveRecords.addAndGet((value == null ? 0 : 1) - (before == null ? 0 : 1));
    undurable.add(new Undurable(space, key, value));
  }

  @Override
  public void flush() {
    checkOpen();
    synchronized (durability) {
      for (Undurable record : undurable) {
        ConcurrentNavigableMap<byte[], byte[]> map = durable.get(record.space().number());
        if (record.value() == null) {
          map.remove(record.key());
        } else {
          map.put(record.key(), record.value());
        }
      }
      undurable.clear();
    }
  }

  /** The backend as found after a crash, with the flushed content only. Closes this backend. */
  public MemoryBackend crashed() {
    MemoryBackend survivor = new MemoryBackend(scratch);
    synchronized (durability) {
      closed = true;
      Batch batch = new Batch();
      for (int i = 0; i < Space.count(); i++) {
        Space space = Space.of(i);
        durable.get(i).forEach((key, value) -> batch.put(space, key, value));
        survivor.write(batch);
        batch.clear();
      }
    }
    survivor.flush();
    return survivor;
  }

  @Override
  public void checkpoint(Path directory) {
    checkOpen();
    try {
      Files.createDirectory(directory);
      Path file = directory.resolve(CHECKPOINT_FILE);
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
        writeTo(out);
      }
    } catch (IOException e) {
      throw new MvccException(
          MvccException.Kind.STORAGE,
          "cannot write a checkpoint to " + directory + ": " + e.getMessage(),
          e);
    }
  }

  /** Writes a consistent copy of the current content; does not close the stream. */
  public void writeTo(OutputStream target) throws IOException {
    checkOpen();
    CRC32C crc = new CRC32C();
    DataOutputStream out = new DataOutputStream(new CheckedOutputStream(target, crc));
    synchronized (durability) {
      writeCheckpoint(out, crc);
    }
    out.flush();
  }

  private void writeCheckpoint(DataOutputStream out, CRC32C crc) throws IOException {
    out.writeLong(MAGIC);
    for (int i = 0; i < Space.count(); i++) {
      for (Map.Entry<byte[], byte[]> entry : live.get(i).entrySet()) {
        out.writeByte(i);
        out.writeInt(entry.getKey().length);
        out.write(entry.getKey());
        out.writeInt(entry.getValue().length);
        out.write(entry.getValue());
      }
    }
    out.writeByte(END);
    out.writeLong(crc.getValue());
  }

  @Override
  public BackendSnapshot snapshot() {
    checkOpen();
    synchronized (durability) {
      return new MemorySnapshot(live, () -> closed);
    }
  }

  @Override
  public void defragment(long historyRecords) {
    checkOpen();
  }

  /** Adds this many bytes for each record to the size, for the objects that hold it on the heap. */
  public void countRecordOverhead(int bytes) {
    recordOverhead = bytes;
  }

  @Override
  public long sizeBytes() {
    return liveBytes.get() + liveRecords.get() * recordOverhead;
  }

  @Override
  public long sizeInUseBytes(long historyRecords) {
    return sizeBytes();
  }

  @Override
  public void discard() {
    closed = true;
  }

  @Override
  public ScratchSpace scratch() {
    return scratch;
  }

  @Override
  public void close() {
    if (!closed) {
      flush();
      closed = true;
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new MvccException(MvccException.Kind.CLOSED, "the backend is closed");
    }
  }
}
