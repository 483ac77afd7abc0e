package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCancelRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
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
 * <p>The client chooses the watch ids and uses each once. The server answers create requests in
 * order, but leaves out the id if it rejects one; the queue of pending ids tells which one it was.
 */
final class SharedWatchStream extends ClientCall.Listener<WatchResponse> {

  static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final WatchStreamPool streams;
  private final Endpoint endpoint;
  private final String token;
  private final long openedNanos;
  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  private final Deque<Long> creating = new ArrayDeque<>();
  private final RestoreDetector restores;
  private final RestoreDetector.Position opened;
  private ClientCall<WatchRequest, WatchResponse> call;
  private ByteString firstKey = ByteString.EMPTY;
  private long lastId;
  private boolean hasResponded;
  private boolean ended;

  SharedWatchStream(WatchStreamPool streams, Endpoint endpoint, String token) {
    this.streams = streams;
    this.endpoint = endpoint;
    this.token = token;
    openedNanos = streams.calls.nanoTime();
    restores = streams.calls.restores();
    opened = restores.position();
  }

  void open(boolean requireLeader) {
    call = endpoint.newStream(WatchGrpc.getWatchMethod());
    Metadata headers = new Metadata();
    TokenCache.addToken(headers, token);
    if (requireLeader) {
      headers.put(REQUIRE_LEADER, "true");
    }
    call.start(this, headers);
    call.request(1);
  }

  int size() {
    return watchers.size();
  }

  boolean hasEnded() {
    return ended;
  }

  Endpoint endpoint() {
    return endpoint;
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
        && streams.calls.nanoTime() - openedNanos > WatchStreamPool.STABLE_STREAM_NANOS;
  }

  void create(Watcher watcher) {
    long id = ++lastId;
    watchers.put(id, watcher);
    creating.add(id);
    watcher.assignTo(this, id);
    WatchCreateRequest request = watcher.createRequest(id);
    if (id == 1) {
      firstKey = request.getKey();
    }
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Cancels a watch, and the stream if that was its last one. */
  void cancel(long id) {
    Long key = id; // boxing needs memory, so it comes before the change
    if (ended || watchers.remove(key) == null) {
      return;
    }
    Recovery.guard(SharedWatchStream::sendCancel, this, key, streams.restart);
  }

  private void sendCancel(long id) {
    if (watchers.isEmpty()) {
      streams.left(this);
      abandon("no watches left");
    } else {
      call.sendMessage(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
              .build());
    }
  }

  void abandon(String reason) {
    ended = true;
    StreamOpener.cancel(call, reason);
  }

  List<Watcher> watchers() {
    return new ArrayList<>(watchers.values());
  }

  @Override
  public void onMessage(WatchResponse response) {
    Recovery.guard(SharedWatchStream::received, this, response, streams.restart);
  }

  private void received(WatchResponse response) {
    endpoint.responseReceived();
    boolean first;
    ByteString key;
    synchronized (streams) {
      first = !hasResponded;
      hasResponded = true;
      key = firstKey;
    }
    if (first) {
      // No further response is requested meanwhile, so no event of another history is delivered.
      Recovery.whenDone(
          restores.verify(endpoint, opened, response.getHeader(), key),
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
        String text = endpoint.name() + " has not caught up: " + failure.getMessage();
        abandon(text);
        streams.lost(
            this,
            new RetryDecision(
                RetryDecision.Advice.FAILOVER_ERRORS, new UnavailableException(text, failure)));
      }
    }
    streams.runDeferred();
  }

  private void handle(WatchResponse response) {
    restores.observe(opened, ResponseFacts.of(response));
    Watcher reached = null;
    synchronized (streams) {
      if (ended || epoch() != restores.epoch()) { // then the pool is about to replace this stream
        return;
      }
      if (response.getCreated()) {
        created(response);
      } else if (response.getCanceled()) {
        canceled(response);
      } else {
        reached = onResponse(response);
      }
    }
    streams.runDeferred();
    if (reached != null) {
      reached.deliverQueued();
    }
    call.request(1);
  }

  private void created(WatchResponse response) {
    Long id = creating.poll();
    Watcher watcher = id == null ? null : watchers.get(id);
    if (watcher == null) {
      return;
    }
    if (response.getCanceled()) {
      watchers.remove(id);
      streams.refused(this, watcher, response);
    } else {
      watcher.created(response.getHeader().getRevision());
    }
  }

  private void canceled(WatchResponse response) {
    Watcher watcher = watchers.remove(response.getWatchId());
    if (watcher != null) {
      streams.refused(this, watcher, response);
    }
  }

  /** Returns the watcher that has got the response; null if it has ended. */
  private Watcher onResponse(WatchResponse response) {
    Watcher watcher = watchers.get(response.getWatchId());
    if (watcher == null) {
      return null;
    }
    if (response.getEventsCount() > 0) {
      watcher.events(response);
    } else {
      watcher.progress(response.getHeader().getRevision());
    }
    return watcher;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    endpoint.streamDone();
    synchronized (streams) {
      if (!ended) {
        ended = true;
        Recovery.guard(SharedWatchStream::lost, this, status, streams.restart);
      }
    }
    streams.runDeferred();
  }

  private void lost(Status status) {
    streams.lost(this, RetryDecision.of(status, true));
  }
}
