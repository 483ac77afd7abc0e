package dev.balsa.server.client;

import java.util.concurrent.CompletableFuture;

/**
 * Lets a function that may run again cause a conflict, as another thread of the application would.
 */
final class Elsewhere {

  private Elsewhere() {}

  /** Runs a step on a new thread, and waits for it. */
  static void run(Runnable step) {
    CompletableFuture.runAsync(step, Thread.ofPlatform().daemon()::start).join();
  }
}
