package dev.balsa.jepsen.apps;

import java.util.Optional;

/**
 * One way in which applications use the client, with its checks. A run has one instance for all of
 * its applications. Checks that apply at every moment report to {@link AppRun#violated}.
 */
interface Workload {

  /** Starts the threads of an application that has just started. */
  void start(Application application);

  /**
   * Returns what still has to become true after the faults and the threads have ended; empty if
   * nothing. The run fails if that takes too long.
   */
  default Optional<Unmet> unmet() {
    return Optional.empty();
  }

  /** For how long the client may still repair something by itself when all looks quiet. */
  default long repairNanos() {
    return 0;
  }

  /** Uses the client once more, when all is quiet and no other thread runs. */
  default void checkWhenQuiet(Actor actor) throws InterruptedException {}

  /** Judges what the workload has recorded, after everything else. */
  default void checkHistory() {}

  /** A promise that is not kept yet, with the name of its check. */
  record Unmet(String check, String what) {}
}
