package dev.balsa.jepsen.apps;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.jepsen.sim.SimRandom;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The environment of a client in a simulated process. */
final class ProcessEnvironment implements ClientEnvironment {

  private final AppProcess process;
  private final Function<String, ManagedChannel> channels;

  /** The algorithm of this class is specified, and so the same in every JDK. */
  private final Random random;

  private final Deadline.Ticker ticker =
      new Deadline.Ticker() {
        @Override
        public long nanoTime() {
          return ProcessEnvironment.this.nanoTime();
        }
      };

  ProcessEnvironment(AppProcess process, Function<String, ManagedChannel> channels) {
    this.process = process;
    this.channels = channels;
    random = new Random(SimRandom.of(process.run.seed, "client " + process.name).nextLong());
  }

  @Override
  public long nanoTime() {
    return process.nanoTime();
  }

  @Override
  public long wallMillis() {
    return process.run.plant.wallMillis(process);
  }

  @Override
  public String processName() {
    return process.name;
  }

  @Override
  public Deadline deadlineAfter(long nanos) {
    return Deadline.after(nanos, TimeUnit.NANOSECONDS, ticker);
  }

  @Override
  public Random random() {
    return random;
  }

  @Override
  public long uniqueNumber() {
    return random.nextLong();
  }

  @Override
  public Scheduler newScheduler() {
    return new LaneScheduler();
  }

  private final class LaneScheduler implements Scheduler {
    private final AppProcess.Lane lane = process.new Lane();
    private boolean closed;
    private long closedNanos;

    @Override
    public Runnable after(long nanos, Runnable task) {
      process.allocate("a timer");
      if (closed) {
        return () -> {};
      }
      long setNanos = nanoTime();
      return lane.after(
          nanos,
          () -> {
            if (!closed || closedNanos - setNanos >= nanos) {
              task.run();
            }
          });
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        closedNanos = nanoTime();
      }
    }
  }

  @Override
  public void runLater(long nanos, Runnable task) {
    process.allocate("a delayed task");
    Runnable unused = process.new Lane().after(nanos, task);
  }

  @Override
  public Thread newThread(String name, Runnable task) {
    return new SimThread(process, name, task);
  }

  @Override
  public void sleep(long nanos) throws InterruptedException {
    ((BlockingThread) Thread.currentThread()).waitFor(new CompletableFuture<>(), nanos);
  }

  @Override
  public void join(Thread thread, long nanos) throws InterruptedException {
    ((BlockingThread) Thread.currentThread()).waitFor(((SimThread) thread).ended, nanos);
  }

  @Override
  public <T> Set<T> newConcurrentSet() {
    return new CopyOnWriteArraySet<>();
  }

  @Override
  public ManagedChannel openChannel(String endpoint, Supplier<ManagedChannel> configured) {
    process.allocate("a channel");
    return channels.apply(endpoint);
  }
}
