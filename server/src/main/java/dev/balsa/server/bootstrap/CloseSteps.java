package dev.balsa.server.bootstrap;

import java.util.List;

/** Closes several components, each one even if another fails. */
final class CloseSteps {

  private CloseSteps() {}

  /** Runs all steps, then throws the first failure. */
  @SuppressWarnings("ReferenceEquality") // the JVM throws the same OutOfMemoryError repeatedly
  static void runAll(List<Runnable> steps) {
    Throwable failure = null;
    for (Runnable step : steps) {
      try {
        step.run();
      } catch (RuntimeException | Error e) { // ports and locks must be free for the next start
        if (failure == null) {
          failure = e;
        } else if (failure != e) {
          failure.addSuppressed(e);
        }
      }
    }
    if (failure instanceof Error error) {
      throw error;
    } else if (failure instanceof RuntimeException exception) {
      throw exception;
    }
  }
}
