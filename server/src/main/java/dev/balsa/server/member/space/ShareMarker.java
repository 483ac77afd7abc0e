package dev.balsa.server.member.space;

import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Remembers across restarts that the store has grown under this share. Locks and deletions take a
 * full member beyond the limit for writes, so its size alone cannot tell a restart from an upgrade,
 * and a restart would hand it the whole heap. Node agent only, once the member has caught up.
 */
public final class ShareMarker implements PeriodicTask {

  private final MarkerFile marker;
  private final HeapMeter meter;
  private final List<String> share;
  private List<String> marked;

  /** Tells the meter what the last run has left. */
  public ShareMarker(MarkerFile marker, HeapMeter meter) {
    this.marker = marker;
    this.meter = meter;
    share = List.of(String.valueOf(meter.share().bytes()));
    try {
      marked = marker.values();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the last heap share: " + e.getMessage(), e);
    }
    if (marked.equals(share)) {
      meter.resumed();
    }
  }

  /**
   * Marks from half of the limit on, because kept history counts twice. Blocks for a sync at a
   * change.
   */
  @Override
  public void run(TaskRun run) {
    boolean filling =
        marked.equals(share) || meter.totalBytes() > meter.share().writeLimitBytes() / 2;
    List<String> wanted = filling && !meter.mayGrow() ? share : List.of();
    if (!wanted.equals(marked)) {
      try {
        marker.set(wanted);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot record the heap share: " + e.getMessage(), e);
      }
      marked = wanted;
    }
  }
}
