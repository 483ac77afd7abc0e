package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.StreamOpener;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.RouteCheck;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.env.Recovery;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Opens the watch streams of a client, distributes the watches over them, and moves watches whose
 * stream is lost to another one. Its monitor guards its streams and the assignment of all watches.
 */
final class WatchStreamPool extends StreamOpener {

  /** The maximum number of watches on one stream. */
  static final int MAX_WATCHES_PER_STREAM = 500;

  /**
   * A stream that lasted this long and delivered something does not count as a repeated failure.
   */
  static final long STABLE_STREAM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A member that keeps restarting can answer a probe between two refusals of its proxy, so a route
   * that has worked counts as gone only after this many refusals beside such answers.
   */
  private static final int TOLERATED_REFUSALS = 20;

  final BufferLimit buffers;

  private final List<SharedWatchStream> streams = new ArrayList<>();
  private final Deque<Watcher> unassigned = new ArrayDeque<>();
  private final Set<Watcher> all = new LinkedHashSet<>();
  private final RouteCheck routes = new RouteCheck();

  /** What is left of {@link #TOLERATED_REFUSALS}; none until a stream has reached a member. */
  private int toleratedRefusals;

  private boolean closed;

  /** Whether a new stream sends one create request at a time; see {@link WatchIds}. */
  private boolean cautious;

  /** How often the policy has moved streams in a row that never passed a check. */
  private int moves;

  /** The epoch of {@link RestoreDetector} whose earlier watches and streams have been ended. */
  private long epoch;

  WatchStreamPool(Engine engine) {
    super(engine, new Backoff(Duration.ofMillis(50), Duration.ofMillis(1_000)));
    buffers = new BufferLimit(engine.environment());
  }

  void add(Watcher watcher) {
    locked(
        () -> {
          if (closed) {
            throw new ClientClosedException("the client is closed", null);
          }
          Failure outage = engine.permanentOutage();
          if (outage != null) {
            watcher.end(Failures.toException(outage));
          } else if (!watcher.hasEnded()) {
            buffers.register(watcher.signals);
            all.add(watcher);
            assign(watcher);
          }
        });
  }

  /** Ends all watches, because no server will answer any more. */
  void endAll(BalsaException reason) {
    locked(() -> List.copyOf(all).forEach(each -> each.end(reason)));
  }

  void forget(Watcher watcher) {
    all.remove(watcher);
    unassigned.remove(watcher);
  }

  /**
   * Assigns a watch to a stream with room, or to the next one that opens. The caller holds the
   * monitor.
   */
  void assign(Watcher watcher) {
    assign(watcher, any -> true);
  }

  private void assign(Watcher watcher, Predicate<SharedWatchStream> suits) {
    for (SharedWatchStream each : streams) {
      if (!each.hasEnded() && each.size() < MAX_WATCHES_PER_STREAM && suits.test(each)) {
        Recovery.guard(SharedWatchStream::create, each, watcher, restart);
        return;
      }
    }
    unassigned.add(watcher);
    openIfNeeded();
  }

  /** See {@link Watcher#requestProgress}. */
  boolean requestProgress(Watcher watcher, long revision, boolean mayMove) {
    SharedWatchStream stream;
    synchronized (this) {
      stream = watcher.activeStream();
      if (stream == null || stream.hasEnded() || watcher.nextRevision() > revision) {
        return true;
      } else if (stream.lacksProgress()) {
        return false;
      }
    }
    if (stream.check().hasProgress()) {
      Recovery.guard(any -> locked(() -> askOrMove(watcher, revision, mayMove)), this, restart);
    } else {
      stream.check().askMembers();
    }
    return true;
  }

