package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCancelRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchProgressRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.restore.ResponseFacts;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.env.Recovery;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A watch stream to one server, shared by many watches. Guarded by the monitor of {@link
 * WatchStreamPool}.
 *
 * <p>The client gives each watch an id that it uses once. The answer to a create request may have
 * another id or none, so the queue of pending ids tells which one it was; see {@link WatchIds}.
 */
final class SharedWatchStream extends ClientCall.Listener<WatchResponse> {

  /** The id in the answer to a progress request, and in {@link #creating} that of a check. */
  private static final long NO_WATCH = -1;

  private final WatchStreamPool streams;
  private final Connection connection;
  private final String token;
  private final long openedNanos;
  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  private final WatchIds ids = new WatchIds();
  private final Deque<Long> creating = new ArrayDeque<>();

  /** The watches whose create requests wait for the answer to another one. */
  private final Deque<Long> unsent = new ArrayDeque<>();

  /** Whether the stream expects a server that chooses the ids itself. */
  private final boolean cautious;

  // A server may drop or merge progress requests, so there may be fewer answers for good.
  private long progressRequests;
  private long progressAnswers;

  private final WatchStreamCheck check;
  private final RestoreDetector restores;
  private final RestoreDetector.Position opened;
  private ClientCall<WatchRequest, WatchResponse> call;
  private ByteString firstKey = ByteString.EMPTY;
  private long lastId = WatchIds.FIRST - 1;
  private boolean hasResponded;
  private boolean hasHandled;
  private boolean ended;

  SharedWatchStream(
      WatchStreamPool streams, Connection connection, String token, boolean cautious) {
    this.cautious = cautious;
    this.streams = streams;
    this.connection = connection;
    this.token = token;
    openedNanos = streams.engine.nanoTime();
    restores = streams.engine.restores();
    opened = restores.position();
    check = new WatchStreamCheck(streams.engine, this, connection);
  }

  void open(boolean requireLeader) {
    call = connection.newStream(WatchGrpc.getWatchMethod());
    call.start(this, GrpcCalls.headers(token, requireLeader));
    call.request(1);
  }

  int size() {
    return watchers.size();
  }

  boolean hasEnded() {
    return ended;
  }

  Connection connection() {
    return connection;
  }

  String token() {
    return token;
  }

  long epoch() {
    return opened.epoch();
  }

  /** Whether the stream has worked for a while. */
  boolean wasStable() {
    return hasResponded
        && streams.engine.nanoTime() - openedNanos > WatchStreamPool.STABLE_STREAM_NANOS;
  }

  void create(Watcher watcher) {
    long id = ++lastId;
    watchers.put(id, watcher);
    unsent.add(id);
    watcher.assignTo(this, id);
    sendCreates();
  }

  private void sendCreates() {
    while (!ended && !unsent.isEmpty() && (creating.isEmpty() || pipelines())) {
      Long id = unsent.remove();
      Watcher watcher = watchers.get(id);
      if (watcher != null) {
        creating.add(id);
        watcher.earlierProgressRequests = progressRequests;
        streams.engine.endpoints().clock().wake();
        WatchCreateRequest request = watcher.createRequest(id);
        firstKey = firstKey.isEmpty() ? request.getKey() : firstKey;
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
      }
    }
  }

  private boolean pipelines() {
    return ids.areClients() || !(cautious || ids.areServers());
  }

  /** Whether the server is known to behave like a member, and not like etcd's gRPC proxy. */
  boolean usesClientsIds() {
    return ids.areClients();
  }

  WatchStreamCheck check() {
    return check;
  }

  /** Whether the first response has arrived, and waits for the check for a restore. */
  boolean isVerifying() {
    return hasResponded && !hasHandled;
  }

  /** Whether the answer to a create request is due. */
  boolean isCreating() {
    return !creating.isEmpty();
  }

