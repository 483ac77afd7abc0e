package dev.balsa.client.engine.call;

import dev.balsa.client.engine.failure.Failure;

/**
 * Receives the outcome of a request, unless that was cancelled. It is called under no monitor of
 * the engine, but on any thread, so it must not block. If a method throws, {@link #failed} follows.
 *
 * @param <A> the type of the response message
 */
public interface ResponseListener<A> {

  /**
   * Whether anything still waits for the outcome. Otherwise the request ends before its next
   * attempt, as if it was cancelled. Only this is called under a monitor, so it just reads a field.
   */
  default boolean isWanted() {
    return true;
  }

  /** Precedes {@link #succeeded} if another attempt may have been executed, too. */
  default void repeated() {}

  /**
   * Receives the response.
   *
   * @param immediate whether this thread is still in {@link Dispatcher#send} for this request
   */
  void succeeded(A response, boolean immediate);

  /**
   * Receives the last failure.
   *
   * @param failure a {@link Failure}, or what an interceptor has thrown
   * @param mayHaveHadEffect whether this is a write of which some attempt may have been executed,
   *     whatever the failure says
   */
  void failed(RuntimeException failure, boolean mayHaveHadEffect);
}
