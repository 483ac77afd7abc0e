package dev.balsa.embedded;

import dev.balsa.server.ServerPlatform;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.store.MemoryStoreLocation;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.net.SocketAddress;
import java.util.Optional;

/**
 * Keeps a member's log and store on the heap, and injects faults into its disk, clock and threads.
 */
final class FaultInjectingStorage implements MemberStorage, MemberStorage.Breakable {

  private final EmbeddedThreads threads;
  private final String name;
  private final LocalNetwork network;
  private final ShiftedClock clock;
  private MemoryDisk kept = MemoryDisk.crashable();
  private MemoryStoreLocation location = new MemoryStoreLocation();
  private boolean full;

  /** The disk of the last start; null before the first, as are the next two fields. */
  private FillableDisk disk;

  private GatedEnvironment environment;
  private FaultGate gate;

  FaultInjectingStorage(
      EmbeddedSettings settings,
      EmbeddedThreads threads,
      String name,
      LocalNetwork network,
      ShiftedClock clock) {
    this.threads = threads;
    location = settings.newHeapStore();
    this.name = name;
    this.network = network;
    this.clock = clock;
  }

  @Override
  public synchronized ServerPlatform acquire(SocketAddress inProcessAddress, boolean listens) {
    gate = new FaultGate();
    disk = new FillableDisk(kept);
    disk.full(full);
    GatedEnvironment delegate =
        new GatedEnvironment(new SystemEnvironment(name, clock, disk, threads::forServer), gate);
    environment = delegate;
    return new ServerPlatform(
        delegate,
        location,
        HeapStorage.LOG,
        Optional.of(network.port(delegate)),
        Optional.ofNullable(inProcessAddress),
        listens,
        Optional.of(gate));
  }

  @Override
  public synchronized Disk disk() {
    return kept;
  }

  @Override
  public synchronized void discard() {
    kept = MemoryDisk.crashable();
    location = new MemoryStoreLocation();
  }

  @Override
  public synchronized void release() {
    location = location.crashed(); // the store was flushed on close, so nothing is lost
  }

  @Override
  public synchronized void crash() {
    gate.close(); // log and store must be from the same moment
    kept = kept.crashed();
    location = location.crashed();
    gate.kill();
  }

  @Override
  public Optional<Breakable> breakable() {
    return Optional.of(this);
  }

  @Override
  public synchronized void pause() {
    gate.close();
  }

  @Override
  public synchronized boolean isPaused() {
    return gate != null && gate.isClosed();
  }

  @Override
  public synchronized void resume() {
    if (gate != null) {
      gate.open();
    }
  }

  @Override
  public synchronized void diskFull(boolean isFull) {
    full = isFull;
    if (disk != null) {
      disk.full(isFull);
    }
  }

  @Override
  public synchronized void onClockChanged() {
    if (environment != null) {
      environment.wakeAll();
    }
  }
}
