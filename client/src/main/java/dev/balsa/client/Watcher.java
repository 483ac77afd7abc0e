package dev.balsa.client;

import dev.balsa.api.DirectMemory;
import dev.balsa.api.Event;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.WatchBuffer.Signal;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.RangeCopy;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
 * <p>The changes that wait for all listeners of a client take at most a sixteenth of the heap, and
 * at most 128 MiB. If a listener falls behind, the client cancels its watch at the server, and
 * resumes it when the listener has caught up with what is buffered. So other watches are not
 * delayed, and no events are lost.
 */
public final class Watcher implements AutoCloseable {

  private static final Consumer<Throwable> LISTENER_FAILED =
      Recovery.logging(Watcher.class, "watch listener failed; the watch continues");

  /** The estimated size of the objects around a key and its value, or around a batch. */
  private static final int OBJECT_BYTES = 200;

  final WatchBuffer signals;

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
    signals = new WatchBuffer(streams.buffers, demand, this::rewind, this::resume);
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
    boolean hadEnded;
    synchronized (streams) {
      hadEnded = terminated;
      terminated = true;
      leaveStream();
      streams.forget(this);
    }
    if (hadEnded) { // its last call frees the buffer, but may wait behind batches that nobody takes
      rewind(0);
      return;
    }
    signals.close();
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
    signals.request(batches);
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
      signal(new Signal(() -> listener.onResumed(Math.min(next, firstUndelivered()))));
    }
    streams.execute(started, () -> started.complete(next));
  }

  void lost(BalsaException cause) {
    stream = null;
    held.clear();
    if (!disconnected && started.isDone()) {
      disconnected = true;
      signal(new Signal(() -> listener.onDisconnected(cause)));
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
    Runnable last =
        () -> {
          try {
            signals.close();
            started.completeExceptionally(reason);
            ended.completeExceptionally(reason);
          } finally {
            listener.onEnd(reason);
          }
        };
    signals.add(new Signal(last));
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
      signal(new Signal(() -> listener.onProgress(revision), revision, OBJECT_BYTES, false));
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

  /** Queues the events that have not been queued before, in batches of whole revisions. */
  private void deliver(List<Event> whole) {
    long share = streams.buffers.share();
    List<WatchEvent> batch = new ArrayList<>();
    long bytes = 0;
    for (Event each : whole) {
      long revision = each.getKv().getModRevision();
      if (bytes > share && revision != batch.getLast().revision()) {
        enqueue(batch, bytes);
        batch.clear();
        bytes = 0;
      }
      if (revision >= nextRevision) {
        batch.add(seen(each));
        bytes += weight(each);
      }
    }
    if (!batch.isEmpty()) {
      enqueue(batch, bytes);
    }
    if (signals.isFull()) {
      pause();
    }
  }

  private void enqueue(List<WatchEvent> events, long bytes) {
    WatchBatch batch = new WatchBatch(events.getLast().revision(), List.copyOf(events));
    long from = events.getFirst().revision();
    long charge = streams.buffers.charge(OBJECT_BYTES + bytes);
    signals.add(new Signal(() -> listener.onBatch(batch), from, charge, true));
    nextRevision = batch.revision() + 1; // only now: a batch that was not queued must come again
  }

  private static long weight(Event event) {
    return weight(event.getKv()) + (event.hasPrevKv() ? weight(event.getPrevKv()) : 0);
  }

  private static long weight(dev.balsa.api.KeyValue kv) {
    return OBJECT_BYTES + kv.getKey().size() + (long) kv.getValue().size();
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

  /** Leaves the stream until there is room again. A watch that has none is waiting anyway. */
  private void pause() {
    if (stream != null) {
      signals.pause();
      held.clear();
      leaveStream();
    }
  }

  // --- Delivery to the listener. ---

  /** Drops the newest events, to get them from the server again when the listener is ready. */
  private void rewind(long bytesLeft) {
    synchronized (streams) {
      long from = signals.dropDownTo(bytesLeft);
      if (from > 0) {
        nextRevision = from;
        pause();
      }
    }
    streams.runDeferred();
    scheduleDelivery();
  }

  /** A rewind may have put it before the revision from which the watch has resumed. */
  private long firstUndelivered() {
    synchronized (streams) {
      return Math.min(nextRevision, signals.firstRevision());
    }
  }

  private void resume() {
    synchronized (streams) {
      if (signals.unpause() && !terminated) {
        Recovery.guard(WatchStreamPool::assign, streams, this, streams.restart);
      }
    }
    streams.runDeferred();
  }

  private void signal(Signal signal) {
    signals.add(signal);
    scheduleDelivery();
  }

  private void scheduleDelivery() {
    if (signals.beginDelivery()) {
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
    } else if (signals.beginDelivery()) {
      Recovery.guard(Deliveries::run, deliverAll, dispatchAgain);
    }
  }

  private void deliverAll() {
    for (Signal next = signals.take(); next != null; next = signals.take()) {
      Recovery.guard(Runnable::run, next.delivery(), LISTENER_FAILED);
    }
  }
}
