package dev.balsa.client;

import dev.balsa.client.env.SystemEnvironment;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** The environment of a client that runs on the test's thread, which lets milliseconds pass. */
final class VirtualTime extends SystemEnvironment {

  private record Task(long at, long order, Runnable action) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
  private final Random random = new Random(1);
  private final Function<String, ManagedChannel> channels;
  private long now;
  private long order;

  /** How many tasks the client's timer has run. */
  int timerRuns;

  /** Runs whenever the client reads the clock, and may throw. */
  Runnable onClockRead = () -> {};

  VirtualTime(Function<String, ManagedChannel> channels) {
    this.channels = channels;
  }

  long now() {
    return now;
  }

  void in(long millis, Runnable action) {
    tasks.add(new Task(now + millis, order++, action));
  }

  void pass(long millis) {
    long end = now + millis;
    while (!tasks.isEmpty() && tasks.peek().at() <= end) {
      Task next = tasks.remove();
      now = Math.max(now, next.at());
      next.action().run();
    }
    now = end;
  }

  @Override
  public void await(CompletableFuture<?> future, long nanos) {
    long end = now + TimeUnit.NANOSECONDS.toMillis(nanos);
    while (!future.isDone() && now < end) {
      pass(1);
    }
  }

  /** Lets time pass in which nothing runs. */
  void pause(long millis) {
    now += millis;
  }

  @Override
  public long nanoTime() {
    onClockRead.run();
    return TimeUnit.MILLISECONDS.toNanos(now);
  }

  @Override
  public long wallMillis() {
    return now;
  }

  @Override
  public Deadline deadlineAfter(long nanos) {
    Deadline.Ticker ticker =
        new Deadline.Ticker() {
          @Override
          public long nanoTime() {
            return VirtualTime.this.nanoTime();
          }
        };
    return Deadline.after(nanos, TimeUnit.NANOSECONDS, ticker);
  }

  @Override
  public Random random() {
    return random;
  }

  @Override
  public <T> Set<T> newConcurrentSet() {
    return new CopyOnWriteArraySet<>();
  }

  @Override
  public ManagedChannel openChannel(String endpoint, Supplier<ManagedChannel> configured) {
    return channels.apply(endpoint);
  }

  @Override
  public Scheduler newScheduler() {
    return new Scheduler() {
      @Override
      public Runnable after(long nanos, Runnable task) {
        return schedule(nanos, task);
      }

      @Override
      public void close() {
        tasks.clear();
      }
    };
  }

  private Runnable schedule(long nanos, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    in(
        (nanos + 999_999) / 1_000_000,
        () -> {
          if (!cancelled.get()) {
            timerRuns++;
            task.run();
          }
        });
    return () -> cancelled.set(true);
  }
}
