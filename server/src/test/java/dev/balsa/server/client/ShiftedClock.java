package dev.balsa.server.client;

import dev.balsa.client.env.SystemEnvironment;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The environment of a client whose wall clock starts at a chosen time. */
final class ShiftedClock extends SystemEnvironment {

  private final long offsetMillis;
  private final List<Runnable> delayed = new CopyOnWriteArrayList<>();

  ShiftedClock(Instant now) {
    offsetMillis = now.toEpochMilli() - super.wallMillis();
  }

  @Override
  public long wallMillis() {
    return super.wallMillis() + offsetMillis;
  }

  @Override
  public void runLater(long nanos, Runnable task) {
    delayed.add(task);
    super.runLater(nanos, task);
  }

  /** Runs the tasks of {@link #runLater} now, as well as at their time. */
  void runDelayedTasks() {
    delayed.forEach(Runnable::run);
  }
}