  private void askOrMove(Watcher watcher, long revision, boolean mayMove) {
    SharedWatchStream stream = watcher.activeStream();
    if (stream == null || stream.hasEnded() || !stream.check().hasProgress()) {
      return;
    }
    long earlier = revision > watcher.createdAtRevision ? 0 : watcher.earlierProgressRequests;
    if (!mayMove || !stream.withholdsProgress(revision, earlier)) {
      stream.requestProgress();
      return;
    }
    watcher.leaveStream();
    assign(watcher, other -> !other.withholdsProgress(revision, Long.MAX_VALUE));
  }

  /** Removes a stream that has no watches left. */
  void left(SharedWatchStream stream) {
    cautious &= !stream.usesClientsIds();
    streams.remove(stream);
  }

  @Override
  protected boolean needsStream() {
    return !closed && !unassigned.isEmpty();
  }

  @Override
  protected void discardStreams(Failure failure) {
    BalsaException cause = Failures.toException(failure);
    streams.forEach(each -> each.abandon(cause.getMessage()));
    streams.clear();
    unassigned.clear();
    for (Watcher each : List.copyOf(all)) {
      if (!each.signals.isPaused()) {
        unassigned.add(each);
        each.lost(cause);
      }
    }
  }

  @Override
  protected Connection select(Connection avoid) {
    return engine.endpoints().pickForReading(avoid);
  }

  /** Ends the waiting watches if the user may not log in. */
  @Override
  protected boolean abortsOnLoginFailure(Throwable loginFailure) {
    if (Failures.toException(loginFailure) instanceof NotAllowedException reason) {
      new ArrayList<>(unassigned).forEach(each -> each.end(reason));
      return true;
    }
    return false;
  }

  @Override
  protected void open(Connection connection, String token) {
    SharedWatchStream stream = new SharedWatchStream(this, connection, token, cautious);
    if (stream.epoch() != epoch) { // restored() is about to be called
      return;
    }
    streams.add(stream);
    stream.open(engine.settings().requireLeader());
    while (!stream.hasEnded() && !unassigned.isEmpty() && stream.size() < MAX_WATCHES_PER_STREAM) {
      stream.create(unassigned.poll());
    }
    openIfNeeded();
  }

  @Override
  public void reportWaits() {
    Recovery.guard(WatchStreamPool::checkStreams, this, restart);
  }

  private void checkStreams() {
    List<WatchStreamCheck> due = new ArrayList<>();
    locked(
        () -> {
          for (SharedWatchStream each : List.copyOf(streams)) {
            if (!each.hasEnded() && each.size() > 0 && each.check().tick()) {
              due.add(each.check());
            }
          }
        });
    due.forEach(WatchStreamCheck::askMembers);
  }

  @Override
  public void failOver() {
    locked(() -> Recovery.guard(WatchStreamPool::moveStranded, this, restart));
  }

  private void moveStranded() {
    for (SharedWatchStream each : List.copyOf(streams)) {
      int copies = each.check().hasPassed() ? 1 : 1 + moves;
      if (!each.hasEnded() && each.check().isStranded(copies)) {
        moves = copies;
        each.giveUp(each.connection().name() + " does not answer or has fallen behind", null);
      }
    }
  }

  /**
   * Moves watches on servers in other zones to the client's zone. Their listeners do not notice it.
   */
  void moveToOwnZone() {
    locked(
        () -> {
          if (closed || isOpening()) {
            return;
          }
          for (SharedWatchStream each : List.copyOf(streams)) {
            if (!each.hasEnded() && !each.connection().location().isNear()) {
              move(each, "a server in the client's zone is available again");
              avoid(null);
            }
          }
          openIfNeeded();
        });
  }

  /** Ends the watches from before a restore, and starts the others on a new stream. */
  void restored(RestoreDetector.Restore restore) {
    locked(
        () -> {
          epoch = Math.max(epoch, restore.epoch());
          for (SharedWatchStream each : List.copyOf(streams)) {
            move(each, "the cluster was restored");
          }
          List.copyOf(all).forEach(each -> each.restored(restore));
          openIfNeeded();
        });
  }

