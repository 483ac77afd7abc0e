package dev.balsa.client;

import dev.balsa.api.DirectMemory;
import dev.balsa.api.Event;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.RangeCopy;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A running watch. It delivers every change exactly once and in order, even if connections or
 * servers fail, until {@link #close}, until the history that it needs next is compacted, or until
 * the cluster is restored from a backup. Thread-safe.
 *
 * <pre>{@code
 * try (Watcher watcher = client.watches().listen(Watch.key("leader"), this::show)) {
 *   long first = watcher.started().await();         // the first revision that can be delivered
 *   watcher.ended().await();                        // throws if it cannot continue
 * }
 * }</pre>
 *
 * <p>The buffer for undelivered events is bounded. When it is full, the client cancels the watch at
 * the server, and resumes it from the next revision when half of the buffer has been delivered. So
 * memory use stays small, other watches on the same stream are not delayed, and no events are lost.
 */
public final class Watcher implements AutoCloseable {

  private static final Consumer<Throwable> LISTENER_FAILED =
      Recovery.logging(Watcher.class, "watch listener failed; the watch continues");

  static final int MAX_EVENTS_WAITING = 4_096;
  static final long MAX_BYTES_WAITING = 8 << 20;

  /** The estimated size of an event without its keys and values. */
  private static final int EVENT_BYTES = 32;

  private final WatchStreamPool streams;
  private final KeyPrefix keys;
  private final Watch watch;
  private final boolean inline;
  private final WatchListener listener;
  private final Reply<Long> started = new Reply<>();
  private final Reply<Void> ended = new Reply<>();
  private final Runnable deliverAll = this::deliverAll;
  private final Consumer<Throwable> dispatchAgain = this::dispatchAgain;

  /** Null unless this is only a handle; see {@link #standFor}. */
  private volatile RangeCopy<?, ?> followed;

  // Guarded by the monitor of streams.
  private SharedWatchStream stream;
  private long id;
  private boolean terminated;
  private boolean disconnected;
  private long nextRevision;
  private long requestedRevision;

  /** How many progress requests its stream had sent before this watch's create request. */
  long earlierProgressRequests;

  /** The store's revision when its stream created it; the maximum until then. */
  long createdAtRevision = Long.MAX_VALUE;

  private long epoch;
  private final List<Event> held = new ArrayList<>();

  /** Their size; undefined while there are none. */
  private long heldBytes;

  /** Set under both monitors, while signals are waiting; cleared under the monitor of streams. */
  private volatile boolean paused;

  // Guarded by the monitor of signals. An ArrayDeque that fails to grow would lose its content.
  private final Queue<Signal> signals = new ConcurrentLinkedQueue<>();
  private int eventsWaiting;
  private long bytesWaiting;
  private long demand;
  private boolean delivery;
  private boolean silenced;

  /** A pending call of the listener, with the number and size of its events. */
  private record Signal(Runnable delivery, int events, long bytes) {}

  /**
   * @param demand how many batches may be delivered before {@link #request} is called
   * @param inline whether the listener gets events on the thread that has received them
   */
  Watcher(
      WatchStreamPool streams,
      KeyPrefix keys,
      Watch watch,
      WatchListener listener,
      long demand,
      boolean inline) {
    this.inline = inline;
    this.streams = streams;
    this.keys = keys;
    this.watch = watch;
    this.listener = listener;
    this.demand = demand;
    nextRevision = watch.request().getStartRevision();
    epoch = streams.engine.epoch();
    started.completesIn(streams.engine);
  }

  /**
   * Completes when the server has started the watch, with the first revision that can be delivered.
   */
  public Reply<Long> started() {
    return started;
  }

  /**
   * Completes when the watch has ended: normally if it was closed, otherwise exceptionally with the
   * reason that {@link WatchListener#onEnd} receives, too.
   */
  public Reply<@Nullable Void> ended() {
    return ended;
  }

  /**
   * Returns the revision from which the watch would resume if the connection were lost now; 0 if it
   * has not started yet.
   */
  public long nextRevision() {
    RangeCopy<?, ?> follower = followed;
    if (follower != null) {
      long shown = follower.revision();
      return shown == 0 ? 0 : shown + 1;
    }
    synchronized (streams) {
      return nextRevision;
    }
  }

  /** Ends the watch. A call of the listener that is in progress may still finish. */
  @Override
  public void close() {
    RangeCopy<?, ?> follower = followed;
    if (follower != null) {
      follower.close();
    }
    synchronized (streams) {
      if (terminated) {
        return;
      }
      terminated = true;
      leaveStream();
      streams.forget(this);
    }
    synchronized (signals) {
      silenced = true;
      signals.clear();
    }
    started.completeExceptionally(new ClientClosedException("the watch was closed", null));
    ended.complete(null);
    streams.runDeferred();
  }

  /** Makes this the handle of a follower, which has watches of its own. It is never started. */
  void standFor(
      RangeCopy<?, ?> follower, CompletionStage<Long> firstLoad, Consumer<RuntimeException> onEnd) {
    followed = follower;
    var unused = firstLoad.thenAccept(loaded -> started.complete(loaded + 1));
    Consumer<RuntimeException> end =
        reason -> {
          started.completeExceptionally(reason);
          ended.completeExceptionally(reason);
          onEnd.accept(reason);
        };
    Recovery.whenDone(
        follower.ended(),
        (closed, reason) -> Optional.ofNullable((RuntimeException) reason).ifPresent(end),
        LISTENER_FAILED);
  }

  /** Allows more batches to be delivered. */
  void request(long batches) {
    synchronized (signals) {
      demand = demand + batches < 0 ? Long.MAX_VALUE : demand + batches;
    }
    scheduleDelivery();
  }

  /**
   * Asks for a progress message at once, unless the watch has passed a revision. A server may drop
   * the request, or not have the revision yet, so the caller repeats it.
   *
   * @param mayMove whether the watch leaves a stream on which it would get no answer
   * @return false if the server cannot give one
   */
  boolean requestProgress(long revision, boolean mayMove) {
    return streams.requestProgress(this, revision, mayMove);
  }

  // --- Called by the streams, which hold their monitor. ---

  /** Returns null unless a server has created the watch. */
  SharedWatchStream activeStream() {
    return createdAtRevision == Long.MAX_VALUE ? null : stream;
  }

  WatchCreateRequest createRequest(long chosenId) {
    // Always request progress: it advances the revision from which to resume, so that an idle watch
    // is not ended by a compaction of changes to other keys.
    return keys.stored(watch.request()).toBuilder()
        .setStartRevision(nextRevision)
        .setProgressNotify(true)
        .setFragment(true)
        .setWatchId(chosenId)
        .build();
  }

  void assignTo(SharedWatchStream newStream, long newId) {
    stream = newStream;
    id = newId;
    requestedRevision = nextRevision;
    earlierProgressRequests = Long.MAX_VALUE;
    createdAtRevision = Long.MAX_VALUE;
    held.clear();
  }

  /** Ends this watch if its revision belongs to the history before a restore. */
  void restored(RestoreDetector.Restore restore) {
    if (epoch < restore.epoch() && nextRevision > 1) {
      end(new ClusterRestoredException(restore.reason(), null));
    }
    epoch = Math.max(epoch, restore.epoch());
  }

  boolean hasEnded() {
    return terminated;
  }

  /** The start revision of the watch on its current stream. */
  long requestedRevision() {
    return requestedRevision;
  }

  boolean isPaused() {
    return paused;
  }

  void created(long storeRevision) {
    createdAtRevision = storeRevision;
    if (watch.isOutdated(streams.engine.restores().contactLosses())) {
      leaveStream();
      end(new CompactedException("the watch was interrupted", 0, null));
      return;
    }
    if (nextRevision == 0) {
      nextRevision = storeRevision + 1;
    }
    long next = nextRevision;
    if (disconnected) {
      disconnected = false;
      signal(() -> listener.onResumed(next));
    }
    streams.execute(started, () -> started.complete(next));
  }

  void lost(BalsaException cause) {
    stream = null;
    held.clear();
    if (!disconnected && started.isDone()) {
      disconnected = true;
      signal(() -> listener.onDisconnected(cause));
    }
  }

  /** Creates the watch at the server again, from its next revision. */
  void restart() {
    if (stream != null) {
      leaveStream();
      streams.assign(this);
    }
  }

  /** Detaches the watch from its stream, to resume it on another server. */
  void moved() {
    stream = null;
    held.clear();
  }

  void end(RuntimeException reason) {
    if (terminated) {
      return;
    }
    enqueue(
        () -> {
          try {
            started.completeExceptionally(reason);
            ended.completeExceptionally(reason);
          } finally {
            listener.onEnd(reason);
          }
        },
        0,
        0);
    terminated = true;
    stream = null;
    streams.forget(this);
    scheduleDelivery();
  }

  void progress(long revision) {
    if (revision < nextRevision || !held.isEmpty()) {
      return;
    }
    nextRevision = revision + 1;
    if (watch.wantsProgress()) {
      signal(() -> listener.onProgress(revision));
    }
  }

  /**
   * Queues the events of a response. If it is a fragment, the events of its last revision are held
   * back, because the next fragment may contain more of them.
   */
  void events(WatchResponse response) {
    if (held.isEmpty() && !response.getFragment()) {
      deliver(response.getEventsList());
      return;
    }
    heldBytes = held.isEmpty() ? 0 : heldBytes;
    held.addAll(response.getEventsList());
    heldBytes += weight(response.getEventsList());
    int complete = held.size();
    if (response.getFragment()) {
      long last = held.get(complete - 1).getKv().getModRevision();
      while (complete > 0 && held.get(complete - 1).getKv().getModRevision() == last) {
        complete--;
      }
    }
    if (complete > 0) {
      List<Event> whole = List.copyOf(held.subList(0, complete));
      held.subList(0, complete).clear();
      heldBytes -= weight(whole);
      deliver(whole);
    }
    if (!held.isEmpty() && heldBytes > DirectMemory.maxHeapBytes() / 2) {
      long revision = held.get(0).getKv().getModRevision();
      held.clear();
      leaveStream();
      end(
          new InvalidRequestException(
              "the events of revision "
                  + revision
                  + " take more than half of this JVM's heap: watch without previous values, or change fewer keys in one request",
              null));
    }
  }

  private static long weight(List<Event> events) {
    return events.stream().mapToLong(Watcher::weight).sum();
  }

  /** Queues the events that have not been queued before. */
  private void deliver(List<Event> whole) {
    long bytes = 0;
    WatchEvent[] events = new WatchEvent[whole.size()];
    int count = 0;
    for (int i = 0; i < events.length; i++) {
      Event each = whole.get(i);
      if (each.getKv().getModRevision() >= nextRevision) {
        events[count++] = seen(each);
        bytes += weight(each);
      }
    }
    if (count > 0) {
      long revision = events[count - 1].kv().modRevision();
      WatchEvent[] fresh = count == events.length ? events : Arrays.copyOf(events, count);
      WatchBatch batch = new WatchBatch(revision, List.of(fresh));
      enqueue(() -> listener.onBatch(batch), count, bytes);
      nextRevision = revision + 1; // only now, because a batch that was not queued must come again
      pauseIfFull();
    }
  }

  private static long weight(Event event) {
    return EVENT_BYTES
        + weight(event.getKv())
        + (event.hasPrevKv() ? weight(event.getPrevKv()) : 0);
  }

  private static long weight(dev.balsa.api.KeyValue kv) {
    return kv.getKey().size() + (long) kv.getValue().size();
  }

  private WatchEvent seen(Event event) {
    return new WatchEvent(
        event.getType() == Event.EventType.DELETE ? WatchEvent.Type.DELETE : WatchEvent.Type.PUT,
        keys.seen(event.getKv()),
        event.hasPrevKv() ? Optional.of(keys.seen(event.getPrevKv())) : Optional.empty());
  }

  void leaveStream() {
    if (stream != null) {
      stream.cancel(id);
      stream = null;
    }
  }

  // --- Delivery to the listener. ---

  private void signal(Runnable delivery) {
    enqueue(delivery, 0, 0);
    scheduleDelivery();
  }

  private void enqueue(Runnable delivery, int events, long bytes) {
    synchronized (signals) {
      if (!silenced) {
        signals.add(new Signal(delivery, events, bytes));
        eventsWaiting += events;
        bytesWaiting += bytes;
      }
    }
  }

  private void pauseIfFull() {
    synchronized (signals) {
      if (paused
          || terminated
          || (eventsWaiting <= MAX_EVENTS_WAITING && bytesWaiting <= MAX_BYTES_WAITING)) {
        return;
      }
      paused = true;
    }
    held.clear();
    leaveStream();
  }

  private void scheduleDelivery() {
    if (beginDelivery()) {
      Recovery.guard(Watcher::dispatch, this, dispatchAgain);
    }
  }

  private void dispatchAgain(Throwable thrown) {
    dispatch();
  }

  private void dispatch() {
    streams.execute(null, deliverAll);
  }

  /** Called by a stream after {@link #events}, when it no longer holds the monitor. */
  void deliverQueued() {
    if (!inline) {
      scheduleDelivery();
    } else if (beginDelivery()) {
      Recovery.guard(Deliveries::run, deliverAll, dispatchAgain);
    }
  }

  /** Returns false if there is nothing to deliver, or another thread does it. */
  private boolean beginDelivery() {
    synchronized (signals) {
      if (delivery || !canDeliver()) {
        return false;
      }
      delivery = true;
      return true;
    }
  }

  private boolean canDeliver() {
    Signal next = signals.peek();
    return next != null && (next.events() == 0 || demand > 0);
  }

  private void deliverAll() {
    for (Signal next = take(); next != null; next = take()) {
      Recovery.guard(Runnable::run, next.delivery(), LISTENER_FAILED);
      resumeIfPaused();
    }
  }

  private Signal take() {
    synchronized (signals) {
      if (!canDeliver()) {
        delivery = false;
        return null;
      }
      Signal next = signals.remove();
      eventsWaiting -= next.events();
      bytesWaiting -= next.bytes();
      if (next.events() > 0 && demand != Long.MAX_VALUE) {
        demand--;
      }
      return next;
    }
  }

  private void resumeIfPaused() {
    if (!paused) {
      return;
    }
    synchronized (signals) {
      if (eventsWaiting > MAX_EVENTS_WAITING / 2 || bytesWaiting > MAX_BYTES_WAITING / 2) {
        return;
      }
    }
    synchronized (streams) {
      if (paused && !terminated) {
        paused = false;
        Recovery.guard(WatchStreamPool::assign, streams, this, streams.restart);
      }
    }
    streams.runDeferred();
  }
}
