package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.StoredPosition;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.SnapshotMetadata;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Keeps a store on the heap, for simulations and for members whose data need not outlive the
 * process. {@link #crashed} simulates what remains after a crash.
 */
public class MemoryStoreLocation implements StoreLocation {

  /** The data of the store. */
  private MemoryBackend backend;

  /** A complete received snapshot that is not known to be installed; null if there is none. */
  private MemoryBackend received;

  /** The data that are marked as independent; null if none are. */
  private MemoryBackend independent;

  private PreparedStore prepared;
  private Store store;
  private boolean closed;

  /** The store of a member that has never run. */
  public MemoryStoreLocation() {
    this(new MemoryBackend());
  }

  /** A location with existing data. */
  public MemoryStoreLocation(MemoryBackend backend) {
    this.backend = backend;
  }

  /**
   * Simulates a crash: returns what the next start finds, which is all flushed data and a
   * completely received snapshot. Closes this location.
   */
  public synchronized MemoryStoreLocation crashed() {
    return closeInto(new MemoryStoreLocation(backend.crashed()));
  }

  /** Gives a copy of this location, which must not be open, the snapshot that it has received. */
  protected final synchronized void copyReceivedTo(MemoryStoreLocation copy) throws IOException {
    copy.received = received == null ? null : read(bytes(received));
  }

  /** Closes this location, and passes a received snapshot on to its successor. */
  protected final synchronized <H extends MemoryStoreLocation> H closeInto(H successor) {
    closed = true;
    ((MemoryStoreLocation) successor).received = received == null ? null : received.crashed();
    if (backend.equals(independent)) {
      ((MemoryStoreLocation) successor).independent = successor.backend();
    }
    return successor;
  }

  @Override
  public synchronized boolean isIndependent(long memberId) {
    return backend.equals(independent);
  }

  @Override
  public synchronized void markIndependent(long memberId) {
    independent = backend;
  }

  /** The data of the store. */
  protected final synchronized MemoryBackend backend() {
    return backend;
  }

  /** Whether the location is closed, or a received snapshot is about to replace the store. */
  protected final synchronized boolean isDone() {
    return closed || received != null;
  }

  /** Wraps the backend that the store uses; simulations may add faults here. */
  protected Backend wrapBackend(MemoryBackend real) {
    return real;
  }

  /** The records of stored data, if they are stored in another form. */
  protected Backend readable(MemoryBackend stored) {
    return stored;
  }

  /** The snapshot's bytes for another member; simulations may change them. */
  protected byte[] filterSent(MemoryBackend copy, byte[] bytes) throws IOException {
    return bytes;
  }

  /** Called with the bytes of a snapshot from another member. */
  protected void snapshotReceived(byte[] copy) {
    // nothing to do
  }

  @Override
  public synchronized Store open(long logMarkIndex) {
    if (received != null) {
      if (StoredPosition.of(readable(backend)).appliedIndex() < logMarkIndex) {
        backend = received;
      }
      received = null;
    }
    store = Store.open(wrapBackend(backend), caches());
    return store;
  }

  @Override
  public synchronized StoreLocation.Outgoing copy() throws IOException {
    requireOpen();
    byte[] bytes = storedBytes();
    MemoryBackend copy = read(bytes);
    byte[] sent = filterSent(copy, bytes);
    return new Copy(SnapshotRecordStream.markOf(readable(copy)), sent);
  }

  /** Everything that the store has published, as bytes. */
  protected final synchronized byte[] storedBytes() throws IOException {
    store.snapshot().close(); // which makes the store write the batches that it holds back
    return bytes(backend);
  }

  /** Everything in a backend, as bytes. */
  protected static byte[] bytes(MemoryBackend backend) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    backend.writeTo(out);
    return out.toByteArray();
  }

  /** A backend with the content of {@link #bytes}. */
  protected static MemoryBackend read(byte[] bytes) throws IOException {
    try {
      return MemoryBackend.readFrom(new ByteArrayInputStream(bytes), "a snapshot of a store");
    } catch (MvccException damaged) {
      throw new IOException(damaged.getMessage(), damaged);
    }
  }

  @Override
  public synchronized StoreLocation.Incoming receive(SnapshotMetadata mark, long sizeBytes)
      throws IOException {
    requireOpen();
    return new Arriving(Math.toIntExact(sizeBytes));
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("the store is closed");
    }
  }

  @Override
  public synchronized void installed() {
    if (!closed) {
      backend = received;
      received = null;
      store.closeRetired();
    }
  }

  @Override
  public synchronized void discard(PreparedStore copy) {
    copy.close();
    received = null;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      if (prepared != null) {
        prepared.close();
      }
      if (store != null) {
        store.close();
      }
    }
  }

  /** A snapshot in memory. */
  private static final class Copy implements StoreLocation.Outgoing {
    private final SnapshotMetadata mark;
    private final byte[] bytes;
    private int position;

    private Copy(SnapshotMetadata mark, byte[] bytes) {
      this.mark = mark;
      this.bytes = bytes;
    }

    @Override
    public SnapshotMetadata mark() {
      return mark;
    }

    @Override
    public long sizeBytes() {
      return bytes.length;
    }

    @Override
    public byte[] next(int maxBytes) {
      if (position == bytes.length) {
        return null;
      }
      int from = position;
      position = Math.min(bytes.length, from + maxBytes);
      return Arrays.copyOfRange(bytes, from, position);
    }

    @Override
    public void close() {
      // there is only memory
    }
  }

  private final class Arriving implements StoreLocation.Incoming {
    private final ByteArrayOutputStream bytes;

    private Arriving(int sizeBytes) {
      this.bytes = new ByteArrayOutputStream(sizeBytes);
    }

    @Override
    public void write(byte[] part) {
      bytes.writeBytes(part);
    }

    @Override
    public PreparedStore finish() throws IOException {
      synchronized (MemoryStoreLocation.this) {
        requireOpen();
        byte[] whole = bytes.toByteArray();
        snapshotReceived(whole);
        MemoryBackend copy = read(whole);
        prepared = PreparedStore.open(wrapBackend(copy), caches());
        received = copy;
        return prepared;
      }
    }

    @Override
    public void close() {
      // there is only memory
    }
  }

  /** The sizes of the store's caches. */
  protected StoreConfig caches() {
    return StoreConfig.DEFAULT;
  }
}
