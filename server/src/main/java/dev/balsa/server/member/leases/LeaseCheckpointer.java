package dev.balsa.server.member.leases;

import dev.balsa.api.LeaseCheckpoint;
import dev.balsa.api.LeaseCheckpointRequest;
import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.PooledLeases;
import dev.balsa.server.state.command.LeaseTimeProto.CheckpointExtension;
import dev.balsa.server.state.command.LeaseTimeProto.LeaseProgress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;

/**
 * Writes the leader's checkpoint commands. Each may advance the {@link LeaseClock}, add the
 * checkpoints of leases that have become idle, and move or remove those of renewed leases.
 *
 * <pre>
 *   renewed in memory   -- idle for 4 s, or a new leader --&gt;   checkpointed
 *                       &lt;-- renewed again within 4 s -------
 * </pre>
 *
 * <p>So a lease that is renewed often never appears in the log, an idle one appears once, and one
 * that is renewed rarely appears once for each renewal. Apply thread only.
 *
 * <p>Only a <em>leading</em> entry, which is made while no other can still be applied, advances the
 * clock or sets checkpoints. Renewals that should not wait for it follow in entries that only
 * remove checkpoints. They must not overtake the leading entry, and within a term proposals keep
 * their order. While commits are slow, no lease gets a checkpoint, so that each waits for the log
 * once at most.
 */
final class LeaseCheckpointer {

  /**
   * The time without a renewal after which a lease gets a checkpoint, and so the most that a change
   * of leader adds to it. Sessions of ten seconds, renewed after a third of that, stay below it.
   */
  private static final long IDLE_NANOS = 4_000_000_000L;

  /** The longest time between two entries while the clock runs. */
  static final long MAX_TICK_NANOS = 1_000_000_000L;

  /** The interval between searches for idle leases, and the shortest between two ticks. */
  private static final long SCAN_NANOS = 200_000_000L;

  /**
   * A crash of all members loses the time since the last tick. To keep the sum small if that
   * happens often, a leader ticks at this fraction of its time in office.
   */
  private static final int TICKS_PER_TERM = 10;

  /** The most renewals in one entry, and the most leases that are examined for it. */
  private static final int MAX_PER_ENTRY = 1_000;

  /**
   * An entry costs as much as a hundred renewals in it. So after one with several renewals, the
   * next ones gather for this long for each but the first: a client that renews its leases one
   * after the other never waits.
   */
  private static final long GATHER_NANOS_PER_RENEWAL = 500_000L;

  /**
   * A lease counts from the answer to its renewal, which follows the commit. So the checkpoint lies
   * this far ahead, and if the commit takes longer, the next entry moves it again.
   */
  private static final long COMMIT_ALLOWANCE_NANOS = 100_000_000L;

  /**
   * A commit that takes longer is slow. A renewal may wait for two commits, and the holder of a
   * checkpointed lease that renews it after half of its time has {@link #IDLE_NANOS} to spare.
   */
  private static final long SLOW_NANOS = IDLE_NANOS / 2;

  private static final long MAX_GATHER_NANOS = 25_000_000L;
  private static final int MAX_WAITING_RENEWALS = 1 << 18;
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private record Renewal(long id, Runnable answer, Runnable retry, Consumer<EtcdError> fail) {}

  /** An entry under way. */
  private static final class Proposed {
    final long sinceNanos;
    final boolean leading;
    final List<Renewal> renewals = new ArrayList<>();
    final LongHashSet renewed = new LongHashSet();

    /** When each lease that gets a checkpoint was last renewed, by ID. */
    final TreeMap<Long, Long> idle = new TreeMap<>();

    /** Set on any thread; null until then. */
    volatile CommandOutcome outcome;

    Proposed(long sinceNanos, boolean leading) {
      this.sinceNanos = sinceNanos;
      this.leading = leading;
    }
  }

