package dev.balsa.server.platform.env;

import dev.balsa.wal.disk.Disk;
import java.util.random.RandomGenerator;

/** A member's access to time, randomness, threads and the disk. Thread-safe. */
public interface Environment extends AutoCloseable {

  Clock clock();

  /**
   * Returns a random generator for one purpose. Each purpose has its own, so that one more draw for
   * one purpose does not change the numbers of the others.
   *
   * @param purpose a constant word, such as {@code "election"}
   */
  RandomGenerator random(String purpose);

  /**
   * Returns a generator whose output cannot be predicted from earlier output, for tokens and salts.
   * A simulated environment, whose runs must be repeatable, returns an ordinary one.
   *
   * @param purpose a constant word
   */
  default RandomGenerator secrets(String purpose) {
    return random(purpose);
  }

  /** Returns the disk for log files. */
  Disk disk();

  /** Starts running an agent. */
  AgentHandle start(Agent agent);

  /**
   * Runs a task in the background, on one of a bounded number of threads.
   *
   * @return false if too many tasks wait already; this one was not taken
   */
  boolean execute(Runnable task);

  /**
   * Runs a client's long read, such as a list, in the background. Everything else takes precedence
   * over it. It must not start threads: they would have its low priority.
   *
   * @return false if too many of them wait already; this one was not taken
   */
  default boolean executeLongRead(Runnable task) {
    return execute(task);
  }

  /**
   * Runs a long read of a client that has sent several at a time. It gives way to those of {@link
   * #executeLongRead}, too.
   *
   * @return false if too many of them wait already; this one was not taken
   */
  default boolean executeBulkRead(Runnable task) {
    return executeLongRead(task);
  }

  /**
   * Runs one of the member's own tasks in the background, regardless of how many tasks of {@link
   * #execute} are waiting. Tasks of one kind run one after another.
   *
   * @return false if too many of its kind wait already; this one was not taken
   */
  boolean maintain(BackgroundTask kind, Runnable task);

  /** Stops the background threads. The caller has to close all agents before. */
  @Override
  void close();
}
