package dev.balsa.server.api.calls;

import dev.balsa.server.platform.env.BackgroundExecutor;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Runs one kind of work for clients on a limited number of the background threads, so that a flood
 * of it takes neither all threads nor all memory. Thread-safe.
 */
public final class BackgroundQueue {

  /**
   * Tasks that may wait for a thread. The memory for open calls is the real limit; this one bounds
   * the few bytes that remain of each cancelled call.
   */
  private static final int MAX_WAITING = 65_536;

  private final BackgroundExecutor background;
  private final long runningMax;

  /** Guarded by this. */
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  /** Guarded by this. */
  private int running;

  /**
   * @param runningMax how many tasks may run at once; one always may
   */
  public BackgroundQueue(BackgroundExecutor background, long runningMax) {
    this.background = background;
    this.runningMax = Math.max(1, runningMax);
  }

  /** How many tasks may run at once. */
  public long runningMax() {
    return runningMax;
  }

  /**
   * Runs a task when a thread is free; false if too many wait already.
   *
   * @param open supplies the task, or null if its call has ended; see {@link OpenCall#whileOpen}
   */
  public synchronized boolean submit(Supplier<Runnable> open) {
    Runnable task = () -> Optional.ofNullable(open.get()).ifPresent(Runnable::run);
    if (running == runningMax) {
      return waiting.size() < MAX_WAITING && waiting.add(task);
    }
    running++;
    boolean taken = start(task);
    if (!taken) {
      running--;
    }
    return taken;
  }

  private boolean start(Runnable task) {
    return background.execute(() -> run(task));
  }

  /** The next task goes behind other kinds of work, unless it has no room there. */
  private void run(Runnable first) {
    Runnable task = first;
    do {
      task.run();
      task = next();
    } while (task != null && !start(task));
  }

  private synchronized Runnable next() {
    Runnable next = waiting.poll();
    if (next == null) {
      running--;
    }
    return next;
  }
}
