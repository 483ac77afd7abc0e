package dev.balsa.server.member.leases;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * Keeps the time of leases for the state machine: applies the {@link LeaseClock}, and on the leader
 * drives the {@link LeaseExpiryTracker} and the {@link LeaseCheckpointer}. Apply thread only.
 *
 * <p>A new leader continues the time of a lease that has a checkpoint. Any other lease was renewed
 * within the last seconds, so it gets its full time, and a checkpoint at once. After an outage, it
 * also shortens the pooled leases by their {@link LeaseDates}.
 *
 * <p>etcd's own checkpoints are removed by a renewal, for the sake of later leaders, but never
 * used: earlier releases renewed leases without removing them.
 */
public final class LeaseTimekeeper {

  /** Proposes commands that only count if this member still leads in the given term. */
  public interface Proposer {

    /** Whether a revocation would be proposed now. */
    boolean canRevoke();

    /** Proposes that a lease be revoked; the callback may run on any thread. */
    void revoke(
        long leaseId, long leaderTerm, Predicate<List<Entry>> isObsolete, Runnable whenDone);

    /** Proposes a checkpoint command; the callback may run on any thread. */
    void checkpoint(byte[] body, long leaderTerm, Consumer<CommandOutcome> whenDone);
  }

  /**
   * The settings.
   *
   * @param revokeRetryNanos when a revocation that has not been applied is proposed again
   * @param checkpoints whether this member adds and uses checkpoints when it leads
   */
  public record Settings(long electionNanos, long revokeRetryNanos, boolean checkpoints) {}

  private final Store store;
  private final Settings settings;
  private final BooleanSupplier supported;
  private final Proposer proposer;
  private final Clock time;
  private final LeaseClock clock;
  private final LeaseDates dates;
  private final OutageMonitor outages = new OutageMonitor();
  private final LeaseExpiryTracker tracker;
  private final LeaseCheckpointer checkpointer;
  private final RevocationPacer pacer = new RevocationPacer();
  private final LeaderWaitQueue waiting;

  /** Null unless this member leads. */
  private EmptyLeaseCollector collector;

  /** The term that this member has won, until it has applied that term's first entry; else 0. */
  private long electedTerm;

  private long electedNanos;

  /** A local time that is not before the moment that the lease clock shows. */
  private long clockReadNanos;

  /**
   * Loads the leases of a store.
   *
   * @param supported whether every possible leader removes checkpoints and confirms its leadership
   */
  public LeaseTimekeeper(
      Store store,
      RevisionTimeRecorder times,
      Settings settings,
      BooleanSupplier supported,
      Proposer proposer,
      Clock time) {
    this.store = store;
    this.settings = settings;
    this.supported = supported;
    this.proposer = proposer;
    this.time = time;
    clock = new LeaseClock(store);
    dates = new LeaseDates(store, clock, times);
    tracker = new LeaseExpiryTracker(settings.revokeRetryNanos());
    checkpointer = new LeaseCheckpointer(store, clock, tracker, proposer, this::addsCheckpoints);
    waiting = new LeaderWaitQueue(time);
    reload(time.nanoTime());
  }

  private boolean addsCheckpoints() {
    return settings.checkpoints() && supported.getAsBoolean();
  }

  LeaseExpiryTracker tracker() {
    return tracker;
  }

  LeaseCheckpointer checkpointer() {
    return checkpointer;
  }

  LeaderWaitQueue waiting() {
    return waiting;
  }

  OutageMonitor outages() {
    return outages;
  }

  long electionNanos() {
    return settings.electionNanos();
  }

  /** Adopts the contents of the store, after a snapshot has replaced them. */
  public void reload(long nowNanos) {
    clock.reload();
    dates.reload();
    clockReadNanos = nowNanos;
    tracker.replaced(store.leases().all(), nowNanos);
  }

  /**
   * Takes note of a command before its batch is visible, because other threads renew leases
   * meanwhile: a client that sees a lease revoked must not be able to renew it.
   */
  public void applied(Entry entry, AppliedEntry applied, long nowNanos) throws IOException {
    dates.update();
    if (applied.kind() == CommandKind.LEASE_CHECKPOINT) {
      boolean advanced =
          clock.apply(
              entry.index(), entry.data(), (id, idle) -> dates.date(id, entry.term(), idle));
      clockReadNanos = advanced ? nowNanos : clockReadNanos;
    } else if (applied.kind() == CommandKind.LEASE_GRANT
        && applied.outcome() instanceof CommandOutcome.LeaseGranted granted) {
      if (supported.getAsBoolean()) {
        clock.granted(granted.id(), entry.index());
      }
      dates.date(granted.id(), entry.term(), 0);
    } else if (applied.kind() == CommandKind.LEASE_REVOKE && applied.leaseId() != 0) {
      tracker.removeRevoked(applied.leaseId());
      pacer.remove(applied.leaseId());
      if (collector != null) {
        collector.revoked(applied.leaseId());
      }
    }
  }

  /**
   * Starts the time of a new lease, or answers the clients that waited for the end of one, now that
   * readers see a command and its answer is due.
   */
  public void published(AppliedEntry applied, long nowNanos) {
    if (applied.kind() == CommandKind.LEASE_GRANT
        && applied.outcome() instanceof CommandOutcome.LeaseGranted granted) {
      Lease lease = store.leases().get(granted.id());
      if (lease != null) { // unless the same batch has revoked it
        tracker.granted(lease.id(), lease.ttlSeconds(), nowNanos);
        checkpointer.watch(lease.id(), nowNanos);
        if (collector != null) {
          collector.granted(lease.id());
        }
        if (tracker.isPrimary() && store.leases().date(lease.id()) != 0) {
          tracker.checkpointIfIdle(lease.id(), nowNanos); // a renewal has to remove the date
        }
      }
    } else if (applied.kind() == CommandKind.LEASE_REVOKE && applied.leaseId() != 0) {
      tracker.notifyRevoked(applied.leaseId());
    }
  }

