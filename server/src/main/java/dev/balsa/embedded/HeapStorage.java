package dev.balsa.embedded;

import dev.balsa.server.ServerPlatform;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.store.HeapStoreLocation;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.net.SocketAddress;
import java.util.Optional;

/** Keeps a member's log and store on the heap. */
final class HeapStorage implements MemberStorage {

  /** Old segments are not needed here; short ones release their memory early. */
  static final WalConfig LOG =
      WalConfig.DEFAULT.withSegmentBytes(1 << 20).withAllocateAheadBytes(0);

  private final EmbeddedSettings settings;
  private final EmbeddedThreads threads;
  private final String name;

  /** Null for a member that reaches the others through its peer port. */
  private final LocalNetwork network;

  private MemoryDisk disk = new MemoryDisk();
  private HeapStoreLocation location;

  HeapStorage(
      EmbeddedSettings settings, EmbeddedThreads threads, String name, LocalNetwork network) {
    this.settings = settings;
    this.threads = threads;
    location = settings.newHeapStore();
    this.name = name;
    this.network = network;
  }

  @Override
  public synchronized ServerPlatform acquire(SocketAddress inProcessAddress, boolean listens) {
    Environment environment =
        new SystemEnvironment(name, SystemEnvironment.SYSTEM_CLOCK, disk, threads::forServer);
    return new ServerPlatform(
        environment,
        location,
        LOG,
        Optional.ofNullable(network).map(meeting -> meeting.port(environment)),
        Optional.ofNullable(inProcessAddress),
        listens,
        Optional.empty());
  }

  @Override
  public synchronized Disk disk() {
    return disk;
  }

  @Override
  public synchronized void discard() {
    disk = new MemoryDisk();
    location = settings.newHeapStore();
  }

  @Override
  public synchronized void release() {
    location = location.crashed(); // the store was flushed on close, so nothing is lost
  }

  @Override
  public void crash() {
    throw new IllegalStateException("fault injection requires EmbeddedBalsa.builder().breakable()");
  }

  @Override
  public Optional<Breakable> breakable() {
    return Optional.empty();
  }
}