  /** Starts the watches of a stream again, after an answer that could be for any of them. */
  void reopenCautiously(SharedWatchStream stream) {
    cautious = true;
    move(stream, "an answer does not name its watch");
    openIfNeeded();
  }

  /** Ends a stream without its listeners noticing. The caller then opens another one. */
  private void move(SharedWatchStream stream, String reason) {
    streams.remove(stream);
    stream.watchers().forEach(Watcher::moved);
    unassigned.addAll(stream.watchers());
    stream.abandon(reason);
  }

  /** Notes the first response on a stream. */
  void reachedMember() {
    toleratedRefusals = TOLERATED_REFUSALS;
  }

  /** Handles the status of a stream that the client has not ended. The caller holds the monitor. */
  void ended(SharedWatchStream stream, Status status) {
    RetryDecision decision = RetryDecision.of(status, true);
    boolean refused = RetryDecision.isMissingRoute(status);
    if (refused && toleratedRefusals > 0 && stream.connection().isHealthy()) {
      toleratedRefusals--;
    }
    boolean unrouted = refused && toleratedRefusals == 0;
    lost(stream, unrouted ? routes.judge(stream.connection(), decision.failure()) : decision);
  }

  /** Handles an unexpected end of a stream. The caller holds the monitor. */
  void lost(SharedWatchStream stream, RetryDecision decision) {
    streams.remove(stream);
    cautious &= !stream.usesClientsIds();
    if (stream.wasStable()) {
      succeeded();
    }
    failedOn(stream.connection());
    BalsaException failure = Failures.toException(decision.failure());
    if (decision.advice() == Advice.LOG_IN && engine.tokens().canLogIn()) {
      dropToken(stream.token());
    } else if (decision.advice() == Advice.FINAL && !isTemporary(decision)) {
      stream.watchers().forEach(each -> each.end(failure));
      return;
    }
    if (decision.blamesServer()) {
      stream.connection().health().doubt();
    }
    for (Watcher each : stream.watchers()) {
      each.lost(failure);
      unassigned.add(each);
    }
    reopen();
  }

  /** Whether the error is temporary and does not concern the watches themselves. */
  private static boolean isTemporary(RetryDecision decision) {
    return decision.failure().kind() == Kind.RETRY_LATER;
  }

  /** Handles a watch that the server cancelled or rejected. The caller holds the monitor. */
  void refused(SharedWatchStream stream, Watcher watcher, WatchResponse response) {
    String reason = response.getCancelReason();
    ServerError error = ServerError.ofCancelReason(reason).orElse(null);
    if (response.getCompactRevision() > 0 || error == ServerError.COMPACTED) {
      watcher.end(
          new CompactedException(
              ServerError.COMPACTED.text(), response.getCompactRevision(), null));
    } else if (isTokenError(error) && engine.tokens().canLogIn()) {
      stream.abandon("the auth token is no longer valid");
      RetryDecision decision =
          new RetryDecision(
              Advice.LOG_IN, new Failure(Kind.NOT_ALLOWED, ServerError.prefixed(reason), null));
      unassigned.add(watcher);
      watcher.lost(Failures.toException(decision.failure()));
      lost(stream, decision);
    } else if (error == ServerError.PERMISSION_DENIED || isTokenError(error)) {
      watcher.end(new NotAllowedException(reason, null));
    } else if (error == ServerError.HEAP_SHARE_EXCEEDED || error == ServerError.TOO_MANY_WATCHERS) {
      watcher.end(new RetryLaterException(reason, null));
    } else if (response.getCreated()) {
      watcher.end(new InvalidRequestException(reason, null));
    } else {
      watcher.lost(new UnavailableException("the server ended the watch: " + reason, null));
      assign(watcher);
    }
  }

  private static boolean isTokenError(ServerError error) {
    return error == ServerError.INVALID_AUTH_TOKEN
        || error == ServerError.AUTH_OLD_REVISION
        || error == ServerError.USER_EMPTY;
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
    runDeferred();
  }
}
