package dev.balsa.embedded;

import dev.balsa.server.ServerPlatform;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.wal.RecordType;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where a member keeps its data, and the platform on which each start runs. */
interface MemberStorage {

  /** Returns the platform for one start. */
  ServerPlatform acquire(SocketAddress inProcessAddress, boolean listens);

  /** Returns the disk that holds the member's log, which may be encrypted there. */
  Disk disk();

  /**
   * Returns the disk as the stopped member reads it, without encryption.
   *
   * @throws IOException if the settings lack the key
   */
  default Disk decryptedDisk() throws IOException {
    return disk();
  }

  /** Returns the member and the cluster that the log belongs to; null if there is no log. */
  default WalMetadata owner(BalsaConfig config) throws IOException {
    if (!Wal.exists(disk(), config.walDir())) {
      return null;
    }
    try (WalReader log = WalReader.open(decryptedDisk(), config.walDir())) {
      for (WalRecord each = log.next(); each != null; each = log.next()) {
        if (each.type() == RecordType.METADATA) {
          return each.metadata();
        }
      }
    }
    return null;
  }

  /** Completes with the reason if the start after the last {@link #acquire} can never finish. */
  default CompletableFuture<String> startFailure() {
    return new CompletableFuture<>();
  }

  /**
   * Locks the files of the stopped member, if it has any.
   *
   * @throws IOException if another server is using them
   */
  default Closeable lock() throws IOException {
    return () -> {};
  }

  /**
   * Leaves a stopped member without log and store; the caller holds the {@link #lock}. Files are
   * set aside, because they may be the last copy if the cluster was recovered from older data.
   */
  void discard() throws IOException;

  /** Called when the member has stopped gracefully. */
  void release();

  /**
   * Simulates a power failure while the member runs and after its clients were disconnected: data
   * that were not synced are lost, and the member does nothing any more. The member itself is
   * closed afterwards.
   */
  void crash();

  /** Returns the fault injection of this place; empty if it was not requested. */
  Optional<Breakable> breakable();

  /** Injects faults into one member. */
  interface Breakable {

    /** Pauses all work of the member, like a suspended process. Returns when it stands still. */
    void pause();

    /** Whether the member is paused. */
    boolean isPaused();

    /** Resumes the member. */
    void resume();

    /** Sets whether every further write to its disk fails for lack of space. */
    void diskFull(boolean full);

    /** Wakes the member's agents, so that they look at the clock. */
    void onClockChanged();
  }
}
