package dev.balsa.watch;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The outgoing messages of one stream. Events can be read again later, so they are only sent while
 * the transport is ready and this queue is empty. Responses to requests and the remaining fragments
 * of a message cannot, so they are queued here in order.
 */
final class StreamOutbox {

  /** Maximum size of the header, watch id and flags of a response. */
  static final int HEAD_BYTES = 64;

  private WatchSink sink;

  /** All outboxes that have sent something since they were last flushed. */
  private final List<StreamOutbox> unflushed;

  private boolean isUnflushed;
  private final ArrayDeque<WatchMessage> waiting = new ArrayDeque<>();
  private int waitingEvents;

  /** Runs when no message waits any more; null if there is nothing to run. */
  private Runnable whenEmpty;

  StreamOutbox(WatchSink sink, List<StreamOutbox> unflushed) {
    this.sink = sink;
    this.unflushed = unflushed;
  }

  /** Puts another sink in front of the transport, and returns it. */
  <S extends WatchSink> S wrapSink(Function<WatchSink, S> wrapper) {
    S wrapped = wrapper.apply(sink);
    sink = wrapped;
    return wrapped;
  }

  /** Whether a message would be sent immediately. */
  boolean isOpen() {
    return waiting.isEmpty() && sink.isReady();
  }

  boolean isReady() {
    return sink.isReady();
  }

  String client() {
    return sink.client();
  }

  int waiting() {
    return waiting.size();
  }

  int waitingEvents() {
    return waitingEvents;
  }

  /** Sends the message now if possible; otherwise queues it until {@link #drain}. */
  void send(WatchMessage message) {
    if (isOpen()) {
      sendNow(message);
    } else {
      waiting.add(message);
      waitingEvents += message.batch().size();
    }
  }

  /** Sends a message now. The caller must have checked {@link #isOpen}. */
  void sendNow(WatchMessage message) {
    toBeFlushed();
    sink.send(message);
  }

  /** Sends a complete message of events now, like {@link #sendNow}. */
  void sendEventsNow(long revision, long watchId, EventBatch batch) {
    toBeFlushed();
    sink.sendEvents(revision, watchId, batch);
  }

  /**
   * The same for a watcher that allows large messages to be split. A fragment has the header and
   * watch id of the message and whole events. Its size stays below the limit unless a single event
   * exceeds it. All fragments but the last are marked.
   */
  void sendFragments(long revision, long watchId, EventBatch batch, int limitBytes) {
    if (batch.size() == 1 || HEAD_BYTES + batch.wireBytes() < limitBytes) {
      sendEventsNow(revision, watchId, batch);
    } else {
      split(WatchMessage.events(revision, watchId, false, batch), limitBytes, this::send);
    }
  }

  /** Passes on the fragments of a message of events, or the message itself if it is small. */
  static void split(WatchMessage message, int limitBytes, Consumer<WatchMessage> fragments) {
    long revision = message.revision();
    long watchId = message.watchId();
    EventBatch batch = message.batch();
    int from = 0;
    long bytes = HEAD_BYTES;
    for (int i = 0; i < batch.size(); i++) {
      int more = batch.wireBytes(i);
      if (i > from && bytes + more >= limitBytes) {
        fragments.accept(WatchMessage.events(revision, watchId, true, batch.slice(from, i)));
        from = i;
        bytes = HEAD_BYTES;
      }
      bytes += more;
    }
    fragments.accept(
        from == 0
            ? message
            : WatchMessage.events(revision, watchId, false, batch.slice(from, batch.size())));
  }

  private void toBeFlushed() {
    if (!isUnflushed) {
      isUnflushed = true;
      unflushed.add(this);
    }
  }

  /** Flushes the messages that the transport has buffered. */
  void flush() {
    isUnflushed = false;
    sink.flush();
  }

  /**
   * Sends queued messages while the transport is ready.
   *
   * @return number of messages sent
   */
  int drain() {
    int sent = 0;
    while (!waiting.isEmpty() && sink.isReady()) {
      WatchMessage message = waiting.remove();
      waitingEvents -= message.batch().size();
      sendNow(message);
      sent++;
    }
    if (whenEmpty != null) {
      whenEmpty(whenEmpty);
    }
    return sent;
  }

  /** Runs a step now if no message waits, and otherwise after the last one has been sent. */
  void whenEmpty(Runnable step) {
    whenEmpty = waiting.isEmpty() ? null : step;
    if (whenEmpty == null) {
      step.run();
    }
  }

  void clear() {
    waiting.clear();
    waitingEvents = 0;
  }
}
