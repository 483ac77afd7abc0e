package dev.balsa.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.HistoryPage;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Revision;
import dev.balsa.mvcc.RevisionReader;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A naive model of the store: every event of every revision in a list, starting at revision 1. */
final class NaiveHistory implements WatchHistory, StreamCheck.Truth {

  /** Events by revision. Compaction removes nothing here, but makes reads fail. */
  private final List<List<Event>> changes = new ArrayList<>();

  private final TreeMap<String, KeyValue> live = new TreeMap<>();
  private long compactRevision = -1;
  int reads;

  NaiveHistory() {
    changes.add(List.of());
    changes.add(List.of());
  }

  /** A write within a revision. A null value deletes the key. */
  record Write(String key, String value) {}

  /** Applies writes as one main revision and returns its events; null if nothing changed. */
  List<Event> apply(Write... writes) {
    long revision = changes.size();
    List<Event> events = new ArrayList<>();
    for (Write write : writes) {
      KeyValue old = live.get(write.key);
      Revision before = old == null ? null : revisionOf(old, events);
      byte[] key = write.key.getBytes(UTF_8);
      if (write.value != null) {
        long create = old == null ? revision : old.createRevision();
        long version = old == null ? 1 : old.version() + 1;
        KeyValue kv = KeyValue.of(key, create, revision, version, write.value.getBytes(UTF_8), 0);
        live.put(write.key, kv);
        events.add(Event.put(kv, before));
      } else if (old != null) {
        live.remove(write.key);
        events.add(Event.delete(key, revision, before));
      }
    }
    if (events.isEmpty()) {
      return null;
    }
    changes.add(events);
    return events;
  }

  /** Finds a version among the stored events, or those of the running revision. */
  private Revision revisionOf(KeyValue kv, List<Event> running) {
    List<Event> events =
        kv.modRevision() == changes.size() ? running : changes.get((int) kv.modRevision());
    return new Revision(kv.modRevision(), events.stream().map(Event::kv).toList().lastIndexOf(kv));
  }

  void compact(long revision) {
    compactRevision = revision;
  }

  /** Returns all events of a range from one revision to another, inclusive, compacted or not. */
  @Override
  public List<Event> all(KeyRange range, long from, long to) {
    List<Event> found = new ArrayList<>();
    for (long revision = Math.max(from, 0); revision <= Math.min(to, revision()); revision++) {
      for (Event event : changes.get((int) revision)) {
        if (range.contains(event.kv().key())) {
          found.add(event);
        }
      }
    }
    return found;
  }

  /** Returns the value of a key before an event, compacted or not. */
  @Override
  public KeyValue before(Event event) {
    KeyRange key = KeyRange.single(event.kv().key());
    List<Event> earlier = all(key, 0, event.revision() - 1);
    Event last = earlier.isEmpty() ? null : earlier.get(earlier.size() - 1);
    return last == null || last.type() == Event.Type.DELETE ? null : last.kv();
  }

  @Override
  public long revision() {
    return changes.size() - 1L;
  }

  @Override
  public long compactRevision() {
    return compactRevision;
  }

  @Override
  public HistoryPage read(
      KeyRange range, long from, long to, int maxRevisions, int maxBytes, long maxRevisionBytes) {
    reads++;
    if (from < compactRevision) {
      throw new MvccException(MvccException.Kind.COMPACTED, "compacted");
    }
    List<Event> found = new ArrayList<>();
    long bytes = 0;
    long next = from;
    int revisions = 0;
    while (next <= to) {
      List<Event> events = all(range, next, next);
      if (!events.isEmpty() && revisions > 0 && (revisions >= maxRevisions || bytes >= maxBytes)) {
        break;
      }
      if (events.size() > 1
          && events.stream().mapToLong(Event::heapBytes).sum() > maxRevisionBytes) {
        break;
      }
      for (Event event : events) {
        found.add(event);
        bytes += event.kv().wire().length;
      }
      revisions += events.isEmpty() ? 0 : 1;
      next++;
    }
    return new HistoryPage(found, next);
  }

  @Override
  public KeyValue previousUnlessRemoved(Event event) {
    return event.revision() - 1 < compactRevision ? null : before(event);
  }

  @Override
  public Parts open(long revision, boolean withPrevious) {
    if (revision - (withPrevious ? 1 : 0) < compactRevision) {
      return null;
    }
    return new Parts() {
      @Override
      public RevisionReader.Part events(KeyRange range, long from) {
        List<Event> all = changes.get((int) revision);
        Event event = all.get((int) from);
        return new RevisionReader.Part(
            event.kv().isKeyIn(range) ? List.of(event) : List.of(),
            from + 1 == all.size() ? RevisionReader.END : from + 1);
      }

      @Override
      public KeyValue previous(Event event) {
        return before(event);
      }

      @Override
      public void close() {}
    };
  }
}
