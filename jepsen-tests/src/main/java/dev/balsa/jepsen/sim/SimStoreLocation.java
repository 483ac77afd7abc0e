package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.ByteText;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.storage.store.MemoryStoreLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A simulated member's store on the heap, with injection points wherever data is read, copied or
 * left after a crash.
 */
final class SimStoreLocation extends MemoryStoreLocation {

  private final Machine machine;
  private Store store;
  private boolean orderly;

  SimStoreLocation(Machine machine) {
    this(machine, new MemoryBackend());
  }

  private SimStoreLocation(Machine machine, MemoryBackend backend) {
    super(backend);
    this.machine = machine;
  }

  /** A location with a copy of the data; this one must not be open. */
  SimStoreLocation duplicate() {
    return duplicateFor(machine);
  }

  SimStoreLocation duplicateFor(Machine owner) {
    try {
      SimStoreLocation copy = new SimStoreLocation(owner, read(bytes(backend())));
      copyReceivedTo(copy);
      if (copy.isReplaced()) {
        machine.world.count("received snapshots copied");
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether a received snapshot is about to replace the store; only for an open location. */
  boolean isReplaced() {
    return isDone();
  }

  /** Changes stored records durably, without the store's knowledge. */
  void writeBehindTheStore(Batch change) {
    Backend stored = injectionPoints().backend(machine, backend());
    stored.write(change);
    stored.flush();
  }

  private InjectionPoints injectionPoints() {
    return machine.world.injectionPoints;
  }

  @Override
  public synchronized SimStoreLocation crashed() {
    return closeInto(new SimStoreLocation(machine, injectionPoints().survivor(backend(), orderly)));
  }

  @Override
  public synchronized Store open(long logMarkIndex) {
    store = super.open(logMarkIndex);
    return store;
  }

  @Override
  public void noteLog() throws IOException {
    machine.noteLog();
  }

  @Override
  protected Backend wrapBackend(MemoryBackend real) {
    return new DamageFaults.DamagedBlock(injectionPoints().backend(machine, real));
  }

  @Override
  protected Backend readable(MemoryBackend stored) {
    return injectionPoints().readable(stored);
  }

  @Override
  protected byte[] filterSent(MemoryBackend copy, byte[] bytes) throws IOException {
    injectionPoints().copied(copy);
    machine.world.count("snapshots copied");
    return bytes(copy);
  }

  @Override
  protected void snapshotReceived(byte[] copy) {
    machine.corruptReceivedFile(copy);
  }

  @Override
  public synchronized void installed() {
    super.installed();
    machine.world.count("snapshots installed");
  }

  @Override
  public synchronized void close() {
    orderly = true;
    super.close();
  }

  /** Every key of a view, in the form of a history. */
  static List<KeyVersion> everything(View view) {
    return view.range(Op.Range.of(KeyRange.from(new byte[] {0}), 0)).kvs().stream()
        .map(
            kv ->
                new KeyVersion(
                    ByteText.of(kv.key()),
                    ByteText.of(kv.value()),
                    kv.createRevision(),
                    kv.modRevision(),
                    kv.version(),
                    kv.lease()))
        .toList();
  }

  /**
   * Compares the store in memory with one that is loaded from the backend's current records.
   *
   * @return the difference; null if there is none, or if a snapshot is replacing the store
   */
  String difference() throws IOException {
    if (isDone()) {
      return null;
    }
    try (Store again = Store.open(readable(read(storedBytes())), StoreConfig.DEFAULT)) {
      View now = store.view();
      View rebuilt = again.view();
      if (now.revision() != rebuilt.revision()) {
        return "revision " + now.revision() + " in memory, " + rebuilt.revision() + " stored";
      } else if (now.stateHash() != rebuilt.stateHash()) {
        return "the hash of the state in memory is not the one stored";
      } else if (!everything(now).equals(everything(rebuilt))) {
        return "the keys in memory are not the keys stored";
      }
      return null;
    }
  }
}
