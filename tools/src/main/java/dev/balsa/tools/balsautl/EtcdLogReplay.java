package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.TokenProvider;
import dev.balsa.tools.waldump.EntryDecoder;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Replays the entries of an etcd's log that are missing from its bbolt file. etcd commits its file
 * every 100 ms or 10,000 changes, so after a crash the end of the log must be applied again.
 *
 * <p>All entries are applied. The log records the commit index lazily, so an acknowledged entry may
 * not be marked as committed yet; a restarting etcd keeps them all, too.
 */
final class EtcdLogReplay {

  /** More than etcd ever leaves; a longer rest means that the bbolt file is from elsewhere. */
  private static final long MAX_BYTES = 1L << 30;

  private static final int ENTRIES_PER_BATCH = 512;

  private final long fileIndex;

  /**
   * The entries after {@link #fileIndex}; a later entry replaces an earlier one of the same index.
   */
  private final List<Entry> entries = new ArrayList<>();

  private long bytes;
  private long commit;
  private long lastTerm;
  private long lastIndex;
  private long clusterId;

  private EtcdLogReplay(long fileIndex) {
    this.fileIndex = fileIndex;
  }

  /**
   * Reads the end of a log.
   *
   * @param fileIndex index of the last entry in the bbolt file
   * @throws dev.balsa.wal.WalDamagedException if the log is damaged
   */
  static EtcdLogReplay read(Disk disk, Path walDir, long fileIndex) throws IOException {
    EtcdLogReplay tail = new EtcdLogReplay(fileIndex);
    try (WalReader reader = WalReader.open(disk, walDir)) {
      for (WalRecord record = reader.next(); record != null; record = reader.next()) {
        switch (record.type()) {
          case ENTRY -> tail.add(record.entry());
          case STATE -> tail.note(record.hardState());
          case SNAPSHOT -> tail.note(record.snapshot());
          case METADATA -> tail.clusterId = record.metadata().clusterId();
          case CRC -> {} // not about entries
        }
      }
    } catch (IllegalArgumentException e) {
      throw new UtlException("the log in " + walDir + " is damaged: " + e.getMessage(), e);
    }
    return tail;
  }

  /**
   * Whether this log is more up-to-date than another one (Raft paper, section 5.4.1). Among the
   * logs of a majority, the most up-to-date one has every acknowledged entry.
   */
  boolean isAheadOf(EtcdLogReplay other) {
    return lastTerm != other.lastTerm ? lastTerm > other.lastTerm : lastIndex > other.lastIndex;
  }

  private void add(Entry entry) throws UtlException {
    lastTerm = entry.term();
    lastIndex = entry.index();
    if (entry.index() <= fileIndex) {
      return;
    }
    int at = Math.toIntExact(entry.index() - fileIndex - 1);
    if (at > entries.size()) {
      throw new UtlException(
          "the bbolt file and the log do not match: the file ends at index "
              + fileIndex
              + ", but the log continues at index "
              + entry.index());
    }
    while (entries.size() > at) {
      bytes -= entries.remove(entries.size() - 1).sizeBytes();
    }
    entries.add(entry);
    bytes += entry.sizeBytes();
    if (bytes > MAX_BYTES) {
      throw new UtlException(
          "the log is more than 1 GiB ahead of the bbolt file: start and stop etcd once so"
              + " that it updates the file");
    }
  }

  private void note(HardState state) {
    commit = Math.max(commit, state.commit());
  }

  private void note(SnapshotMetadata mark) {
    commit = Math.max(commit, mark.index());
    if (mark.index() > lastIndex) {
      lastTerm = mark.term();
      lastIndex = mark.index();
    }
  }

  long clusterId() {
    return clusterId;
  }

  /** The end of the log, for people. */
  String end() {
    return "index " + lastIndex + " of term " + lastTerm;
  }

  /** The number of entries after the recorded commit index. */
  int undecided() {
    return (int) entries.stream().filter(entry -> entry.index() > commit).count();
  }

  int size() {
    return entries.size();
  }

  /**
   * Applies the entries.
   *
   * @throws UtlException if this version does not support one of them
   */
  void replay(Store store) throws IOException {
    TokenProvider none = AuthConfig.TokenKind.none().create(null, null);
    AuthState auth = AuthState.load(store, none);
    Applier applier =
        new Applier(store, ClusterState.load(store), auth, ApplyRules.ofUnknownEtcd());
    for (int from = 0; from < entries.size(); from += ENTRIES_PER_BATCH) {
      List<Entry> batch = entries.subList(from, Math.min(from + ENTRIES_PER_BATCH, entries.size()));
      store.beginBatch();
      for (Entry entry : batch) {
        applyEntry(applier, entry);
      }
      Entry last = batch.get(batch.size() - 1);
      store.commitBatch(last.index(), last.term());
    }
  }

  private static void applyEntry(Applier applier, Entry entry) throws UtlException {
    if (entry.type() != EntryType.NORMAL || entry.sizeBytes() == 0) {
      return; // the old cluster's membership is not taken over
    }
    String kind = EntryDecoder.decode(entry).kind();
    if (kind.equals("v2")) {
      return; // members and versions of the old cluster, as written by etcd before 3.6
    }
    try {
      applier.apply(entry.index(), entry.data());
    } catch (IllegalStateException e) {
      throw new UtlException(
          "log entry "
              + entry.index()
              + " ("
              + kind
              + ") is not in the bbolt file yet and cannot be applied offline: start and stop"
              + " etcd once so that it updates the file",
          e);
    }
  }
}
