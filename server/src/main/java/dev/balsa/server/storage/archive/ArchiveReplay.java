package dev.balsa.server.storage.archive;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AlarmRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.PooledLeases;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Applies archived log entries to the state of a backup, with the same code that members use.
 *
 * <p>Membership is not restored: a restored cluster gets new members.
 */
public final class ArchiveReplay {

  private static final int ENTRIES_PER_BATCH = 512;
  private static final int COMPACTION_STEP = 10_000;

  /** The learner limit only affects membership, which is not restored. */
  private static final int ANY_LEARNERS = -1;

  private final Store store;
  private final ClusterState cluster;
  private final AuthState auth;
  private final EtcdMode etcdMode;
  private final Applier applier;
  private final RevisionTimeRecorder times;

  /** When the entries were applied, for entries without a time of their own. */
  private long wallMillis;

  /** When the last entry of their chunk was applied. */
  private long endMillis;

  private final long lastRevision;
  private final BiConsumer<Long, AppliedEntry> listener;
  private long index;
  private boolean compacted;

  /**
   * @param store with the state of the backup
   * @param origin the origin of the log
   * @param index of the last entry that is in the state
   * @param lastRevision after which nothing is applied
   * @param listener called for every entry, with its index
   */
  public ArchiveReplay(
      Store store,
      ChunkHeader.Origin origin,
      long index,
      long lastRevision,
      BiConsumer<Long, AppliedEntry> listener) {
    this.store = store;
    this.index = index;
    this.lastRevision = lastRevision;
    this.listener = listener;
    this.cluster = ClusterState.load(store);
    this.etcdMode =
        EtcdMode.of(
            origin.etcdRelease(), ANY_LEARNERS, origin.minLeaseSeconds(), cluster::snapshot);
    this.auth = AuthState.load(store, AuthConfig.TokenKind.none().create(null, null));
    this.applier = new Applier(store, cluster, auth, etcdMode.rules());
    this.times = new RevisionTimeRecorder(store, new ReplayClock());
  }

  /**
   * Whether an entry changes nothing that a restore brings back. Leases start again, from their
   * dates or with their full time, and clients log in again.
   */
  static boolean ignores(Entry entry) {
    if (entry.type() != EntryType.NORMAL) {
      return false;
    }
    try {
      var request = CommandCodec.decode(entry.data());
      CommandKind kind = CommandKind.of(request);
      return kind != null
          && switch (kind) {
            case LEASE_CHECKPOINT -> request.getLeaseCheckpoint().getCheckpointsCount() == 0;
            case ALARM -> request.getAlarm().getAction() == AlarmRequest.AlarmAction.GET;
            case AUTHENTICATE,
                AUTH_STATUS,
                AUTH_USER_GET,
                AUTH_USER_LIST,
                AUTH_ROLE_GET,
                AUTH_ROLE_LIST ->
                true;
            default -> false;
          };
    } catch (InvalidProtocolBufferException other) {
      return false;
    }
  }

  /** Whether the entries so far have no times, because a move from etcd was unfinished. */
  public boolean isMoveUnfinished() {
    return etcdMode.isOn();
  }

  /** Whether the requested revision has been reached. */
  public boolean isDone() {
    return store.revision() >= lastRevision;
  }

  /**
   * Applies the next entries.
   *
   * @param entries in log order; those that are already in the state are skipped
   * @param lastIndex after which nothing is applied
   * @param header the header of their chunk
   * @throws IllegalStateException if there is a gap in the log, or an entry cannot be applied
   */
  public void apply(ChunkHeader header, List<Entry> entries, long lastIndex) {
    wallMillis = header.marks().get(0).wallMillis();
    endMillis = header.marks().getLast().wallMillis();
    int at = 0;
    while (at < entries.size() && entries.get(at).index() <= lastIndex && !isDone()) {
      store.beginBatch();
      Entry last = null;
      for (int i = 0;
          i < ENTRIES_PER_BATCH && at < entries.size() && !isDone() && !compacted;
          i++) {
        Entry next = entries.get(at);
        if (next.index() > lastIndex) {
          break;
        }
        at++;
        if (next.index() > index) {
          apply(next);
        }
        last = next;
      }
      applier.endBatch();
      store.commitBatch(Math.max(index, last.index()), last.term());
      removeCompacted();
    }
  }

  private void apply(Entry next) {
    if (next.index() != index + 1) {
      throw new IllegalStateException(
          "unexpected entry " + next.index() + "; expected " + (index + 1));
    }
    index = next.index();
    if (next.type() == EntryType.NORMAL && next.sizeBytes() > 0) {
      times.entry(next.term(), next.data());
      AppliedEntry applied = applier.apply(index, next.data());
      record(applied, auth.snapshot().isEnabled() ? next.data() : null);
      if (applied.kind() == CommandKind.AUTOPILOT) {
        cluster.resetAutopilotForRestore();
      } else if (applied.kind() == CommandKind.LEASE_GRANT && !etcdMode.isOn()) {
        // The time of an entry that follows its backup within a second is in an earlier entry.
        boolean timed = times.loggedTerm() == next.term();
        PooledLeases.date(store, applied.leaseId(), timed ? times.loggedMillis() : endMillis);
      }
      compacted = applied.kind() == CommandKind.COMPACTION || RevisionRaise.isCommand(next.data());
      listener.accept(index, applied);
    }
  }

  private void record(AppliedEntry applied, byte[] dataWithUser) {
    if (applied.kind() == CommandKind.FINISH_MOVE
        && applied.outcome() instanceof CommandOutcome.Done done) {
      times.moveFinished(done.revision());
    } else if (!applied.events().isEmpty() && etcdMode.isOn()) {
      times.wroteAtUnknownTime(applied.eventRevision(), dataWithUser);
    } else if (!applied.events().isEmpty()) {
      times.wrote(applied.eventRevision(), dataWithUser);
    }
  }

  /**
   * Removes compacted revisions at once. Members do this between other work, with the same visible
   * result.
   */
  private void removeCompacted() {
    while (compacted && store.compactStep(COMPACTION_STEP) > 0) {
      // the next step
    }
    compacted = false;
  }

  /** The index of the last applied entry. */
  public long index() {
    return index;
  }

  /** A clock that shows the time at which the entries were applied. */
  private final class ReplayClock implements Clock {
    @Override
    public long nanoTime() {
      return wallMillis * 1_000_000;
    }

    @Override
    public long wallMillis() {
      return wallMillis;
    }
  }
}