  /**
   * Notes that this member has gained or lost leadership.
   *
   * @param term 0 if it does not lead
   */
  public void onLeadershipChange(long term, long nowNanos) {
    electedTerm = term;
    electedNanos = nowNanos;
    tracker.demote();
    pacer.clear();
    collector = null;
    store.leases().onEmptied(id -> {});
    checkpointer.demote(EtcdError.NO_LEADER);
  }

  /** Takes the leases over once all entries of earlier leaders are applied. */
  public void promoteIfElected(long nowNanos) {
    if (electedTerm == 0 || store.view().appliedTerm() != electedTerm) {
      return;
    }
    // The old leader may have lived until just before its next tick.
    long uncountedNanos =
        Math.max(0, Math.min(nowNanos - clockReadNanos, LeaseCheckpointer.MAX_TICK_NANOS));
    Takeover takeover = new Takeover(uncountedNanos, outages.mayFollowOutage(nowNanos));
    tracker.promote(takeover, nowNanos, nowNanos + LeadershipCheck.OVERLAP_NANOS, electedTerm);
    checkpointer.promote(nowNanos, nowNanos - uncountedNanos, electedNanos);
    collector =
        new EmptyLeaseCollector(store.leases(), tracker.ids(), proposer, electedTerm, nowNanos);
    store.leases().onEmptied(collector::emptied);
    electedTerm = 0;
    waiting.resume();
  }

  /** Does a bounded part of the leader's work, and returns how much. */
  public int doWork(long nowNanos) {
    return tracker.queueInherited(nowNanos)
        + checkpointer.doWork(nowNanos)
        + (collector == null ? 0 : collector.doWork(nowNanos));
  }

  /** Whether renewals wait for {@link #doWork} to propose them. */
  public boolean hasWaitingRenewals() {
    return checkpointer.deadlineNanos() != Long.MAX_VALUE;
  }

  /** Proposes the revocation of expired leases, and returns their number. */
  public int expire(long nowNanos) {
    if (!proposer.canRevoke()) {
      return 0;
    }
    LongConsumer revoke =
        id ->
            proposer.revoke(
                id, tracker.term(), new ObsoleteExpiry(id, tracker, nowNanos), () -> {});
    List<Long> expired = tracker.expired(nowNanos);
    int count = 0;
    for (int i = 0; i < expired.size(); i++) {
      long id = expired.get(i);
      int keys = store.leases().keyCount(id);
      if (keys > 1) {
        pacer.add(id, keys, nowNanos);
      } else {
        pacer.remove(id);
        revoke.accept(id);
        count++;
      }
    }
    return count + pacer.release(nowNanos, revoke);
  }

  /** The heap that the time of the leases takes. */
  public long heapBytes() {
    return tracker.heapBytes() + (collector == null ? 0 : collector.heapBytes());
  }

  /** When {@link #doWork} and {@link #expire} should be called next. */
  public long deadlineNanos() {
    long expiryNanos = Math.min(pacer.deadlineNanos(), tracker.deadlineNanos());
    return Math.min(
        proposer.canRevoke() ? expiryNanos : Long.MAX_VALUE, checkpointer.deadlineNanos());
  }

  /** Fails the requests that wait for the log or for a leader. */
  public void stop() {
    waiting.close();
    checkpointer.demote(EtcdError.STOPPED);
  }

  /** The time that leases have left at the moment when this member takes over. */
  private final class Takeover implements InheritedLeases.Terms {
    private final boolean continues = addsCheckpoints();
    private final long clockMillis = clock.millis();
    private final long uncountedNanos;

    /** How long the old leader may still renew leases; etcd does not check that. */
    private final long overlapNanos =
        Math.max(LeadershipCheck.OVERLAP_NANOS, continues ? 0 : settings.electionNanos());

    private final LongUnaryOperator leftByDate;

    Takeover(long uncountedNanos, boolean followsOutage) {
      this.uncountedNanos = uncountedNanos;
      // Without checkpoints, only the dates remember an earlier outage.
      leftByDate =
          followsOutage || !continues
              ? dates.leftAt(time.wallMillis(), electedTerm)
              : _ -> Long.MAX_VALUE;
    }

    @Override
    public long leftNanos(long id) {
      return Math.min(leftByCheckpoint(id), leftByDate.applyAsLong(id));
    }

    /**
     * A lease that is about to expire lasts up to an election timeout longer, so that its holder
     * can find the new leader. That is not recorded, so it does not add up.
     */
    private long leftByCheckpoint(long id) {
      long ttlNanos = TimeUnit.SECONDS.toNanos(store.leases().get(id).ttlSeconds());
      if (!continues || !clock.hasCheckpoint(id)) {
        return ttlNanos + overlapNanos;
      }
      long idleNanos = TimeUnit.MILLISECONDS.toNanos(clockMillis - clock.checkpointMillis(id));
      // A renewal in the last entry may have been answered at any time since.
      long leftNanos = ttlNanos - idleNanos - (idleNanos < 0 ? 0 : uncountedNanos);
      return leftNanos >= settings.electionNanos()
          ? leftNanos
          : Math.max(0, settings.electionNanos() + Math.min(0, leftNanos));
    }

    @Override
    public boolean isCheckpointed(long id) {
      return continues
          || clock.hasCheckpoint(id)
          || store.leases().date(id) != 0
          || store.leases().get(id).remainingTtlSeconds() != 0;
    }

    @Override
    public boolean restartsAll() {
      return !continues;
    }
  }
}
