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
 * minority of voters that is beyond its share already. Thread-safe.
 */
public final class HeapGuard {

  /**
   * Another voter's share, and what it had taken of it at its last report.
   *
   * @param oversized whether it has started with more data than its share admits
   * @param growing whether it makes room for writes by growing on
   */
  public record Voter(HeapShare share, long usedBytes, boolean oversized, boolean growing) {
    boolean fitsItsShare() {
      return !oversized && usedBytes <= share.bytes();
    }
  }

  /**
   * The decision on a request.
   *
   * @param refusal null if it is admitted
   * @param release to be run once when it is applied or has failed; null if nothing is reserved
   * @param keptValuesLimit the most heap for the values that it keeps; 0 if it needs no limit
   */
  public record Admission(EtcdError refusal, Runnable release, long keptValuesLimit) {
    /** Admitted without a reservation. */
    public static final Admission FREE = new Admission(null, null);

    private Admission(EtcdError refusal, Runnable release) {
      this(refusal, release, 0);
    }
  }

  /** Other members admit writes at the same time; it is assumed that this many are as busy. */
  private static final int MAX_BUSY_MEMBERS = 4;

  private final HeapMeter meter;
  private final Supplier<View> view;

  /** The costs of the requests that are admitted, and not applied yet. */
  private final AtomicLong addedBytes = new AtomicLong();

  private final AtomicLong deletionBytes = new AtomicLong();

  /** The other voters whose shares limit the writes. */
  private volatile List<Voter> limiting = List.of();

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
    List<Voter> fitting = others.stream().filter(Voter::fitsItsShare).toList();
    limiting = 2 * (others.size() - fitting.size()) < voterCount ? fitting : List.copyOf(others);
  }

  /** Decides on a client's request, and reserves its cost if it is admitted. */
  public Admission admit(CommandKind kind, byte[] body) {
    long maxDeletionBytes = maxDeletionBytes();
    HeapCost cost = HeapCost.of(kind, body, view.get(), maxDeletionBytes);
    if (cost.addedBytes() == 0 && cost.deletionBytes() == 0) {
      return Admission.FREE;
    } else if (cost.deletionBytes() > maxDeletionBytes) {
      return new Admission(
          cost.keepsValues() ? EtcdError.KEPT_VALUES_TOO_LARGE : EtcdError.DELETION_TOO_LARGE,
          null);
    } else if (cost.revocationBytes() > maxRevocationBytes()) {
      return new Admission(EtcdError.LEASE_TOO_LARGE, null);
    }
    long room = roomBytes(cost.priority(), meter.countedStoreBytes());
    if (cost.addedBytes() <= Math.max(0, room)) {
      return reserve(cost, room, maxDeletionBytes);
    }
    // The leader knows only the reports, which may show more room than there is here.
    meter.refused(cost.addedBytes() + roomBytes(cost.priority(), 0) - room);
    return new Admission(
        meter.freesSoon(cost.addedBytes() - room)
            ? EtcdError.REQUEST_TOO_MANY_REQUESTS
            : EtcdError.HEAP_SHARE_EXCEEDED,
        null);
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
    int busy = Math.min(MAX_BUSY_MEMBERS, 1 + limiting.size());
    if (fits(cost.addedBytes(), added * busy, room)
        && fits(cost.deletionBytes(), deleted, maxDeletionBytes)) {
      return new Admission(null, release, cost.keepsValues() ? maxDeletionBytes : 0);
    }
    release.run();
    return new Admission(EtcdError.REQUEST_TOO_MANY_REQUESTS, null);
  }

  private static boolean fits(long bytes, long underWayBytes, long roomBytes) {
    return bytes == 0 || underWayBytes == 0 || bytes + underWayBytes <= roomBytes;
  }

  /**
   * @param storeBytes the least that the others have taken: a report is a second old, but the other
   *     member's store has grown as this one has
   */
  private long roomBytes(Priority priority, long storeBytes) {
    long room = priority.limitBytes(meter.limits().bytes()) - meter.totalBytes();
    for (Voter voter : limiting) {
      long used = Math.max(voter.usedBytes, storeBytes);
      room = voter.growing ? room : Math.min(room, priority.limitBytes(voter.share.bytes()) - used);
    }
    return room;
  }

  private long maxDeletionBytes() {
    long least = spareBytes(meter.limits(), meter.totalBytes());
    for (Voter voter : limiting) {
      least = Math.min(least, spareBytes(voter.share, voter.usedBytes));
    }
    return least;
  }

  /** A lease may expire when the shares are full. */
  private long maxRevocationBytes() {
    long least = spareBytes(meter.limits(), Long.MAX_VALUE);
    for (Voter voter : limiting) {
      least = Math.min(least, spareBytes(voter.share, Long.MAX_VALUE));
    }
    return least;
  }

  private static long spareBytes(HeapShare share, long usedBytes) {
    return share.ceilingBytes() - Math.min(usedBytes, share.bytes());
  }
}
