package dev.balsa.tools.clients;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** A client in the benchmark, used in the simplest way that its own documentation shows. */
interface Driver extends AutoCloseable {

  CompletableFuture<?> put(String key, String value);

  CompletableFuture<?> put(String key, String value, Duration ttl);

  /** Puts a key with a lease that the client keeps alive; returns when it is stored. */
  void keepAlive(String key, Duration ttl);

  /** Reads one key, linearizably. */
  CompletableFuture<?> get(String key);

  /**
   * Watches one key; returns when the watch is active.
   *
   * @param onEvents receives the number of events, on one thread at a time
   */
  AutoCloseable watch(String key, IntConsumer onEvents) throws Exception;

  @Override
  void close();
}
