package dev.balsa.server.member.space;

import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.heap.ShareUse;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Remembers across restarts how far the member has used this share. Locks and deletions take a full
 * member beyond the limit for writes, so its size alone cannot tell a restart from an upgrade, and
 * a restart would hand it the whole heap. Node agent only, once the member has caught up.
 *
 * <p>A crash can lose the last change of the marker, so each state is recorded at least half of the
 * limit before a start would need it.
 */
public final class ShareMarker implements PeriodicTask {

  private final MarkerFile marker;
  private final HeapMeter meter;
  private List<String> marked;

  /** Tells the meter what the last run has left. */
  public ShareMarker(MarkerFile marker, HeapMeter meter) {
    this.marker = marker;
    this.meter = meter;
    try {
      marked = marker.values();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the last heap share: " + e.getMessage(), e);
    }
    for (ShareUse use : ShareUse.values()) {
      if (marked.equals(valuesOf(use))) {
        meter.resumed(use);
      }
    }
  }

  /** Blocks for a sync at a change. */
  @Override
  public void run(TaskRun run) {
    List<String> wanted = valuesOf(currentUse());
    if (!wanted.equals(marked)) {
      try {
        marker.set(wanted);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot record the heap share: " + e.getMessage(), e);
      }
      marked = wanted;
    }
  }

  private ShareUse currentUse() {
    if (meter.mayGrow()) {
      return ShareUse.NONE;
    }
    boolean heavy =
        marked.equals(valuesOf(ShareUse.HEAVY))
            || meter.totalBytes() > meter.share().writeLimitBytes() / 2;
    return heavy ? ShareUse.HEAVY : ShareUse.LIGHT;
  }

  private List<String> valuesOf(ShareUse use) {
    return switch (use) {
      case NONE -> List.of();
      case LIGHT -> List.of(meter.share().bytes() + "-light");
      case HEAVY -> List.of(String.valueOf(meter.share().bytes()));
    };
  }
}