  /**
   * Makes the server send its revision. A progress request also advances quiet watches past the
   * next compaction, but gets no answer while a watch lags or starts in the future. A request to
   * create a watch with an id that is in use always gets one. etcd's gRPC proxy knows neither, so
   * it has to create a watch.
   *
   * @param progress whether a progress request may be used
   * @param reached the highest revision that the server has reported
   */
  void askForRevision(boolean progress, long reached) {
    if (isCreating()) {
      return;
    }
    WatchRequest.Builder request = WatchRequest.newBuilder();
    if (ids.areServers()) {
      creating.add(NO_WATCH);
      request.setCreateRequest(throwawayWatch());
    } else if (progress
        && watchers.values().stream().allMatch(each -> each.requestedRevision() <= reached)) {
      requestProgress();
      return;
    } else {
      Map.Entry<Long, Watcher> any = watchers.entrySet().iterator().next();
      creating.add(NO_WATCH);
      request.setCreateRequest(any.getValue().createRequest(any.getKey()));
    }
    call.sendMessage(request.build());
  }

  /**
   * A watch for which the user has the permission, but with a range of its own. The proxy would
   * otherwise merge it with a real one, and answer by itself.
   */
  private WatchCreateRequest throwawayWatch() {
    WatchCreateRequest any = watchers.values().iterator().next().createRequest(0);
    WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder().setKey(any.getKey());
    if (any.getRangeEnd().isEmpty()) {
      request.setRangeEnd(any.getKey().concat(ByteString.copyFrom(new byte[1])));
    }
    return request.build();
  }

  /** Whether the server is known to give no answer to a progress request that can be trusted. */
  boolean lacksProgress() {
    return ids.areServers() || check.lacksProgress();
  }

  /** Asks the server to advance all watches to its revision. */
  void requestProgress() {
    progressRequests++;
    askForUnorderedProgress();
  }

  /**
   * Whether a watch may get no progress while the store stays at a revision: servers give none
   * until every watch of the stream has reached its first revision.
   *
   * @param earlierRequests the progress requests from before the watch that its answer must follow
   */
  boolean withholdsProgress(long revision, long earlierRequests) {
    long reached = Math.max(revision, check.reached());
    return progressAnswers < Math.min(earlierRequests, progressRequests)
        || watchers.values().stream().anyMatch(each -> each.requestedRevision() > reached);
  }

