package dev.balsa.server.api.console;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.HistoryPage;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.RevisionReader;
import dev.balsa.mvcc.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page of the changes of a key or a range, newest first. The store reads its history
 * oldest first, so this class reads windows of revisions, from the newest one back: wider ones if
 * it finds few changes, narrower ones if a window has more than fit. Used once.
 */
final class ChangeHistory {
  /** The size of a window, and the size at which a page ends with its current window. */
  private static final int PAGE_BYTES = 512 << 10;

  /**
   * The least room for the changes of one revision; enough for all values of an ordinary request.
   */
  static final long REVISION_BYTES = 2 << 20;

  /** What a change adds to a response besides its key and its preview. */
  private static final int CHANGE_BYTES = 300;

  /** Limits the work for ranges that change only once in millions of revisions. */
  private static final int MAX_SCANS = 64;

  private static final int WIDER = 8;
  private static final int NARROWER = 4;

  /**
   * One page of changes.
   *
   * @param next older changes are before this revision; 0 if there are none
   * @param incomplete the oldest revision of the page if it has more changes than fit, else 0
   */
  record Part(List<Change> changes, long next, long incomplete) {}

  /**
   * One change; a deletion has only the key and its revision.
   *
   * @param kv with only the beginning of its value
   */
  record Change(boolean deletion, KeyValue kv, int valueLength) {
    private long bytes() {
      return (long) CHANGE_BYTES + kv.wire().length;
    }
  }

  private final View view;
  private final KeyRange range;
  private final int previewBytes;
  private final long revisionBytes;
  private final long oldest;
  private final List<Change> found = new ArrayList<>();
  private long foundBytes;
  private long incomplete;

  ChangeHistory(View view, KeyRange range, int previewBytes, long revisionBytes) {
    this.view = view;
    this.range = range;
    this.previewBytes = previewBytes;
    this.revisionBytes = revisionBytes;
    this.oldest = Math.max(1, view.compactRevision());
  }

  /**
   * Reads the page.
   *
   * @param before only changes before this revision; 0 for all
   * @param limit stops after this many changes, but not within a revision
   */
  Part read(long before, int limit) {
    long to = before > 0 ? Math.min(before - 1, view.revision()) : view.revision();
    long width = limit;
    for (int scan = 0; scan < MAX_SCANS && hasRoom(limit) && to >= oldest; scan++) {
      long from = Math.max(oldest, to - width + 1);
      HistoryPage page = view.history(range, from, to, limit, PAGE_BYTES, PAGE_BYTES);
      if (page.nextRevision() > to) {
        add(page.events().stream().map(this::change).toList());
        to = from - 1;
        width = Math.min(width * WIDER, Long.MAX_VALUE / WIDER);
      } else if (from < to) {
        width = Math.max(1, (to - from + 1) / NARROWER);
      } else {
        add(largeRevision(to--));
      }
    }
    if (to >= oldest) {
      return new Part(found, to + 1, incomplete);
    }
    survivor(before).ifPresent(found::add);
    return new Part(found, 0, incomplete);
  }

  private boolean hasRoom(int limit) {
    return found.size() < limit && foundBytes < PAGE_BYTES && incomplete == 0;
  }

  private void add(List<Change> oldestFirst) {
    for (int i = oldestFirst.size() - 1; i >= 0; i--) {
      found.add(oldestFirst.get(i));
      foundBytes += oldestFirst.get(i).bytes();
    }
  }

  private List<Change> largeRevision(long revision) {
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    try (RevisionReader reader = RevisionReader.open(view, revision, false)) {
      if (reader == null) {
        throw new MvccException(
            MvccException.Kind.COMPACTED, "revision " + revision + " has been compacted");
      }
      for (long from = 0; from != RevisionReader.END; ) {
        RevisionReader.Part part = reader.events(range, from);
        for (Event event : part.events()) {
          Change change = change(event);
          bytes += change.bytes();
          if (bytes > revisionBytes && !changes.isEmpty()) {
            incomplete = revision;
            return changes;
          }
          changes.add(change);
        }
        from = part.next();
      }
    }
    return changes;
  }

  private Change change(Event event) {
    return change(event.type() == Event.Type.DELETE, event.kv());
  }

  private Change change(boolean deletion, KeyValue kv) {
    KeyValue shown =
        kv.valueLength() <= previewBytes
            ? kv
            : KeyValue.of(
                kv.key(),
                kv.createRevision(),
                kv.modRevision(),
                kv.version(),
                Arrays.copyOf(kv.value(), previewBytes),
                kv.lease());
    return new Change(deletion, shown, kv.valueLength());
  }

  /**
   * The version of a single key that compaction kept because it was the current one: older than all
   * other versions that can be read.
   */
  private Optional<Change> survivor(long before) {
    if (!range.isSingle() || view.compactRevision() <= 0) {
      return Optional.empty();
    }
    return view.range(Op.Range.of(range, oldest)).kvs().stream()
        .filter(kv -> kv.modRevision() < oldest && (before <= 0 || kv.modRevision() < before))
        .map(kv -> change(false, kv))
        .findFirst();
  }
}
