package dev.balsa.watch;

import dev.balsa.watch.PreviousValueRead.Request;
import dev.balsa.watch.PreviousValueRead.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Stands between a stream and its transport once it has a watcher of previous values. Holds the
 * messages that wait for {@link PreviousValueReader}, and all later ones, so that their order is
 * kept. To the stream it is a transport: if it is full, watchers fall behind.
 */
final class PreviousValueQueue implements WatchSink {

  private final WatchStream stream;
  private final WatchSink transport;
  private final PreviousValueReader reader;

  private final ArrayDeque<PendingMessage> pending = new ArrayDeque<>();
  private long pendingBytes;

  /** Messages that wait only for the transport. */
  private final List<WatchMessage> complete = new ArrayList<>();

  private long completeBytes;
  private long countedBytes;

  /** The latest request; the result of an earlier one is obsolete. */
  private Request request;

  /** Watchers that have ended as compacted here, until the stream's own cancellation arrives. */
  private final Set<Long> ended = new HashSet<>();

  /** The fewest revisions by which the stream was behind since it last caught up. */
  private long leastLag = Long.MAX_VALUE;

  PreviousValueQueue(WatchStream stream, WatchSink transport, PreviousValueReader reader) {
    this.stream = stream;
    this.transport = transport;
    this.reader = reader;
  }

  boolean isEmpty() {
    return pending.isEmpty() && complete.isEmpty();
  }

  @Override
  public boolean isReady() {
    // Reads go on while the transport is busy. Previous values usually double the size.
    return 2 * pendingBytes < reader.windowBytes() && hasRoom();
  }

  /** Many stalled streams with one message each would add up, too. */
  private boolean hasRoom() {
    return !reader.isFull() || transport.isReady();
  }

  /** The bytes of its messages that the reader has not counted yet; negative if it has too many. */
  long uncountedBytes() {
    long change = pendingBytes + completeBytes - countedBytes;
    countedBytes += change;
    return change;
  }

  private boolean startsLarge() {
    return !pending.isEmpty() && pending.element().isLarge();
  }

  /** Whether a complete message would go straight to the transport. */
  boolean canSendDirectly() {
    return isEmpty() && ended.isEmpty() && transport.isReady();
  }

  @Override
  public void send(WatchMessage message) {
    if (canSendDirectly()) {
      transport.send(message);
    } else {
      add(new PendingMessage(message, null, Long.MAX_VALUE));
    }
  }

  @Override
  public void sendEvents(long revision, long watchId, EventBatch batch) {
    if (canSendDirectly()) {
      transport.sendEvents(revision, watchId, batch);
    } else {
      WatchSink.super.sendEvents(revision, watchId, batch);
    }
  }

  @Override
  public String client() {
    return transport.client();
  }

  @Override
  public void flush() {
    transport.flush();
  }

  void add(PendingMessage message) {
    pending.add(message);
    pendingBytes += PendingMessage.bytes(message.message());
    reader.schedule(this);
  }

  /** Whether there is something to read, and room for the result. */
  boolean wantsRead() {
    return !pending.isEmpty()
        && !startsLarge()
        && completeBytes < reader.windowBytes()
        && hasRoom();
  }

  Request nextRequest() {
    request = new Request(List.copyOf(pending), Math.max(1, reader.windowBytes() - completeBytes));
    return request;
  }

  @SuppressWarnings("ReferenceEquality")
  void accept(Request answered, Result result) {
    if (answered != request) {
      return;
    }
    request = null;
    PendingMessage last = null;
    for (int i = 0; i < result.taken(); i++) {
      last = pending.remove();
      pendingBytes -= PendingMessage.bytes(last.message());
    }
    for (int i = result.rest().size() - 1; i >= 0; i--) {
      PendingMessage rest = result.rest().get(i);
      pending.addFirst(rest);
      pendingBytes += PendingMessage.bytes(rest.message());
      if (rest.isLarge()) {
        stream.uncount(
            (int)
                last.message().events().stream()
                    .filter(event -> event.revision() == rest.largeRevision())
                    .count());
      }
    }
    result.complete().forEach(this::addComplete);
    if (result.compacted() != null) {
      endAsCompacted(result.compacted());
    }
    deliver();
    stream.onReady();
  }

  private void endAsCompacted(Watcher watcher) {
    if (ended.add(watcher.id)) {
      complete.add(WatchMessage.compacted(watcher.id, reader.compactRevision()));
      stream.cancel(watcher);
    }
  }

  private void addComplete(WatchMessage message) {
    boolean ofStream = message.watchId() == WatchMessage.NO_WATCHER && message.isProgress();
    if (ofStream && !ended.isEmpty()) {
      stream.requestProgress(); // it would vouch for events that were dropped
    } else if (message.created() || !ended.contains(message.watchId())) {
      complete.add(message);
      completeBytes += PendingMessage.bytes(message);
    } else if (message.canceled()) {
      ended.remove(message.watchId());
    }
  }

  /**
   * Passes all complete messages on if the transport is ready. Waiting for it after each would
   * limit the stream to a few of them for each batch of writes.
   */
  void deliver() {
    while ((!complete.isEmpty() || startsLarge()) && transport.isReady()) {
      complete.forEach(transport::send);
      complete.clear();
      completeBytes = 0;
      if (startsLarge()) {
        sendLarge(pending.remove());
      }
      transport.flush();
    }
    reader.schedule(this);
  }

  /** Opens the revision only now, so that a stalled client keeps nothing from being removed. */
  private void sendLarge(PendingMessage message) {
    pendingBytes -= PendingMessage.bytes(message.message());
    if (!ended.contains(message.watcher().id)) {
      LargeRevision revision = reader.open(message);
      if (revision == null) {
        endAsCompacted(message.watcher());
      } else {
        transport.sendLarge(revision);
      }
    }
  }

  /**
   * Whether its client waits for reads, after the stream has lost so many revisions on the writers.
   */
  boolean isStarved(long revisions) {
    long lag = stream.lag();
    leastLag = lag == 0 ? Long.MAX_VALUE : Math.min(leastLag, lag);
    if (lag - leastLag > revisions) {
      leastLag = 0; // it needs help until it is nearly current, not only to hold its distance
    }
    return lag - leastLag > revisions && complete.isEmpty() && !isReady() && transport.isReady();
  }

  long events() {
    return pending.stream().mapToLong(each -> each.message().batch().size()).sum()
        + complete.stream().mapToLong(each -> each.batch().size()).sum();
  }

  void clear() {
    pending.clear();
    complete.clear();
    pendingBytes = 0;
    completeBytes = 0;
    request = null;
    reader.schedule(this);
  }
}
