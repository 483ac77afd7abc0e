package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** What the store must hold: versions with the digests of their values, events, and leases. */
final class StoreModel {
  /** Oldest first; a deletion has version 0. */
  private final NavigableMap<ByteString, List<KeyValue>> versions = new TreeMap<>(Span::compare);

  private final NavigableMap<Long, List<Event>> events = new TreeMap<>();

  /** From the ID to the granted time to live. */
  private final NavigableMap<Long, Long> leases = new TreeMap<>();

  private long revision = 1;
  private long compactRevision = -1;
  private long valueBytes;

  /** The newest revision; it moves on with the first change of a transaction. */
  long revision() {
    return revision;
  }

  long compactRevision() {
    return compactRevision;
  }

  /** The size of the current values. */
  long valueBytes() {
    return valueBytes;
  }

  NavigableMap<Long, Long> leases() {
    return leases;
  }

  List<KeyValue> read(Span span) {
    return read(span, revision);
  }

  List<KeyValue> read(Span span, long at) {
    List<KeyValue> found = new ArrayList<>();
    span.in(versions).values().forEach(all -> visible(all, at).ifPresent(found::add));
    return found;
  }

  Optional<KeyValue> get(ByteString key) {
    return visible(versions.getOrDefault(key, List.of()), revision);
  }

  private static Optional<KeyValue> visible(List<KeyValue> all, long at) {
    for (int i = all.size() - 1; i >= 0; i--) {
      if (all.get(i).getModRevision() <= at) {
        return Optional.of(all.get(i)).filter(kv -> kv.getVersion() > 0);
      }
    }
    return Optional.empty();
  }

  List<ByteString> keysOf(long lease) {
    return read(Span.ALL).stream()
        .filter(kv -> kv.getLease() == lease)
        .map(KeyValue::getKey)
        .toList();
  }

  /** Adds a version; one with version 0 deletes its key. */
  void write(KeyValue kv) {
    valueBytes += Values.sizeOf(kv.getValue());
    valueBytes -= get(kv.getKey()).map(old -> Values.sizeOf(old.getValue())).orElse(0);
    revision = kv.getModRevision();
    List<KeyValue> all = versions.computeIfAbsent(kv.getKey(), key -> new ArrayList<>(1));
    Event.Builder event = Event.newBuilder().setKv(kv);
    event.setType(kv.getVersion() == 0 ? Event.EventType.DELETE : Event.EventType.PUT);
    if (kv.getVersion() != 1) {
      visible(all, revision - 1).ifPresent(event::setPrevKv);
    }
    all.add(kv);
    events.computeIfAbsent(revision, number -> new ArrayList<>(1)).add(event.build());
  }

  /** The events of a span from a revision on, with their previous versions. */
  List<Event> events(Span span, long from) {
    return events.tailMap(from).values().stream()
        .flatMap(List::stream)
        .filter(event -> span.contains(event.getKv().getKey()))
        .toList();
  }

  void compact(long at) {
    compactRevision = at;
    events.headMap(at).clear();
    for (List<KeyValue> all : versions.values()) {
      while (all.size() > 1 && all.get(1).getModRevision() <= at) {
        all.remove(0);
      }
    }
    versions.values().removeIf(all -> all.size() == 1 && all.get(0).getVersion() == 0);
  }
}
