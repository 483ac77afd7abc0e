package dev.balsa.raft.node;

import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Runs background tasks, and lets time pass, when a test says so. */
final class TestEnvironment implements NodeEnvironment {

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  /** This many of the next tasks are refused. */
  int tasksToRefuse;

  long nowNanos;

  void runBackground() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public RandomGenerator random(String purpose) {
    return new SplittableRandom(1);
  }

  @Override
  public AgentHandle start(Agent agent) {
    throw new UnsupportedOperationException("these tests call agents themselves");
  }

  @Override
  public boolean execute(Job kind, Runnable task) {
    return tasksToRefuse-- <= 0 && tasks.add(task);
  }
}
