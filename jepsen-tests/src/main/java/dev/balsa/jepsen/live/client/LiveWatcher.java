package dev.balsa.jepsen.live.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.jepsen.history.WatchLog;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.Timer;
import java.util.TimerTask;

/**
 * Watches all keys at one member. When the watch ends, it resumes from the next revision; after
 * several failed attempts, at the next member. Thread-safe.
 */
public final class LiveWatcher {
  private static final ByteString ALL = ByteString.copyFromUtf8("\0");
  private static final int RETRY_MILLIS = 100;
  private static final int ATTEMPTS_BEFORE_MOVING = 20;
  private static final int FIRST = -1;

  private final int client;
  private final LiveConnections connections;
  private final Journal journal;
  private final Timer timer = new Timer("watcher", true);
  private Arrivals current;
  private int member;
  private int attempts;
  private int resumed;
  private long lastRevision;
  private long events;
  private boolean stopped;

  /** Whether the next watch starts after a gap because of a compaction. */
  private boolean jumped;

  /** Starts watching from a revision, initially at this member. */
  LiveWatcher(
      int client, LiveConnections connections, Journal journal, int member, long fromRevision) {
    this.client = client;
    this.connections = connections;
    this.journal = journal;
    this.member = member;
    lastRevision = fromRevision - 1;
  }

  synchronized void watch() {
    if (stopped) {
      return;
    }
    int before = current == null || jumped ? FIRST : current.log.number();
    jumped = false;
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder()
            .setKey(ALL)
            .setRangeEnd(ALL)
            .setStartRevision(lastRevision + 1)
            .setPrevKv(true)
            .build();
    current =
        new Arrivals(journal.recorder().watch(client, connections.name(member), create, before));
    current.stream = WatchGrpc.newStub(connections.channel(member)).watch(current);
    current.stream.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  private void watchAgain() {
    try {
      watch();
    } catch (StatusRuntimeException e) {
      ended(current, e.toString()); // authentication failed
    }
  }

  private synchronized void arrived(Arrivals from, WatchResponse response) {
    if (stopped || from != current || from.over) {
      return;
    }
    from.log.onResponse(response);
    attempts = 0;
    if (response.getCanceled()) {
      canceled(from, response);
      return;
    }
    for (Event event : response.getEventsList()) {
      lastRevision = Math.max(lastRevision, event.getKv().getModRevision());
      events++;
    }
  }

  /**
   * Handles a cancellation. It is only allowed if the next revision was compacted; then the watch
   * resumes after the compaction.
   */
  private void canceled(Arrivals from, WatchResponse response) {
    if (isTokenRejected(response)) {
      connections.discardToken(member);
      // As in etcd, a member keeps a watch stream open after the client has half-closed it.
      from.stream.onCompleted();
      ended(from, response.getCancelReason());
      return;
    }
    if (response.getCompactRevision() <= lastRevision) {
      journal.violation(
          "a watch at %s was canceled: %s"
              .formatted(connections.name(member), response.getCancelReason()));
      return;
    }
    lastRevision = response.getCompactRevision() - 1;
    jumped = true;
    from.stream.onCompleted();
    watch();
  }

  /** Whether the member rejects the watcher's token, for example after a restart. */
  private static boolean isTokenRejected(WatchResponse response) {
    String reason = response.getCancelReason();
    return reason.endsWith("permission denied") || reason.endsWith("invalid auth token");
  }

  private synchronized void ended(Arrivals from, String reason) {
    if (stopped || from != current || from.over) {
      return;
    }
    from.over = true;
    from.log.ended(reason);
    resumed++;
    if (++attempts % ATTEMPTS_BEFORE_MOVING == 0) {
      member++;
    }
    member = connections.from(member);
    connections.retryNow(member);
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            watchAgain();
          }
        },
        RETRY_MILLIS);
  }

  /** The number of restarts. */
  public synchronized int resumed() {
    return resumed;
  }

  public synchronized long lastRevision() {
    return lastRevision;
  }

  public synchronized long events() {
    return events;
  }

  public synchronized void stop() {
    if (!stopped) {
      stopped = true;
      timer.cancel();
      if (current.stream != null && !current.over) {
        current.stream.onCompleted();
      }
    }
  }

  private final class Arrivals implements StreamObserver<WatchResponse> {
    private final WatchLog log;
    private StreamObserver<WatchRequest> stream;
    private boolean over;

    private Arrivals(WatchLog log) {
      this.log = log;
    }

    @Override
    public void onNext(WatchResponse response) {
      arrived(this, response);
    }

    @Override
    public void onError(Throwable failure) {
      ended(this, String.valueOf(failure.getMessage()));
    }

    @Override
    public void onCompleted() {
      ended(this, "completed");
    }
  }
}
