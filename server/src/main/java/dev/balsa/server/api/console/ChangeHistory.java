package dev.balsa.server.api.console;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.HistoryPage;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Reads the changes of a key or a range, newest first. The store reads its history oldest first, so
 * this class reads windows of revisions, from the newest one back: wider ones if it finds few
 * changes, narrower ones if a window has more than fit.
 */
final class ChangeHistory {

  private static final int MAX_BYTES = 4 << 20;

  /** Limits the work for ranges that change only once in millions of revisions. */
  private static final int MAX_SCANS = 64;

  private static final int WIDER = 8;
  private static final int NARROWER = 4;

  /**
   * One page of changes.
   *
   * @param next older changes are before this revision; 0 if there are none
   */
  record Part(List<Change> changes, long next) {}

  /** One change; a deletion has only the key and its revision. */
  record Change(boolean deletion, KeyValue kv) {}

  private final View view;
  private final KeyRange range;
  private final long oldest;

  ChangeHistory(View view, KeyRange range) {
    this.view = view;
    this.range = range;
    this.oldest = Math.max(1, view.compactRevision());
  }

  /**
   * Reads one page.
   *
   * @param before only changes before this revision; 0 for all
   * @param limit stops after this many changes, but never within a revision
   */
  Part read(long before, int limit) {
    List<Change> found = new ArrayList<>();
    long to = before > 0 ? Math.min(before - 1, view.revision()) : view.revision();
    long width = limit;
    for (int scan = 0; scan < MAX_SCANS && found.size() < limit && to >= oldest; scan++) {
      long from = Math.max(oldest, to - width + 1);
      HistoryPage page = view.history(range, from, to, limit, MAX_BYTES);
      if (page.nextRevision() <= to) {
        width = Math.max(1, width / NARROWER);
      } else {
        List<Event> events = new ArrayList<>(page.events());
        Collections.reverse(events);
        events.forEach(
            event -> found.add(new Change(event.type() == Event.Type.DELETE, event.kv())));
        to = from - 1;
        width = Math.min(width * WIDER, Long.MAX_VALUE / WIDER);
      }
    }
    if (to >= oldest) {
      return new Part(found, to + 1);
    }
    survivor(before).ifPresent(found::add);
    return new Part(found, 0);
  }

  /**
   * The version of a single key that compaction kept because it was the current one: older than all
   * other versions that can be read.
   */
  private java.util.Optional<Change> survivor(long before) {
    if (!range.isSingle() || view.compactRevision() <= 0) {
      return java.util.Optional.empty();
    }
    return view.range(Op.Range.of(range, oldest)).kvs().stream()
        .filter(kv -> kv.modRevision() < oldest && (before <= 0 || kv.modRevision() < before))
        .map(kv -> new Change(false, kv))
        .findFirst();
  }
}
