package dev.balsa.server.api.recipe;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.watch.WatchMessage;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Waits for the first put or delete of a key, or of any key with a prefix. Thread-safe.
 *
 * <p>Completes with the event, or with null if the history to watch was compacted in the meantime,
 * or a wait for a put has lost its permission: the caller must then read the current state again.
 */
final class KeyWatch implements WatchSink, AutoCloseable {

  private static final String DENIED = EtcdError.PERMISSION_DENIED.printed();

  private final CompletableFuture<Event> first = new CompletableFuture<>();
  private final WatchSession session;

  /**
   * @param identity whose permission the wait needs while it lasts; null for none
   */
  private KeyWatch(ReplicaCalls calls, CallIdentity identity, WatchRequest request) {
    this.session = calls.memberApi().watches().openWatch(identity, this, this::interrupted);
    StatusRuntimeException refused = calls.refusal(KeyRange.of(request.key(), request.rangeEnd()));
    if (refused != null) {
      first.completeExceptionally(refused);
    } else if (!session.create(request)) {
      overloaded();
    }
    // The session is closed however the wait ends.
    CompletableFuture<Event> unused = first.whenComplete((event, failure) -> session.close());
  }

  /** Waits for the deletion of the key. */
  static KeyWatch deletion(ReplicaCalls calls, byte[] key, long fromRevision) {
    return new KeyWatch(
        calls, null, request(key, new byte[0], fromRevision, Set.of(WatchRequest.Filter.NO_PUT)));
  }

  /** Waits for a put of any key with the prefix, whose range ends before {@code end}. */
  static KeyWatch put(ReplicaCalls calls, byte[] prefix, byte[] end, long fromRevision) {
    return new KeyWatch(
        calls,
        calls.identity(),
        request(prefix, end, fromRevision, Set.of(WatchRequest.Filter.NO_DELETE)));
  }

  private static WatchRequest request(
      byte[] key, byte[] end, long fromRevision, Set<WatchRequest.Filter> filters) {
    return new WatchRequest(key, end, fromRevision, false, filters, false, 0, false);
  }

  CompletableFuture<Event> first() {
    return first;
  }

  /** Completes another future with the result, and ends when that one does. */
  <T> void forward(Function<Event, T> result, CompletableFuture<T> to) {
    CompletableFuture<T> unusedEnd = to.whenComplete((value, failure) -> close());
    CompletableFuture<Event> unusedResult =
        first.whenComplete(
            (event, failure) -> {
              if (failure == null) {
                to.complete(result.apply(event));
              } else {
                to.completeExceptionally(failure);
              }
            });
  }

  private void interrupted(EtcdError error) {
    if (error == EtcdError.WATCH_USER_UNKNOWN) {
      first.complete(null);
    } else {
      first.completeExceptionally(error.asException());
    }
  }

  private void overloaded() {
    first.completeExceptionally(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
  }

  @Override
  public boolean isReady() {
    return true; // at most a few messages arrive, and none is kept
  }

  @Override
  public void send(WatchMessage message) {
    if (!message.events().isEmpty()) {
      first.complete(message.events().get(0));
    } else if (message.compactRevision() != 0 || DENIED.equals(message.cancelReason())) {
      first.complete(null);
    } else if (message.canceled()) {
      EtcdError full = EtcdError.TOO_MANY_WATCHERS;
      boolean refused = full.text().equals(message.cancelReason());
      first.completeExceptionally((refused ? full : EtcdError.WATCH_CANCELED).asException());
    }
  }

  /** Cancels the wait. */
  @Override
  public void close() {
    first.completeExceptionally(EtcdError.CANCELED.asException());
  }
}
