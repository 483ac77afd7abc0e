package dev.balsa.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** Formats messages and events as short texts. */
final class Texts {

  /** Of more events in a message only the first and the last are shown. */
  private static final int MAX_SHOWN = 4;

  private Texts() {}

  /** For example {@code put a=1 @2} or {@code delete a @3}. */
  static String of(Event event) {
    String key = new String(event.kv().key(), UTF_8);
    return event.type() == Event.Type.PUT
        ? "put " + key + "=" + new String(event.kv().value(), UTF_8) + " @" + event.revision()
        : "delete " + key + " @" + event.revision();
  }

  /** For example {@code created 0 @1}, {@code progress -1 @7}, {@code events 0 @2 [put a=1 @2]}. */
  static String of(WatchMessage message) {
    String whom = " " + message.watchId() + " @" + message.revision();
    if (message.canceled()) {
      String why = message.cancelReason().isEmpty() ? "" : " (" + message.cancelReason() + ")";
      String compact =
          message.compactRevision() == 0 ? "" : " compacted " + message.compactRevision();
      return (message.created() ? "refused" : "canceled") + whom + compact + why;
    } else if (message.created()) {
      return "created" + whom;
    } else if (message.isProgress()) {
      return "progress" + whom;
    }
    List<String> events = new ArrayList<>();
    for (int i = 0; i < message.events().size(); i++) {
      KeyValue before = message.prevKvs() == null ? null : message.prevKvs().get(i);
      String was = before == null ? "" : " (was " + new String(before.value(), UTF_8) + ")";
      events.add(of(message.events().get(i)) + was);
    }
    if (events.size() > MAX_SHOWN) {
      List<String> middle = events.subList(1, events.size() - 1);
      String more = middle.size() + " more";
      middle.clear();
      events.add(1, more);
    }
    return (message.fragment() ? "fragment" : "events") + whom + " " + events;
  }
}
