package dev.balsa.raft.node;

import dev.balsa.raft.HardState;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.Recovered;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongFunction;

/** An opened log, and the state from which Raft continues with it and the state machine. */
record NodeRecovery(Wal wal, RestoredState restored) {

  /** See {@link RaftNode.Builder#open}. */
  static NodeRecovery open(
      Disk disk, Path directory, long memberId, LongFunction<SnapshotMetadata> recover)
      throws IOException {
    if (!Wal.exists(disk, directory)) {
      SnapshotMetadata position = recover.apply(0);
      RestoredState first =
          position.isEmpty() ? RestoredState.NOTHING : RestoredState.firstStart(position.members());
      if (position.index() != first.appliedIndex()) {
        throw new IOException(
            "the log in "
                + directory
                + " is missing, but the state machine is at index "
                + position.index());
      }
      byte[] metadata = new WalMetadata(memberId, 0).encode();
      return new NodeRecovery(
          Wal.create(disk, directory, WalConfig.DEFAULT, metadata, first), first);
    }
    Recovered log = Wal.open(disk, directory, WalConfig.DEFAULT);
    try {
      long owner = WalMetadata.decode(log.metadata()).nodeId();
      if (owner != memberId) {
        throw new IOException(
            "the log in " + directory + " belongs to member " + owner + ", not " + memberId);
      }
      return new NodeRecovery(log.wal(), restore(log, recover.apply(log.snapshot().index())));
    } catch (IOException | RuntimeException | Error e) {
      log.wal().close();
      throw e;
    }
  }

  private static RestoredState restore(Recovered log, SnapshotMetadata position)
      throws IOException {
    long first = log.snapshot().index();
    long last = first + log.entries().size();
    if (position.index() < first || position.index() > last) {
      throw new IOException(
          "the state machine is at index "
              + position.index()
              + ", but the log reaches from "
              + first
              + " to "
              + last);
    }
    // The commit index in the log is a hint and may be old; what was applied was committed.
    HardState state = log.hardState();
    HardState raised =
        new HardState(state.term(), state.vote(), Math.max(state.commit(), position.index()));
    return new RestoredState(
        raised, log.snapshot(), position.members(), log.entries(), position.index());
  }
}