  private final Store store;
  private final LeaseClock clock;
  private final LeaseExpiryTracker tracker;
  private final LeaseTimekeeper.Proposer proposer;
  private final BooleanSupplier enabled;
  private final ArrayDeque<Renewal> renewals = new ArrayDeque<>();

  /** The leases without a checkpoint, by the time at which each may have become idle. */
  private final LeaseQueue active = new LeaseQueue();

  /** Leases to examine at once: inherited ones, and those whose checkpoint has failed. */
  private LongArrayList overdue = new LongArrayList();

  /** The leases whose renewal was answered after their checkpoint, with the one that is due. */
  private final TreeMap<Long, Long> answeredLate = new TreeMap<>();

  /** The entries under way, oldest first. */
  private final ArrayDeque<Proposed> proposed = new ArrayDeque<>();

  private boolean leads;

  /** Whether entries have a part for the {@link LeaseClock}. */
  private boolean keepsTime;

  /** Whether leases get checkpoints, and {@link #active} and {@link #overdue} are maintained. */
  private boolean recording;

  /** Whether the last entry was slow or has failed, or the oldest one under way is slow. */
  private boolean slow;

  /** The index that was applied when the last entry with checkpoints was made; -1 if none was. */
  private long checkpointsMadeAt;

  /** The {@link LeaseClock#index} at which the renewals under way were last examined. */
  private long examinedIndex;

  private long leadsSinceNanos;

  /** The time up to which entries have advanced the clock. */
  private long countedNanos;

  private long nextScanNanos;

  /** Until when renewals wait for others. */
  private long gatherUntilNanos;

  /**
   * Whether an entry that has failed may still be applied. The {@link LeaseClock} would then skip
   * the checkpoints of the next one, so that is not a leading entry.
   */
  private boolean inDoubt;

  /**
   * @param enabled whether to add checkpoints; renewals remove those that exist in any case
   */
  LeaseCheckpointer(
      Store store,
      LeaseClock clock,
      LeaseExpiryTracker tracker,
      LeaseTimekeeper.Proposer proposer,
      BooleanSupplier enabled) {
    this.store = store;
    this.clock = clock;
    this.tracker = tracker;
    this.proposer = proposer;
    this.enabled = enabled;
  }

  /**
   * Starts, because this member now leads.
   *
   * @param clockNanos the local time that corresponds to the reading of the lease clock
   * @param electedNanos when it was elected; it has committed its first entry since
   */
  void promote(long nowNanos, long clockNanos, long electedNanos) {
    leads = true;
    slow = nowNanos - electedNanos > SLOW_NANOS;
    inDoubt = false;
    checkpointsMadeAt = -1;
    leadsSinceNanos = nowNanos;
    nextScanNanos = nowNanos;
    gatherUntilNanos = nowNanos;
    countedNanos = clockNanos;
  }

  /** Stops, and fails the renewals that wait. */
  void demote(EtcdError error) {
    leads = false;
    keepsTime = false;
    setRecording(false);
    answeredLate.clear();
    proposed.forEach(entry -> renewals.addAll(entry.renewals));
    proposed.clear();
    for (Renewal each = renewals.poll(); each != null; each = renewals.poll()) {
      each.fail().accept(error);
    }
  }

  /** Watches a lease that was granted or renewed at that time. */
  void watch(long id, long renewedNanos) {
    if (recording) {
      active.add(renewedNanos + IDLE_NANOS, id);
    }
  }

  /**
   * Lets a lease be renewed in memory if the log has no checkpoint or date of it, and none is on
   * its way. An entry whose outcome is unknown may have removed it, or a new leader has not added
   * it yet.
   *
   * @return whether that is so
   */
  boolean releaseIfUnrecorded(long id, long nowNanos) {
    Lease lease = store.leases().get(id);
    // The clock skips the checkpoints of an entry that was made before its last change.
    if (clock.index() <= checkpointsMadeAt
        || lease == null
        || clock.hasCheckpoint(id)
        || store.leases().date(id) != 0
        || lease.remainingTtlSeconds() != 0) {
      return false;
    }
    if (tracker.checkpointRemoved(id)) {
      watch(id, nowNanos);
    }
    return true;
  }

