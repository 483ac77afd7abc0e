package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RunHistory;
import java.util.Map;
import java.util.TreeMap;

/** The requested compactions and their times. */
final class Compactions {

  /** The time of the first request that was not refused, by revision. */
  private final TreeMap<Long, Long> requested = new TreeMap<>();

  Compactions(RunHistory history) {
    if (history.initial() != null && history.initial().compactRevision() > 0) {
      requested.put(history.initial().compactRevision(), Long.MIN_VALUE);
    }
    for (Operation op : history.operations()) {
      if (op.request() instanceof Request.Compact compact && op.refusal() == null) {
        requested.merge(compact.revision(), op.invoked(), Math::min);
      }
    }
  }

  /** Whether a compaction may have made the revision unreadable by this time. */
  boolean mayHide(long revision, long time) {
    return mayHaveReached(revision + 1, time);
  }

  /** Whether a compaction to this revision or a later one may have happened by this time. */
  boolean mayHaveReached(long revision, long time) {
    for (Map.Entry<Long, Long> entry : requested.tailMap(revision, true).entrySet()) {
      if (entry.getValue() <= time) {
        return true;
      }
    }
    return false;
  }
}
