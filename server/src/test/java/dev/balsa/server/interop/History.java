package dev.balsa.server.interop;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import java.util.Comparator;
import java.util.List;

/**
 * The complete history of the store, recorded by one watch on all keys, from which the expected
 * events of every other watch are derived.
 */
final class History {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final WatchTranscript transcript;

  History(String name, WireClient client) {
    transcript = new WatchTranscript(name, client);
    // From 2, the first revision that can have events: etcd would take up a watch from 1, which has
    // been there, only with its next round of
    // catching up, and a compaction may come before that.
    WatchCreateRequest all =
        WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(2).build();
    transcript.send(WatchRequest.newBuilder().setCreateRequest(all).build());
    if (transcript.response().getWatchId() != 0) {
      throw new AssertionError("a fresh stream does not count its watches from 0");
    }
  }

  /** All events, complete up to the given revision. */
  List<Event> upTo(long revision) {
    for (int count = 0; ; count++) {
      List<Event> events = transcript.events(0, count);
      long last = events.isEmpty() ? 1 : events.get(events.size() - 1).getKv().getModRevision();
      if (last >= revision) {
        return events;
      }
      if (events.size() < count) {
        throw new AssertionError("history stops at " + last + " before " + revision);
      }
      count = events.size();
    }
  }

  /** The events of the history that a watch must see. */
  List<Event> seenBy(WatchComparison.Tracked watch, long revision) {
    return upTo(revision).stream()
        .filter(event -> sees(watch, event) && !mayBeLost(watch, event))
        .toList();
  }

  /**
   * Whether a watch from exactly the compacted revision gets this event from some servers only:
   * tombstones of that revision are kept since 3.5.16, and a put that its own transaction deleted
   * again is there until the compaction has reached it.
   */
  boolean mayBeLost(WatchComparison.Tracked watch, Event event) {
    long compacted = watch.compactedAtCreation();
    if (event.getKv().getModRevision() != compacted) {
      return false;
    }
    return event.getType() == Event.EventType.DELETE
        || upTo(compacted).stream()
            .filter(other -> other.getKv().getModRevision() == compacted)
            .filter(other -> other.getKv().getKey().equals(event.getKv().getKey()))
            .dropWhile(other -> other.getType() == Event.EventType.DELETE)
            .anyMatch(other -> other.getType() == Event.EventType.DELETE);
  }

  private static boolean sees(WatchComparison.Tracked watch, Event event) {
    WatchCreateRequest create = watch.create();
    long start = create.getStartRevision() == 0 ? watch.createdAt() + 1 : create.getStartRevision();
    return event.getKv().getModRevision() >= start
        && inRange(create, event.getKv().getKey())
        && create.getFiltersList().stream()
            .noneMatch(filter -> filter.getNumber() == event.getTypeValue());
  }

  private static boolean inRange(WatchCreateRequest create, ByteString key) {
    ByteString from = create.getKey().isEmpty() ? ZERO : create.getKey();
    if (create.getRangeEnd().isEmpty()) {
      return key.equals(from);
    }
    return ORDER.compare(key, from) >= 0
        && (create.getRangeEnd().equals(ZERO) || ORDER.compare(key, create.getRangeEnd()) < 0);
  }
}
