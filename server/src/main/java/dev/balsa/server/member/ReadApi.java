package dev.balsa.server.member;

import dev.balsa.mvcc.View;
import dev.balsa.server.state.history.RevisionTimes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Reads of the key space. See {@link MemberApi} for the threading rules. */
public interface ReadApi {

  /** The newest state that this member has applied; serializable reads use it. */
  View view();

  /**
   * Waits until this member's state contains everything that was acknowledged anywhere before this
   * call (Raft thesis, section 6.4).
   *
   * <p>In a single-member cluster the reply is called at once, on the caller's thread.
   */
  void linearize(ReadReply reply);

  /** See {@link dev.balsa.mvcc.StoreIntegrity#repeatFailedRead}. */
  default void repeatFailedRead() {}

  /** The times of the revisions that this member has applied. */
  RevisionTimes times();

  /**
   * Completes when this member, which may be a learner, has applied every write that was
   * acknowledged before the call. Fails with an {@link IOException} if no quorum confirms that.
   */
  default CompletableFuture<Void> catchUp() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    linearize(
        ReadReply.ofHealthCheck(
            _ -> done.complete(null),
            error -> done.completeExceptionally(new IOException(error.text()))));
    return done;
  }
}
