package dev.balsa.server.member.heap;

import dev.balsa.mvcc.View;
import dev.balsa.server.member.heap.HeapCost.Priority;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.storage.store.HeapShare;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Admits the writes that fit into the heap of this member and of every voter that it hears from.
 * Learners and observers do not count, because they must not be able to stop a cluster. Nor does a
 * minority of voters that is far beyond its share already. Thread-safe.
 */
public final class HeapGuard {

  /** Another voter's share, and what it had taken of it at its last report. */
  public record Voter(HeapShare share, long usedBytes) {}

  /**
   * The decision on a request.
   *
   * @param refusal null if it is admitted
   * @param release to be run once when it is applied or has failed; null if nothing is reserved
   */
  public record Admission(EtcdError refusal, Runnable release) {
    /** Admitted without a reservation. */
    public static final Admission FREE = new Admission(null, null);
  }

  /** Other members admit writes at the same time; it is assumed that this many are as busy. */
  private static final int MAX_BUSY_MEMBERS = 4;

  /** The largest write that is admitted only so that the revision advances. */
  private static final long MAX_ADVANCING_BYTES = 64 << 10;

  /** The leases for such a write may take this part of the share. */
  private static final int ADVANCING_LEASE_PART = 64;

  private final HeapMeter meter;
  private final Supplier<View> view;

  /** The costs of the requests that are admitted, and not applied yet. */
  private final AtomicLong addedBytes = new AtomicLong();

  private final AtomicLong deletionBytes = new AtomicLong();

  private volatile List<Voter> voters = List.of();

  /** The voters whose shares limit the writes. */
  private volatile List<Voter> limiting = List.of();

  private volatile long advancedRevision;

  /** The leases that were asked for beyond the limit, and at which revision. Guarded by this. */
  private long advancingLeaseBytes;

  private long advancingLeaseRevision;

  public HeapGuard(HeapMeter meter, Supplier<View> view) {
    this.meter = meter;
    this.view = view;
  }

  /**
   * Replaces what is known about the other voters.
   *
   * @param voterCount all voters of the cluster, also those that have not reported
   */
  public void setVoters(List<Voter> others, int voterCount) {
    voters = List.copyOf(others);
    List<Voter> fitting =
        others.stream().filter(voter -> !voter.share.isOutgrownBy(voter.usedBytes)).toList();
    limiting = 2 * (others.size() - fitting.size()) < voterCount ? fitting : voters;
  }

  /**
   * The last revision that was both the current and the compacted one when a write came to the full
   * cluster through this member; 0 if there was none.
   */
  public long advancedRevision() {
    return advancedRevision;
  }

  /** Decides on a client's request, and reserves its cost if it is admitted. */
  public Admission admit(CommandKind kind, byte[] body) {
    View now = view.get();
    long maxDeletionBytes = maxDeletionBytes();
    HeapCost cost = HeapCost.of(kind, body, now, maxDeletionBytes);
    if (cost.addedBytes() == 0 && cost.deletionBytes() == 0) {
      return Admission.FREE;
    } else if (cost.deletionBytes() > maxDeletionBytes) {
      return new Admission(EtcdError.DELETION_TOO_LARGE, null);
    } else if (cost.revocationBytes() > maxRevocationBytes()) {
      return new Admission(EtcdError.LEASE_TOO_LARGE, null);
    }
    long room = roomBytes(cost.priority());
    boolean fits = cost.addedBytes() <= Math.max(0, room);
    if (kind == CommandKind.LEASE_GRANT) {
      fits = fits || (needsWrite(now) && takeAdvancingLease(now.revision(), cost.addedBytes()));
    } else if (needsWrite(now) && cost.addedBytes() <= MAX_ADVANCING_BYTES && (!fits || isFull())) {
      advancedRevision = now.revision();
      fits = true;
    }
    return fits
        ? reserve(cost, room, maxDeletionBytes)
        : new Admission(EtcdError.HEAP_SHARE_EXCEEDED, null);
  }

  /** A request that fits only if those under way turn out smaller than estimated should retry. */
  private Admission reserve(HeapCost cost, long room, long maxDeletionBytes) {
    long added = addedBytes.getAndAdd(cost.addedBytes());
    long deleted = deletionBytes.getAndAdd(cost.deletionBytes());
    Runnable release =
        () -> {
          addedBytes.addAndGet(-cost.addedBytes());
          deletionBytes.addAndGet(-cost.deletionBytes());
        };
    int busy = Math.min(MAX_BUSY_MEMBERS, 1 + voters.size());
    if (fits(cost.addedBytes(), added * busy, room)
        && fits(cost.deletionBytes(), deleted, maxDeletionBytes)) {
      return new Admission(null, release);
    }
    release.run();
    return new Admission(EtcdError.REQUEST_TOO_MANY_REQUESTS, null);
  }

  private static boolean fits(long bytes, long underWayBytes, long roomBytes) {
    return bytes == 0 || underWayBytes == 0 || bytes + underWayBytes <= roomBytes;
  }

  /**
   * A compaction keeps the keys that were deleted at exactly its revision. If no write followed, a
   * full member could never get rid of them.
   */
  private static boolean needsWrite(View now) {
    return now.compactRevision() == now.revision() && now.versionCount() > now.keyCount();
  }

  /** That write may need a lease first. A grant does not advance the revision, hence the limit. */
  private synchronized boolean takeAdvancingLease(long revision, long bytes) {
    advancingLeaseBytes = bytes + (revision == advancingLeaseRevision ? advancingLeaseBytes : 0);
    advancingLeaseRevision = revision;
    return advancingLeaseBytes <= meter.share().bytes() / ADVANCING_LEASE_PART;
  }

  /** Whether the next ordinary writes will be refused, for the sake of this member or another. */
  public boolean isFull() {
    return roomBytes(Priority.ORDINARY) < MAX_ADVANCING_BYTES;
  }

  /** What this member may take before it refuses ordinary writes. */
  public long writeLimitBytes() {
    return Priority.ORDINARY.limitBytes(meter.share().bytes());
  }

  /** A report is a second old, but the other member's store has grown as this one has. */
  private long roomBytes(Priority priority) {
    long room = priority.limitBytes(meter.share().bytes()) - meter.totalBytes();
    for (Voter voter : limiting) {
      long used = Math.max(voter.usedBytes, meter.storeBytes());
      room = Math.min(room, priority.limitBytes(voter.share.bytes()) - used);
    }
    return room;
  }

  private long maxDeletionBytes() {
    long least = spareBytes(meter.share(), meter.totalBytes());
    for (Voter voter : voters) {
      least = Math.min(least, spareBytes(voter.share, voter.usedBytes));
    }
    return least;
  }

  /** A lease may expire when the shares are full. */
  private long maxRevocationBytes() {
    long least = spareBytes(meter.share(), meter.share().bytes());
    for (Voter voter : voters) {
      least = Math.min(least, spareBytes(voter.share, voter.share.bytes()));
    }
    return least;
  }

  private static long spareBytes(HeapShare share, long usedBytes) {
    return share.ceilingBytes() - Math.min(usedBytes, share.bytes());
  }
}
