package dev.balsa.raft.node;

import java.util.random.RandomGenerator;

/**
 * A node's only access to time, randomness and threads, so that a simulator can run it
 * deterministically. Thread-safe.
 */
public interface NodeEnvironment {

  /** The kinds of background work. One kind should not delay another. */
  enum Job {
    /** Calls {@link StateMachine#checkpoint}; one at a time. */
    CHECKPOINT,
    /** Calls {@link StateMachine#snapshot} and starts the transfer. */
    SNAPSHOT,
    /** Reads the log for members that lag. */
    CATCH_UP,
    /** Frees the space of old log segments. */
    CLEANUP
  }

  /** Returns nanoseconds since some fixed point; never goes back. */
  long nanoTime();

  /**
   * Returns a random generator for one purpose; its numbers must differ from start to start.
   *
   * @param purpose a constant word, such as {@code "election"}
   */
  RandomGenerator random(String purpose);

  /** Starts running an agent. */
  AgentHandle start(Agent agent);

  /**
   * Runs a task in the background.
   *
   * @return false if too many tasks wait already; this one was not taken
   */
  boolean execute(Job kind, Runnable task);
}