  /**
   * Wraps the reply to the renewal of a checkpointed lease, so that it waits for the log.
   *
   * @param retry renews the lease anew, if an earlier entry removes its checkpoint meanwhile
   */
  LeaseReply committed(long id, LeaseReply reply, Runnable retry) {
    return new LeaseReply() {
      @Override
      public void lease(long revision, long ttlSeconds, long grantedSeconds, List<byte[]> keys) {
        if (renewals.size() >= MAX_WAITING_RENEWALS) {
          reply.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS);
        } else {
          Runnable answer = () -> reply.lease(revision, ttlSeconds, grantedSeconds, keys);
          renewals.add(new Renewal(id, answer, retry, reply::failed));
        }
      }

      @Override
      public void failed(EtcdError error) {
        reply.failed(error);
      }
    };
  }

  /** Completes the entries under way, and proposes the next one if it is due. */
  int doWork(long nowNanos) {
    if (!leads) {
      return 0;
    }
    if (!slow && !proposed.isEmpty() && nowNanos - proposed.element().sinceNanos > SLOW_NANOS) {
      slow = true;
      removeMovedCheckpoints(proposed.element());
    }
    int work = 0;
    for (; !proposed.isEmpty() && proposed.element().outcome != null; work++) {
      complete(proposed.remove(), nowNanos);
    }
    keepsTime = keepsTime || enabled.getAsBoolean(); // after the election, or after an upgrade
    setRecording(keepsTime && !slow);
    if (proposed.isEmpty()) {
      return work + proposeIfDue(nowNanos);
    }
    work += retryReleased(nowNanos);
    if (!renewals.isEmpty() && nowNanos >= followNanos()) {
      propose(withRenewals(false, nowNanos), nowNanos);
      work++;
    }
    return work;
  }

  /** The holders would wait again, with their next renewal or with a retry after a timeout. */
  private void removeMovedCheckpoints(Proposed entry) {
    for (Renewal renewal : entry.renewals) {
      if (entry.idle.containsKey(renewal.id())) {
        renewals.add(new Renewal(renewal.id(), () -> {}, () -> {}, error -> {}));
      }
    }
  }

  private void setRecording(boolean records) {
    if (records != recording) {
      recording = records;
      active.clear();
      long[] ids = records ? tracker.ids() : new long[0];
      overdue = new LongArrayList(ids, ids.length, 0);
    }
  }

  /**
   * When renewals stop waiting for the entries under way. Unless commits are slow, they only follow
   * a leading entry: an endless chain of renewals would stop the clock.
   */
  private long followNanos() {
    return slow || proposed.element().leading
        ? proposed.getLast().sinceNanos + COMMIT_ALLOWANCE_NANOS
        : Long.MAX_VALUE;
  }

  /** Takes the renewals out of the entries under way whose leases no longer need them. */
  private int retryReleased(long nowNanos) {
    if (examinedIndex == clock.index()) {
      return 0;
    }
    examinedIndex = clock.index();
    List<Renewal> released = new ArrayList<>();
    for (Proposed entry : proposed) {
      entry.renewals.removeIf(
          renewal -> releaseIfUnrecorded(renewal.id(), nowNanos) && released.add(renewal));
    }
    released.forEach(renewal -> renewal.retry().run());
    return released.size();
  }

  private int proposeIfDue(long nowNanos) {
    boolean scans = keepsTime && nowNanos - nextScanNanos >= 0;
    boolean gathers = renewals.size() < MAX_PER_ENTRY && nowNanos - gatherUntilNanos < 0;
    if (!scans && (renewals.isEmpty() || gathers)) {
      return 0;
    }
    Proposed next = withRenewals(!inDoubt, nowNanos);
    int work = scans ? findIdle(next, nowNanos) : 0;
    if (!next.renewals.isEmpty() || !next.idle.isEmpty() || isTickDue(nowNanos)) {
      propose(next, nowNanos);
      work++;
    }
    return work;
  }

  /** Begins an entry with the renewals that wait. */
  private Proposed withRenewals(boolean leading, long nowNanos) {
    Proposed next = new Proposed(nowNanos, leading);
    while (!renewals.isEmpty() && next.renewals.size() < MAX_PER_ENTRY) {
      Renewal renewal = renewals.remove();
      next.renewed.add(renewal.id());
      next.renewals.add(renewal);
      if (leading && staysCheckpointed(renewal.id(), nowNanos)) {
        next.idle.put(renewal.id(), nowNanos + COMMIT_ALLOWANCE_NANOS);
      }
    }
    if (!next.renewals.isEmpty()) {
      long gatherNanos = (next.renewals.size() - 1) * GATHER_NANOS_PER_RENEWAL;
      gatherUntilNanos = nowNanos + Math.min(MAX_GATHER_NANOS, gatherNanos);
    }
    return next;
  }

  private void propose(Proposed next, long nowNanos) {
    if (next.leading) {
      moveLateCheckpoints(next);
    }
    if (!next.idle.isEmpty()) {
      checkpointsMadeAt = store.view().appliedIndex();
    }
    proposed.add(next);
    proposer.checkpoint(encode(next, nowNanos), tracker.term(), result -> next.outcome = result);
  }

  /** Needs no entry of its own: the clock of leases stands still until the next leading one. */
  private void moveLateCheckpoints(Proposed next) {
    answeredLate.forEach(
        (id, answeredNanos) -> {
          if (clock.hasCheckpoint(id) && !next.renewed.contains(id)) {
            next.idle.put(id, answeredNanos);
          }
        });
    answeredLate.clear();
  }

  /** When {@link #doWork} must be called for the renewals that wait. */
  long deadlineNanos() {
    if (renewals.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return proposed.isEmpty() ? gatherUntilNanos : followNanos();
  }

  /** A lease that was idle before this renewal would probably need a new checkpoint after it. */
  private boolean staysCheckpointed(long id, long nowNanos) {
    if (!recording || !clock.hasCheckpoint(id)) {
      return false;
    }
    long idleMillis = clock.millis() - clock.checkpointMillis(id);
    return idleMillis * NANOS_PER_MILLI + (nowNanos - countedNanos) >= IDLE_NANOS;
  }

  /**
   * The next scan must not be too late for the tick. While commits are slow, ticks also show when
   * that is over.
   */
  private boolean isTickDue(long nowNanos) {
    long intervalNanos = Math.min(MAX_TICK_NANOS, (nowNanos - leadsSinceNanos) / TICKS_PER_TERM);
    boolean needed = clock.isNeeded() || (slow && store.leases().size() > 0);
    return needed && nowNanos - countedNanos > intervalNanos - SCAN_NANOS / 2;
  }

  private int findIdle(Proposed next, long nowNanos) {
    int count = 0;
    for (; count < MAX_PER_ENTRY && !overdue.isEmpty(); count++) {
      examine(overdue.removeAt(overdue.size() - 1), next, nowNanos);
    }
    for (; count < MAX_PER_ENTRY && !active.isEmpty() && active.firstNanos() <= nowNanos; count++) {
      long id = active.firstId();
      active.removeFirst();
      examine(id, next, nowNanos);
    }
    nextScanNanos = count == MAX_PER_ENTRY ? nowNanos : nowNanos + SCAN_NANOS;
    return count;
  }

  /** Adds a lease to the entry if it needs a checkpoint; otherwise it is examined again later. */
  private void examine(long id, Proposed next, long nowNanos) {
    if (clock.hasCheckpoint(id)) {
      if (!next.renewed.contains(id) && PooledLeases.isPooled(store.leases(), id)) {
        moveIfOutdated(id, next, nowNanos);
      }
      return; // watched again when it is renewed
    } else if (next.renewed.contains(id)) {
      watch(id, nowNanos);
      return;
    }
    LeaseExpiryTracker.LastRenewal last = tracker.checkpointIfIdle(id, nowNanos - IDLE_NANOS);
    if (last != null && last.isCheckpointed()) {
      next.idle.put(id, last.nanos());
    } else if (last != null) {
      watch(id, last.nanos());
    }
  }

  /**
   * Records that an outage has shortened an inherited lease, so that later leaders need no wall
   * clock. A lease of release 0.3.0 gets its date in the same way.
   */
  private void moveIfOutdated(long id, Proposed next, long nowNanos) {
    long idleNanos = (clock.millis() - clock.checkpointMillis(id)) * NANOS_PER_MILLI;
    LeaseExpiryTracker.LastRenewal last = tracker.checkpointIfIdle(id, nowNanos);
    if (last != null
        && (store.leases().date(id) == 0 || countedNanos - last.nanos() - idleNanos > IDLE_NANOS)) {
      next.idle.put(id, last.nanos());
    }
  }

  private byte[] encode(Proposed entry, long nowNanos) {
    LeaseCheckpointRequest.Builder resets = LeaseCheckpointRequest.newBuilder();
    for (Renewal renewal : entry.renewals) {
      if (!entry.idle.containsKey(renewal.id())) {
        resets.addCheckpoints(LeaseCheckpoint.newBuilder().setID(renewal.id()));
      }
    }
    if (!keepsTime) {
      return resets.build().toByteArray();
    }
    long elapsedMillis = entry.leading ? (nowNanos - countedNanos) / NANOS_PER_MILLI : 0;
    countedNanos += elapsedMillis * NANOS_PER_MILLI;
    LeaseProgress.Builder progress =
        LeaseProgress.newBuilder()
            .setElapsedMillis(elapsedMillis)
            .setAppliedIndex(store.view().appliedIndex());
    long before = 0;
    for (Map.Entry<Long, Long> idle : entry.idle.entrySet()) {
      progress.addIdleIds(idle.getKey() - before);
      progress.addIdleMillis(Math.floorDiv(countedNanos - idle.getValue(), NANOS_PER_MILLI));
      before = idle.getKey();
    }
    CheckpointExtension extension = CheckpointExtension.newBuilder().setProgress(progress).build();
    return resets.build().toByteString().concat(extension.toByteString()).toByteArray();
  }

  private void complete(Proposed entry, long nowNanos) {
    for (long id : entry.idle.keySet()) {
      if (recording && !clock.hasCheckpoint(id)) {
        overdue.addLong(id);
      }
    }
    inDoubt = entry.outcome instanceof CommandOutcome.Failed;
    long tookNanos = nowNanos - entry.sinceNanos;
    slow = inDoubt || tookNanos > SLOW_NANOS;
    if (slow) { // ticks leave the disk to others for half of the time
      nextScanNanos = nowNanos + Math.max(SCAN_NANOS, tookNanos);
    }
    if (entry.outcome instanceof CommandOutcome.Failed failed) {
      entry.renewals.forEach(renewal -> renewal.fail().accept(failed.error()));
      return;
    }
    for (Renewal renewal : entry.renewals) {
      Long checkpointNanos = entry.idle.get(renewal.id());
      if (checkpointNanos == null && tracker.checkpointRemoved(renewal.id())) {
        watch(renewal.id(), nowNanos);
      } else if (checkpointNanos != null && nowNanos - checkpointNanos > 0) {
        answeredLate.put(renewal.id(), nowNanos + COMMIT_ALLOWANCE_NANOS);
      }
      renewal.answer().run();
    }
  }
}
