package dev.balsa.server.api.recipe;

import com.google.protobuf.ByteString;
import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.OpResult;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.watch.WatchMessage;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Observes an election: reports the current leader first, then every change of the leader's key,
 * then the next leader.
 *
 * <pre>
 *   look  -- no leader --> wait for any put --> look
 *    |
 *    +-- a leader --> report --> watch its key -- put --> report
 *                                             +-- deleted --> look
 * </pre>
 *
 * <p>Nothing is buffered here: the watch delivers only while the transport is ready. Thread-safe.
 */
public final class LeaderWatch implements AutoCloseable {

  /** Receives the leader and its changes. Called on the member's own threads; must not block. */
  public interface Listener {
    /** Called with the key of a new leader, or after the leader has proclaimed a new value. */
    void leader(KeyValue kv, long revision);

    /** Called when the watch has ended. */
    void failed(Throwable cause);
  }

  private final ReplicaCalls calls;
  private final byte[] prefix;
  private final BooleanSupplier transportReady;
  private final Listener listener;

  /** Whether the leader has to be read again, because the transport had no room for it. */
  private final AtomicBoolean readPending = new AtomicBoolean();

  /** Guarded by this: cancels the current wait. */
  private Runnable stopWaiting = () -> {};

  /**
   * Guarded by this: the session to notify when the transport has drained; null if there is none.
   */
  private WatchSession session;

  /** Guarded by this. */
  private boolean closed;

  public LeaderWatch(
      ReplicaCalls calls, ByteString name, BooleanSupplier transportReady, Listener listener) {
    this.calls = calls;
    this.prefix = QueueAcquisition.prefix(name);
    this.transportReady = transportReady;
    this.listener = listener;
  }

  /** Reads the leader's key: one key, or none. */
  public static CompletableFuture<OpResult.RangeResult> leaderOf(
      ReplicaCalls calls, ByteString name) {
    return calls.read(QueueRequests.owner(QueueAcquisition.prefix(name)));
  }

  /** Reads the current leader, and continues from there. */
  public void readLeader() {
    then(
        calls.read(QueueRequests.owner(prefix)),
        found -> {
          if (found.kvs().isEmpty()) {
            awaitCandidate(found);
          } else if (!transportReady.getAsBoolean()) {
            readWhenDrained(); // the value is dropped: there may be thousands of observers
          } else {
            listener.leader(found.kvs().get(0), found.revision());
            follow(found.kvs().get(0).key(), found.revision() + 1);
          }
        });
  }

  private void readWhenDrained() {
    readPending.set(true);
    if (transportReady.getAsBoolean()) {
      drained();
    }
  }

  private void awaitCandidate(OpResult.RangeResult found) {
    KeyWatch watch =
        KeyWatch.put(calls, prefix, KeyRange.prefix(prefix).end(), found.revision() + 1);
    if (waitsFor(watch::close, null)) {
      then(watch.first(), event -> readLeader());
    } else {
      watch.close();
    }
  }

  private void follow(byte[] key, long fromRevision) {
    Follower follower = new Follower();
    follower.session =
        calls
            .memberApi()
            .watches()
            .openWatch(calls.identity(), follower, error -> listener.failed(error.asException()));
    WatchRequest request =
        new WatchRequest(key, new byte[0], fromRevision, false, Set.of(), false, 0, false);
    StatusRuntimeException refused = calls.refusal(KeyRange.single(key));
    if (refused != null) {
      follower.session.close();
      listener.failed(refused);
    } else if (!waitsFor(follower.session::close, follower.session)) {
      follower.session.close();
    } else if (!follower.session.create(request)) {
      listener.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
    }
  }

  private synchronized boolean waitsFor(Runnable stop, WatchSession newSession) {
    stopWaiting = stop;
    session = newSession;
    return !closed;
  }

  private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
    CompletableFuture<Void> unused =
        step.thenAccept(next)
            .exceptionally(
                failure -> {
                  listener.failed(failure);
                  return null;
                });
  }

  /** Called when the transport can take messages again. */
  public void drained() {
    if (readPending.getAndSet(false)) {
      readLeader();
      return;
    }
    WatchSession current;
    synchronized (this) {
      current = session;
    }
    if (current != null) {
      current.drained();
    }
  }

  @Override
  public void close() {
    Runnable stop;
    synchronized (this) {
      closed = true;
      stop = stopWaiting;
    }
    stop.run();
  }

  /** The watch of one leader's key. */
  private final class Follower implements WatchSink {
    private WatchSession session;

    /**
     * Apply thread only: whether the leader's key is gone and the next leader is being looked up.
     */
    private boolean done;

    @Override
    public boolean isReady() {
      return transportReady.getAsBoolean();
    }

    @Override
    public void send(WatchMessage message) {
      for (Event event : message.events()) {
        if (done) {
          return;
        }
        if (event.type() == Event.Type.DELETE) {
          rereadLeader();
        } else {
          listener.leader(event.kv(), message.revision());
        }
      }
      if (message.canceled() && !done) {
        rereadLeader(); // after a compaction, this finds the leader; after a denial, it fails
      }
    }

    private void rereadLeader() {
      done = true;
      session.close();
      readLeader();
    }
  }
}
