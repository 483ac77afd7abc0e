package dev.balsa.server.member;

import dev.balsa.mvcc.View;
import dev.balsa.raft.node.Failure;
import dev.balsa.raft.node.ReadCallback;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Consumer;

/**
 * Receives the answer to {@link ReadApi#linearize}. Exactly one method is called, once; neither may
 * block.
 */
public interface ReadReply extends ReadCallback<View> {

  /** A reply made of two functions. */
  static ReadReply of(Consumer<View> ready, Consumer<EtcdError> failed) {
    return of(ready, failed, false);
  }

  /**
   * A reply to a health check or a backup of this member, which learners get, too; see {@link
   * #isHealthCheck}.
   */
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

  @Override
  default void onFailure(Failure failure) {
    failed(NodeFailures.toError(failure));
  }

  /** No linearizable read is possible now. */
  void failed(EtcdError error);
}
