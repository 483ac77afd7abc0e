package dev.balsa.server.platform.env;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.wal.disk.Disk;
import java.util.random.RandomGenerator;

/** A member's access to time, randomness, threads and the disk. Thread-safe. */
public interface Environment extends BackgroundExecutor, AutoCloseable {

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
