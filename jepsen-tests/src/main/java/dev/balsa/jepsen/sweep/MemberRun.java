package dev.balsa.jepsen.sweep;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One run of a member, from its start to its stop. */
interface MemberRun {

  /** Completes when the member serves clients, or with the reason why it does not start. */
  CompletableFuture<?> started();

  /** Why the member has stopped by itself after a successful start. */
  Optional<Throwable> failure();

  /** Whether the member tells the application that it is running. */
  boolean isRunning();

  /** Whether the application's listener, if it can have one, knows the current state. */
  default boolean hasAnnouncedItsState() {
    return true;
  }

  /** Stops the member, or cancels its start. */
  CompletableFuture<?> stop();
}
