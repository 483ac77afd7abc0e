package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalDamagedException;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Checks a log from its first to its last record. */
final class LogCheck {

  private String problem;
  private String tornAt;
  private long records;

  private long lastIndex;
  private long memberId;
  private Entry first;
  private SnapshotMetadata mark = SnapshotMetadata.EMPTY;
  private HardState state = HardState.EMPTY;

  private LogCheck() {}

  static LogCheck read(Disk disk, Path walDir) throws IOException {
    LogCheck check = new LogCheck();
    try (WalReader reader = WalReader.openPreallocated(disk, walDir, WalConfig.DEFAULT)) {
      for (WalRecord record = reader.next(); record != null; record = reader.next()) {
        check.note(record);
      }
      if (reader.torn() != null) {
        check.tornAt = reader.torn().file() + " at byte " + reader.torn().offset();
      }
    } catch (WalDamagedException e) {
      check.problem = e.getMessage();
    }
    return check;
  }

  private void note(WalRecord record) {
    records++;
    try {
      switch (record.type()) {
        case ENTRY -> {
          lastIndex = record.entry().index();
          first = first == null ? record.entry() : first;
        }
        case STATE -> state = record.hardState();
        case SNAPSHOT -> {
          mark = record.snapshot().index() > mark.index() ? record.snapshot() : mark;
          lastIndex = Math.max(lastIndex, mark.index());
        }
        case METADATA -> memberId = record.metadata().nodeId();
        default -> {
          // nothing to record
        }
      }
    } catch (IllegalArgumentException e) {
      problem = record.file() + " at byte " + record.offset() + ": " + e.getMessage();
    }
  }

  /** The damage, with file and offset; null if there is none. */
  String problem() {
    return problem;
  }

  /** The index up to which a store replaces the log. */
  long markIndex() {
    return mark.index();
  }

  String summary() {
    return records
        + " records, entries "
        + (first == null ? 0 : first.index())
        + " to "
        + lastIndex
        + ", mark at "
        + mark.index()
        + ", term "
        + state.term()
        + ", committed "
        + state.commit()
        + (tornAt == null ? "" : ", torn write at the end (" + tornAt + ")");
  }

  /**
   * What this log and a store say.
   *
   * @param store null if there is none
   */
  StartFacts.Contents contentsWith(Store store, boolean hasRun) throws IOException {
    return StartFacts.Contents.of(memberId, mark, first, lastIndex, store, hasRun);
  }
}
