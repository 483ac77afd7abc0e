package dev.balsa.raft.node;

import java.util.function.Consumer;

/**
 * Receives the view for a linearizable read. Either {@link #ready} or {@link #onFailure} is called,
 * once.
 *
 * @param <V> an immutable view of the state
 */
public interface ReadCallback<V> extends RequestCallback {

  /** A callback made of two functions. */
  static <V> ReadCallback<V> of(Consumer<? super V> ready, Consumer<Failure> failed) {
    return new ReadCallback<>() {
      @Override
      public void ready(V view) {
        ready.accept(view);
      }

      @Override
      public void onFailure(Failure failure) {
        failed.accept(failure);
      }
    };
  }

  /** The view to read from; it contains everything that was acknowledged before the read began. */
  void ready(V view);

  /**
   * Whether this is a health check. It goes before the reads of clients, and is not refused because
   * of their number: a supervisor would restart a member that is only busy.
   */
  default boolean isHealthCheck() {
    return false;
  }

  /**
   * Whether the caller only wants to know that a majority still follows the leader. It does not
   * wait until this member has applied the log, so its view may be stale.
   */
  default boolean onlyConfirmsLeader() {
    return false;
  }

  /**
   * Whether {@link #ready} only passes the view on to another thread. If the member has applied
   * enough already, it is then called by the thread that runs consensus, which saves a wake-up.
   */
  default boolean passesViewOn() {
    return false;
  }
}
