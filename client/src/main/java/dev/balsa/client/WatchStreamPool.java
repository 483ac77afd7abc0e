package dev.balsa.client;

import dev.balsa.api.WatchResponse;
import dev.balsa.client.RetryDecision.Advice;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Opens the watch streams of a client, distributes the watches over them, and moves watches whose
 * stream is lost to another one. Its monitor guards its streams and the assignment of all watches.
 */
final class WatchStreamPool extends StreamOpener {

  /** The maximum number of watches on one stream. */
  static final int WATCHES_A_STREAM_MAX = 500;

  /**
   * A stream that lasted this long and delivered something does not count as a repeated failure.
   */
  static final long GOOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<SharedWatchStream> streams = new ArrayList<>();
  private final Deque<Watcher> unassigned = new ArrayDeque<>();
  private final Set<Watcher> all = new LinkedHashSet<>();
  private boolean closed;

  /** The epoch of {@link RestoreDetector} whose earlier watches and streams have been ended. */
  private long epoch;

  WatchStreamPool(ClientRuntime calls) {
    super(calls, new Backoff(Duration.ofMillis(50), Duration.ofMillis(1_000)));
  }

  synchronized void add(Watcher watcher) {
    if (closed) {
      throw new ClientClosedException("the client is closed", null);
    }
    if (!watcher.isOver()) {
      all.add(watcher);
      place(watcher);
    }
  }

  void forget(Watcher watcher) {
    all.remove(watcher);
    unassigned.remove(watcher);
  }

  /**
   * Assigns a watch to a stream with room, or to the next one that opens. The caller holds the
   * monitor.
   */
  void place(Watcher watcher) {
    for (SharedWatchStream each : streams) {
      if (!each.isOver() && each.size() < WATCHES_A_STREAM_MAX) {
        each.create(watcher);
        return;
      }
    }
    unassigned.add(watcher);
    openIfNeeded();
  }

  /** Removes a stream that has no watches left. */
  void left(SharedWatchStream stream) {
    streams.remove(stream);
  }

  @Override
  boolean needsStream() {
    return !closed && !unassigned.isEmpty();
  }

  @Override
  Endpoint select(Endpoint avoid) {
    return calls.endpoints().pickForReading(avoid);
  }

  /** Ends the waiting watches if the user may not log in. */
  @Override
  boolean givesUp(Throwable loginFailure) {
    if (loginFailure instanceof NotAllowedException reason) {
      new ArrayList<>(unassigned).forEach(each -> each.end(reason));
      return true;
    }
    return false;
  }

  @Override
  void open(Endpoint endpoint, String token) {
    SharedWatchStream stream = new SharedWatchStream(this, endpoint, token);
    if (stream.epoch() != epoch) { // restored() is about to be called
      return;
    }
    streams.add(stream);
    stream.open(calls.settings().requireLeader());
    while (!stream.isOver() && !unassigned.isEmpty() && stream.size() < WATCHES_A_STREAM_MAX) {
      stream.create(unassigned.poll());
    }
    openIfNeeded();
  }

  /**
   * Moves watches on servers in other zones to the client's zone. Their listeners do not notice it.
   */
  synchronized void moveToOwnZone() {
    if (closed || isOpening()) {
      return;
    }
    for (SharedWatchStream each : List.copyOf(streams)) {
      if (!each.isOver() && !each.endpoint().isInClientZone()) {
        streams.remove(each);
        each.watchers().forEach(Watcher::moved);
        unassigned.addAll(each.watchers());
        each.abandon("the client's own zone has a server again");
        avoid(null);
      }
    }
    openIfNeeded();
  }

  /** Ends the watches from before a restore, and starts the others on a new stream. */
  synchronized void restored(RestoreDetector.Restore restore) {
    epoch = restore.epoch();
    for (SharedWatchStream each : List.copyOf(streams)) {
      streams.remove(each);
      each.watchers().forEach(Watcher::moved);
      unassigned.addAll(each.watchers());
      each.abandon("the cluster was restored");
    }
    List.copyOf(all).forEach(each -> each.restored(restore));
    openIfNeeded();
  }

  /** Handles an unexpected end of a stream. The caller holds the monitor. */
  void lost(SharedWatchStream stream, RetryDecision verdict) {
    streams.remove(stream);
    if (stream.wasGood()) {
      succeeded();
    }
    failedOn(stream.endpoint());
    if (verdict.advice() == Advice.LOGIN && calls.tokens().canLogIn()) {
      calls.tokens().refused(stream.token());
    } else if (verdict.advice() == Advice.FINAL && !isTemporary(verdict)) {
      stream.watchers().forEach(each -> each.end(verdict.failure()));
      return;
    }
    if (!closed) {
      stream.endpoint().penalize();
    }
    for (Watcher each : stream.watchers()) {
      each.lost(verdict.failure());
      unassigned.add(each);
    }
    reopen();
  }

  /** Whether the error is temporary and does not concern the watches themselves. */
  private static boolean isTemporary(RetryDecision verdict) {
    return verdict.failure() instanceof RetryLaterException;
  }

  /** Handles a watch that the server cancelled or rejected. The caller holds the monitor. */
  void refused(SharedWatchStream stream, Watcher watcher, WatchResponse response) {
    String reason = response.getCancelReason();
    if (response.getCompactRevision() > 0 || reason.contains("has been compacted")) {
      watcher.end(
          new CompactedException(
              "etcdserver: mvcc: required revision has been compacted",
              response.getCompactRevision(),
              null));
    } else if (isAboutTheToken(reason) && calls.tokens().canLogIn()) {
      stream.abandon("the token is no longer good");
      RetryDecision verdict =
          new RetryDecision(Advice.LOGIN, new NotAllowedException("etcdserver: " + reason, null));
      unassigned.add(watcher);
      watcher.lost(verdict.failure());
      lost(stream, verdict);
    } else if (reason.contains("permission denied") || isAboutTheToken(reason)) {
      watcher.end(new NotAllowedException(reason, null));
    } else if (response.getCreated()) {
      watcher.end(new InvalidRequestException(reason, null));
    } else {
      watcher.lost(new UnavailableException("the server ended the watch: " + reason, null));
      place(watcher);
    }
  }

  private static boolean isAboutTheToken(String reason) {
    return reason.contains("invalid auth token")
        || reason.contains("revision of auth store is old")
        || reason.contains("user name is empty");
  }

  void close() {
    List<Watcher> last;
    synchronized (this) {
      closed = true;
      last = new ArrayList<>(all);
      Throwable cause = Status.CANCELLED.asRuntimeException();
      last.forEach(each -> each.end(new ClientClosedException("the client was closed", cause)));
      new ArrayList<>(streams).forEach(each -> each.abandon("the client was closed"));
      streams.clear();
    }
  }
}
