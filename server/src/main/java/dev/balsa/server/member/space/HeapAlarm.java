package dev.balsa.server.member.space;

import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.HeapShare;

/** Tells the operator when this member's share of the heap is full. Node agent only. */
public final class HeapAlarm implements PeriodicTask {

  /** The kind of the alarm in the cluster's status. */
  private static final String ALARM = "heap";

  private static final Log LOG = Log.of(HeapAlarm.class);

  /** What is left of {@code -Xmx64m} with any collector; some do not count a survivor space. */
  private static final long MIN_HEAP_BYTES = 56 << 20;

  private final HealthBoard board;
  private final String name;
  private final HeapMeter meter;
  private boolean full;

  /** Also warns of a heap that is too small for any member. */
  public HeapAlarm(HealthBoard board, String name, HeapMeter meter) {
    this.board = board;
    this.name = name;
    this.meter = meter;
    if (meter.share().heapBytes() < MIN_HEAP_BYTES) {
      LOG.warn(
          "the Java heap is too small for a member, which may run out of memory under load: raise -Xmx to 64m or more",
          "heap",
          HeapShare.text(meter.share().heapBytes()));
    }
  }

  /** The alarm begins halfway from the mark for a compaction to the limit, and ends at the mark. */
  @Override
  public void run(TaskRun run) {
    long wanted = meter.totalBytes() + meter.refusedBytes();
    long margin = meter.share().bytes() / Room.SHARE_PER_MARGIN;
    boolean wasFull = full;
    full = wanted > meter.share().writeLimitBytes() - (full ? margin : margin / 2);
    if (full) {
      String text = describe();
      board.alarm(ALARM, text);
      if (!wasFull) {
        LOG.warn(text);
      }
    } else if (wasFull) {
      board.clear(ALARM);
      LOG.info("this member's share of the heap has room for writes again");
    }
  }

  private String describe() {
    long share = meter.share().bytes();
    String state =
        meter.isGrowing()
            ? "has outgrown its share of the Java heap, and accepts writes while the heap has room"
            : meter.totalBytes() > share
                ? "has too little Java heap for the cluster's data"
                : "has no Java heap left for writes";
    return ("member %s %s: keys and versions take %s (%s of it history), leases %s and watchers %s"
                + " of its share of %s; delete keys and compact the history, or ")
            .formatted(
                name,
                state,
                HeapShare.text(meter.keyBytes()),
                HeapShare.text(meter.historyBytes()),
                HeapShare.text(meter.leaseBytes()),
                HeapShare.text(meter.watcherBytes()),
                HeapShare.text(share))
        + HeapShare.REMEDY;
  }
}
