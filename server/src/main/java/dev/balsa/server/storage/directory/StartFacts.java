package dev.balsa.server.storage.directory;

import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.FirstEntries;
import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a start finds in a member's directories. {@link StartPolicy} says what each fact means.
 *
 * @param damage the summary of the recorded damage; empty if there is none
 * @param contents empty until log and store have been read
 */
public record StartFacts(
    boolean isFile,
    boolean unfinished,
    int format,
    boolean moveOrdered,
    boolean hasSetAside,
    String damage,
    Etcd etcd,
    LogState log,
    LogPlace logPlace,
    boolean duplicate,
    boolean storeUsed,
    Optional<Contents> contents) {

  public static final StartFacts OF_A_FILE =
      new StartFacts(
          true,
          false,
          0,
          false,
          false,
          "",
          Etcd.NONE,
          LogState.NOTHING,
          LogPlace.IN_MEMBER,
          false,
          false,
          Optional.empty());

  /** Whether the directory comes from etcd, and still needs a conversion. */
  public enum Etcd {
    NONE,
    OWNS,
    HALF_TAKEN_OVER
  }

  /** What the directory of the log has. */
  public enum LogState {
    NOTHING,
    OTHER_FILES_OF_A_LOG,
    PRESENT
  }

  /** Where the flags put the log. */
  public enum LogPlace {
    IN_MEMBER,
    SEPARATE,
    /** Separate, although {@code member/wal} has a log, too. */
    SEPARATE_BESIDE_ANOTHER
  }

  /**
   * What log and store say.
   *
   * @param logStart the index of the log's snapshot mark, up to which the store replaces it
   * @param strangers whether both name members, and have none in common
   * @param justRestored whether the store comes from a tool, and no member has run with it
   * @param removed whether the store says that the log's member was removed
   */
  public record Contents(
      long logStart,
      long logEnd,
      long applied,
      boolean strangers,
      boolean justRestored,
      boolean removed) {

    /**
     * Compares a log with a store.
     *
     * @param first the log's first entry, which counts if it has no mark; null if there is none
     * @param store null if there is none
     * @param hasRun whether the store has {@link DirectoryEntry#HAS_LOG}
     */
    public static Contents of(
        long memberId, SnapshotMetadata mark, Entry first, long logEnd, Store store, boolean hasRun)
        throws IOException {
      if (store == null || store.appliedIndex() == 0) {
        return new Contents(mark.index(), logEnd, 0, false, false, false);
      }
      Set<Long> inLog = new TreeSet<>(mark.members().voters());
      if (mark.isEmpty() && first != null && first.type() == EntryType.CONF_CHANGE) {
        inLog.add(ConfChangeCodec.decode(first.data()).memberId());
      }
      // A store has no cluster ID, but it remembers every member that its cluster has ever had.
      ClusterSnapshot cluster = ClusterState.load(store).snapshot();
      Set<Long> inStore = new TreeSet<>(cluster.removed());
      cluster.members().forEach(member -> inStore.add(member.id()));
      return new Contents(
          mark.index(),
          logEnd,
          store.appliedIndex(),
          !inLog.isEmpty()
              && !inStore.isEmpty()
              && !inStore.contains(memberId)
              && Collections.disjoint(inLog, inStore),
          !hasRun && store.view().appliedTerm() == FirstEntries.TERM,
          cluster.removed().contains(memberId));
    }
  }

  public boolean hasLog() {
    return log == LogState.PRESENT;
  }

  /** Adds what has been read from log and store. */
  public StartFacts with(Contents read) {
    return new StartFacts(
        isFile,
        unfinished,
        format,
        moveOrdered,
        hasSetAside,
        damage,
        etcd,
        log,
        logPlace,
        duplicate,
        storeUsed || read.applied() > 0,
        Optional.of(read));
  }
}