  /** Like {@link #askForRevision}, with a progress request whose answer advances no watch. */
  void askForUnorderedProgress() {
    call.sendMessage(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** Ends the stream, so that its watches resume on another one. */
  void giveUp(String reason, Throwable cause) {
    abandon(reason);
    streams.lost(
        this,
        new RetryDecision(
            RetryDecision.Advice.ELSEWHERE, new Failure(Kind.UNAVAILABLE, reason, cause)));
  }

  /** Cancels a watch, and the stream if that was its last one. */
  void cancel(long id) {
    Long key = id; // boxing needs memory, so it comes before the change
    if (ended || watchers.remove(key) == null) {
      return;
    }
    Recovery.guard(SharedWatchStream::remove, this, key, streams.restart);
  }

  private void remove(long id) {
    sendCancel(ids.remove(id));
  }

  private void sendCancel(long serverId) {
    if (watchers.isEmpty()) {
      streams.left(this);
      abandon("no watches left");
    } else if (serverId != WatchIds.UNKNOWN) {
      call.sendMessage(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(serverId))
              .build());
    }
  }

  void abandon(String reason) {
    ended = true;
    GrpcCalls.cancel(call, reason);
  }

  List<Watcher> watchers() {
    return new ArrayList<>(watchers.values());
  }

  @Override
  public void onMessage(WatchResponse response) {
    Recovery.guard(SharedWatchStream::received, this, response, streams.restart);
  }

  private void received(WatchResponse response) {
    connection.health().messageArrived();
    boolean first;
    ByteString key;
    synchronized (streams) {
      first = !hasResponded;
      hasResponded = true;
      if (first) {
        streams.reachedMember();
      }
      key = firstKey;
    }
    if (first) {
      check.opened();
      // No further response is requested meanwhile, so no event of another history is delivered.
      Recovery.whenDone(
          restores.verify(connection.endpoint(), opened, response.getHeader(), key),
          (done, failure) -> verified(response, failure),
          streams.restart);
    } else {
      handle(response);
    }
  }

  private void verified(WatchResponse first, Throwable failure) {
    if (failure == null) {
      handle(first);
      // With one response in reserve, an embedded member's stream stays ready after each event.
      call.request(1);
      return;
    }
    synchronized (streams) {
      if (!ended) {
        giveUp(
            connection.name() + " has not caught up: " + failure.getMessage(),
            Failures.toException(failure));
      }
    }
    streams.runDeferred();
  }

  private void handle(WatchResponse response) {
    restores.observe(opened, ResponseFacts.of(response));
    Watcher reached = null;
    synchronized (streams) {
      hasHandled = true;
      if (ended || epoch() != restores.epoch()) { // then the pool is about to replace this stream
        return;
      }
      if (!response.getCreated()
          || creating.isEmpty()
          || ids.matches(response, creating.peek(), creating.size() == 1)) {
        reached = dispatch(response);
        sendCreates();
      } else {
        streams.reopenCautiously(this);
      }
    }
    streams.runDeferred();
    if (reached != null) {
      reached.deliverQueued();
    }
    streams.buffers.enforce();
    call.request(1);
  }

  /** Returns the watcher that has got events or progress; null for none. */
  private Watcher dispatch(WatchResponse response) {
    Long id =
        response.getCreated() ? creating.peek() : Long.valueOf(ids.own(response.getWatchId()));
    if (id == null || id == WatchIds.UNKNOWN) {
      return null;
    }
    boolean forWatch = id != NO_WATCH;
    check.received(response, forWatch);
    if (!forWatch) {
      checked(response);
    } else if (response.getCreated()) {
      created(response);
    } else if (response.getCanceled() || response.getCompactRevision() > 0) {
      canceled(id, response);
    } else {
      return onResponse(id, response);
    }
    return null;
  }

  /** Handles the answer to {@link #askForRevision}. */
  private void checked(WatchResponse response) {
    if (response.getCreated()) {
      creating.remove();
      boolean inUse = ids.areClients() && watchers.containsKey(response.getWatchId());
      if (response.getCanceled() && inUse) {
        // So etcd before 3.4.22 and 3.5.6 refuses an expired token. It then mutes that watch.
        streams.dropToken(token);
        giveUp("the auth token is no longer valid", null);
      } else if (!response.getCanceled() && !inUse) {
        sendCancel(response.getWatchId()); // a throwaway, or the id had just become free
      }
    } else if (!response.getCanceled() && progressAnswers < progressRequests) {
      progressAnswers++;
      long revision = response.getHeader().getRevision();
      for (Watcher each : watchers.values()) {
        // An answer that the server has made before it knew a watch says nothing about that one.
        if (progressAnswers > each.earlierProgressRequests || revision > each.createdAtRevision) {
          each.progress(revision);
        }
      }
    }
  }

  private void created(WatchResponse response) {
    Long id = creating.poll();
    Watcher watcher = id == null ? null : watchers.get(id);
    if (watcher == null) {
      if (ids.areServers() && !response.getCanceled()) {
        sendCancel(response.getWatchId()); // it was closed before its id was known
      }
    } else if (response.getCanceled()) {
      watchers.remove(id);
      streams.refused(this, watcher, response);
    } else {
      ids.created(id, response.getWatchId());
      watcher.created(response.getHeader().getRevision());
    }
  }

  private void canceled(long id, WatchResponse response) {
    Watcher watcher = watchers.remove(id);
    if (watcher != null) {
      ids.remove(id);
      if (response.getCompactRevision() > 0) {
        sendCancel(response.getWatchId()); // until then, etcd answers no progress request
      }
      streams.refused(this, watcher, response);
    }
  }

  /** Returns the watcher that has got the response; null if it has ended. */
  private Watcher onResponse(long id, WatchResponse response) {
    Watcher watcher = watchers.get(id);
    if (watcher == null) {
      return null;
    }
    if (response.getEventsCount() > 0) {
      boolean mayBeCutShort =
          ids.areServers() && watcher.nextRevision() == watcher.requestedRevision();
      watcher.events(response);
      if (mayBeCutShort
          && !response.getFragment()
          && watcher.nextRevision() <= response.getHeader().getRevision()) {
        // After the first part of a backlog, etcd's gRPC proxy takes a watch to be current. It
        // then merges it with another one of the same range, and the rest is never delivered.
        watcher.restart();
      }
    } else {
      watcher.progress(response.getHeader().getRevision());
    }
    return watcher;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    connection.streamDone();
    synchronized (streams) {
      if (!ended) {
        ended = true;
        Recovery.guard(SharedWatchStream::lost, this, status, streams.restart);
      }
    }
    streams.runDeferred();
  }

  private void lost(Status status) {
    streams.ended(this, status);
  }
}
