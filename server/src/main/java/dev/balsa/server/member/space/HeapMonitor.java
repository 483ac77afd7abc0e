package dev.balsa.server.member.space;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import dev.balsa.server.storage.store.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Exchanges the state of the heap with the other members, and tells the operator when this member's
 * share is full. Node agent only.
 */
public final class HeapMonitor implements PeriodicTask {

  /** The kind of the alarm in the cluster's status. */
  private static final String ALARM = "heap";

  private static final Log LOG = Log.of(HeapMonitor.class);

  /** The alarm begins and ends a little below the limit, which a large write need not reach. */
  private static final int ALARM_PERCENT = 98;

  private static final int CLEAR_PERCENT = 95;

  /** What is left of {@code -Xmx64m} with any collector; some do not count a survivor space. */
  private static final long MIN_HEAP_BYTES = 56 << 20;

  private final ClusterView cluster;
  private final String name;
  private final HeapMeter meter;
  private final HeapGuard guard;
  private final Supplier<Map<Long, HealthReport>> reports;
  private boolean full;

  public HeapMonitor(
      ClusterView cluster,
      String name,
      HeapMeter meter,
      HeapGuard guard,
      Supplier<Map<Long, HealthReport>> reports) {
    this.cluster = cluster;
    this.name = name;
    this.meter = meter;
    this.guard = guard;
    this.reports = reports;
    if (meter.share().heapBytes() < MIN_HEAP_BYTES) {
      LOG.warn(
          "the Java heap is too small for a member, which may run out of memory under load: raise -Xmx to 64m or more",
          "heap",
          HeapShare.text(meter.share().heapBytes()));
    }
  }

  @Override
  public void run(TaskRun run) {
    long used = meter.totalBytes();
    HealthBoard board = cluster.health();
    board.setHeap(
        HealthReport.Heap.newBuilder()
            .setShareBytes(meter.share().bytes())
            .setCeilingBytes(meter.share().ceilingBytes())
            .setUsedBytes(used)
            .build());
    List<MemberInfo> members = cluster.members();
    int voterCount = (int) members.stream().filter(member -> !member.learner()).count();
    guard.setVoters(otherVoters(members), voterCount);
    boolean wasFull = full;
    full = used >= guard.writeLimitBytes() / 100 * (full ? CLEAR_PERCENT : ALARM_PERCENT);
    if (full) {
      String text = describe(used);
      board.alarm(ALARM, text);
      if (!wasFull) {
        LOG.warn(text);
      }
    } else if (wasFull) {
      board.clear(ALARM);
      LOG.info("this member's share of the heap has room for writes again");
    }
  }

  private List<HeapGuard.Voter> otherVoters(List<MemberInfo> members) {
    List<HeapGuard.Voter> voters = new ArrayList<>();
    Map<Long, HealthReport> known = members.size() > 1 ? reports.get() : Map.of();
    for (MemberInfo member : members) {
      HealthReport report = known.get(member.id());
      boolean counts = !member.learner() && member.id() != cluster.memberId();
      if (counts && report != null && report.hasHeap()) {
        HealthReport.Heap heap = report.getHeap();
        HeapShare share = new HeapShare(heap.getShareBytes(), heap.getCeilingBytes());
        voters.add(new HeapGuard.Voter(share, heap.getUsedBytes()));
      }
    }
    return voters;
  }

  private String describe(long usedBytes) {
    long share = meter.share().bytes();
    return "member %s %s: keys and versions take %s, leases %s and watchers %s of its share of %s;"
            .formatted(
                name,
                usedBytes > share
                    ? "has too little Java heap for the cluster's data"
                    : "has no Java heap left for writes",
                HeapShare.text(meter.keyBytes()),
                HeapShare.text(meter.leaseBytes()),
                HeapShare.text(meter.watcherBytes()),
                HeapShare.text(share))
        + " delete keys and compact the history, or "
        + HeapShare.REMEDY;
  }
}
