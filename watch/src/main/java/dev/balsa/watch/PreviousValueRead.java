package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds previous values to the messages of several streams, which share what is read and encoded.
 * Runs on any one thread, and touches nothing that the hub changes.
 */
final class PreviousValueRead {

  /** The messages of one stream, of which about {@code maxBytes} are to be completed. */
  record Request(List<PendingMessage> messages, long maxBytes) {}

  /**
   * The outcome of a request.
   *
   * @param taken how many of its messages are dealt with
   * @param rest what remains of the last of them
   * @param compacted the watcher of the last of them, if a value that it needs is gone; or null
   */
  record Result(
      List<WatchMessage> complete, int taken, List<PendingMessage> rest, Watcher compacted) {}

  private record Part(EventBatch batch, int from, long compactRevision) {}

  private final WatchHistory history;
  private final WatchConfig config;
  private final long maxRevisionBytes;
  private final IdentityHashMap<Event, KeyValue> values = new IdentityHashMap<>();
  private final Map<Part, EventBatch> parts = new HashMap<>();

  /** What has been read for all streams. Beyond a limit, the others wait for the next round. */
  private long readBytes;

  PreviousValueRead(WatchHistory history, WatchConfig config, long maxRevisionBytes) {
    this.history = history;
    this.config = config;
    this.maxRevisionBytes = maxRevisionBytes;
  }

  Result complete(Request request) {
    List<WatchMessage> complete = new ArrayList<>();
    long bytes = 0;
    int taken = 0;
    for (PendingMessage pending : request.messages) {
      if (pending.isLarge() || readBytes > config.recentBytes()) {
        break;
      }
      taken++;
      if (pending.watcher() == null) {
        complete.add(pending.message());
        bytes += PendingMessage.bytes(pending.message());
        continue;
      }
      EventBatch batch = pending.message().batch();
      for (int from = 0; from < batch.size(); ) {
        if (bytes >= request.maxBytes) {
          return new Result(
              complete, taken, List.of(from == 0 ? pending : pending.from(from)), null);
        }
        EventBatch part =
            parts.computeIfAbsent(new Part(batch, from, pending.compactRevision()), this::read);
        if (part == null) {
          return new Result(complete, taken, List.of(), pending.watcher());
        } else if (part.isEmpty()) {
          return new Result(complete, taken, pending.largeFrom(from), null);
        }
        WatchMessage message = pending.with(part);
        if (pending.watcher().fragment) {
          StreamOutbox.split(message, config.fragmentBytes(), complete::add);
        } else {
          complete.add(message);
        }
        bytes += PendingMessage.bytes(message);
        from += part.size();
      }
    }
    return new Result(complete, taken, List.of(), null);
  }

  /**
   * Whole revisions, up to the size of a message or to a large revision; null if a compaction has
   * removed a value.
   */
  private EventBatch read(Part part) {
    List<Event> events = part.batch.events().subList(part.from, part.batch.size());
    List<KeyValue> prevKvs = new ArrayList<>();
    long bytes = 0;
    long revision = 0;
    int revisionStart = 0;
    long bytesBefore = 0;
    for (Event event : events) {
      if (event.revision() != revision && bytes >= config.messageBytes()) {
        break;
      }
      if (event.revision() != revision) {
        revision = event.revision();
        revisionStart = prevKvs.size();
        bytesBefore = bytes;
      }
      KeyValue previous = null;
      if (!event.isCreate() && revision > part.compactRevision) {
        previous = values.computeIfAbsent(event, history::previousUnlessRemoved);
        if (previous == null && revision < history.compactRevision()) {
          return null;
        }
      }
      prevKvs.add(previous);
      bytes += EventWire.fieldBytes(event, previous);
      if (bytes - bytesBefore > maxRevisionBytes && prevKvs.size() - revisionStart > 1) {
        events.subList(revisionStart, prevKvs.size()).forEach(values::remove);
        prevKvs.subList(revisionStart, prevKvs.size()).clear();
        break;
      }
    }
    readBytes += bytes;
    EventBatch batch =
        new EventBatch(
            events.subList(0, prevKvs.size()).toArray(new Event[0]),
            prevKvs.toArray(new KeyValue[0]));
    if (bytes < config.fragmentBytes()) {
      var unused = batch.wire(); // spares the hub's thread the encoding
    }
    return batch;
  }
}
