package dev.balsa.server.member;

import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import dev.balsa.watch.WatchStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The watchers of one stream. Every call becomes a task of the apply agent, so that any thread can
 * use it.
 */
final class LocalWatchSession implements WatchSession {

  private final WatchHub hub;
  private final WatchAuthorizer authorizer;
  private final HeapMeter heap;
  private final WatchSink sink;
  private final Consumer<EtcdError> failed;
  private final RaftNode<?, ?> node;

  /** Whether the apply agent has a pending task for a drained transport. */
  private final AtomicBoolean drainQueued = new AtomicBoolean();

  /** Apply thread only; null until the stream is open, and after it is closed. */
  private WatchStream stream;

  private boolean closed;

  /**
   * @param identity null if the events stay inside the member
   */
  LocalWatchSession(
      LocalWatches watches, CallIdentity identity, WatchSink sink, Consumer<EtcdError> failed) {
    this.hub = watches.hub();
    this.authorizer = watches.authorizer();
    this.heap = watches.heap();
    this.sink = sink;
    this.failed = failed;
    this.node = watches.node();
    node.execute(now -> open(identity));
  }

  private void open(CallIdentity identity) {
    if (!closed) {
      stream = hub.open(sink);
      authorizer.add(stream, identity, failed);
    }
  }

  private boolean offer(BooleanSupplier onStream) {
    return node.tryExecute(
        now -> {
          if (stream != null && !onStream.getAsBoolean()) {
            failed.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
          }
        });
  }

  @Override
  public boolean create(WatchRequest request) {
    return offer(() -> stream.create(checked(authorizer.check(stream, request))));
  }

  private WatchRequest checked(WatchRequest request) {
    long keyLength = request.key().length + (long) request.rangeEnd().length;
    return request.denial() != null || heap.admitsWatcher(keyLength)
        ? request
        : request.denied(EtcdError.TOO_MANY_WATCHERS.text());
  }

  @Override
  public boolean cancel(long watchId) {
    return offer(() -> stream.cancel(watchId));
  }

  @Override
  public boolean requestProgress() {
    return offer(
        () -> {
          stream.requestProgress();
          return true;
        });
  }

  @Override
  public void afterRequests(Runnable step) {
    node.execute(
        now -> {
          if (stream != null) {
            stream.afterReplies(step);
          }
        });
  }

  @Override
  public void drained() {
    if (drainQueued.compareAndSet(false, true)) {
      node.execute(
          now -> {
            drainQueued.set(false);
            if (stream != null) {
              stream.onReady();
            }
          });
    }
  }

  @Override
  public void close() {
    node.execute(
        now -> {
          closed = true;
          if (stream != null) {
            authorizer.remove(stream);
            stream.close();
            stream = null;
          }
        });
  }
}
