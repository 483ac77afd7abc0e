package dev.balsa.client.env;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets the recipes use the queue in which the writes of a client's maps share commits. This package
 * cannot name the client's types.
 */
public interface SharedWrites {

  /** Returns that of a client. */
  static SharedWrites of(EnvironmentHolder client) {
    return (SharedWrites) client.shared.get(SharedWrites.class);
  }

  /**
   * Queues a transaction behind the client's earlier writes of a key.
   *
   * @param txn asked for a {@code Txn} when it is the key's turn; must not block
   * @return a {@code Reply} that tells whether the conditions were true
   */
  CompletableFuture<Boolean> submit(String key, int bytes, Supplier<?> txn);

  /**
   * Commits a {@code Txn} of plain keys at once. Its {@code TxnResult} arrives without a callback
   * thread, so nothing that depends on it may block.
   */
  CompletableFuture<?> commitInline(Object txn);

  /** Returns the highest revision that the client has seen; 0 before its first response. */
  long newestRevision();
}
