package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The writes that a client has accepted and not ended, for which {@link BalsaClient#close} waits.
 * It holds their replies, because a write can take several requests. Thread-safe.
 */
final class PendingWrites {

  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Set<Reply<?>> replies;
  private final ClientEnvironment environment;

  PendingWrites(ClientEnvironment environment) {
    this.environment = environment;
    replies = environment.newConcurrentSet();
  }

  /** Adds a write before it begins. It stays until its reply completes. */
  void add(Reply<?> reply) {
    reply.pendingIn(this);
    replies.add(reply);
  }

  void remove(Reply<?> reply) {
    replies.remove(reply);
  }

  /** Waits briefly for the writes so far. Later ones do not prolong that; an interrupt ends it. */
  void awaitBriefly() {
    Reply<?>[] accepted = replies.toArray(Reply<?>[]::new);
    for (Reply<?> each : accepted) {
      each.markAwaited();
    }
    environment.await(CompletableFuture.allOf(accepted), CLOSE_NANOS);
  }
}
