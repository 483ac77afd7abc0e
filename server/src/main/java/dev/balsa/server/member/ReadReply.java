package dev.balsa.server.member;

import dev.balsa.mvcc.View;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Consumer;

/**
 * Receives the answer to {@link ReadApi#linearize}. Exactly one method is called, once; neither may
 * block.
 */
public interface ReadReply extends QueuedRequest {

  /** A reply made of two functions. */
  static ReadReply of(Consumer<View> ready, Consumer<EtcdError> failed) {
    return of(ready, failed, false);
  }

  /** A reply to a health check of this member, see {@link #isHealthCheck}. */
  static ReadReply ofHealthCheck(Consumer<View> ready, Consumer<EtcdError> failed) {
    return of(ready, failed, true);
  }

  private static ReadReply of(
      Consumer<View> ready, Consumer<EtcdError> failed, boolean healthCheck) {
    return new ReadReply() {
      @Override
      public void ready(View view) {
        ready.accept(view);
      }

      @Override
      public void failed(EtcdError error) {
        failed.accept(error);
      }

      @Override
      public boolean isHealthCheck() {
        return healthCheck;
      }
    };
  }

  /**
   * Whether a health check asks. It goes before the reads of clients, and is not refused because of
   * their number: a supervisor would restart a member that is only busy.
   */
  default boolean isHealthCheck() {
    return false;
  }

  /**
   * Whether {@link #ready} only passes the view on to another thread. If the member has applied
   * enough already, it is then called by the thread that runs consensus, which saves a wake-up.
   */
  default boolean passesViewOn() {
    return false;
  }

  /** The view to read from; it contains everything that was acknowledged before the call. */
  void ready(View view);

  /** No linearizable read is possible now. */
  void failed(EtcdError error);
}
