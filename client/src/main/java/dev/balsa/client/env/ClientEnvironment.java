package dev.balsa.client.env;

import dev.balsa.api.DirectMemory;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The client's only source of time, randomness, threads and channels. The executor for callbacks is
 * a setting of the builder, and a thread waits for a future through {@link Waits}. Thread-safe.
 */
public interface ClientEnvironment {

  /** Returns the environment of the operating system. */
  static ClientEnvironment system() {
    return SystemEnvironment.INSTANCE;
  }

  /** Returns the environment of a client or its builder. */
  static ClientEnvironment of(EnvironmentHolder client) {
    return client.environment;
  }

  /** Returns the one object of a type that the recipes of a client share. */
  static <T> T shared(EnvironmentHolder client, Class<T> type, Supplier<T> create) {
    return type.cast(client.shared.computeIfAbsent(type, any -> create.get()));
  }

  /** Makes a builder create clients in this environment. */
  default void applyTo(EnvironmentHolder builder) {
    builder.environment = this;
  }

  /** Returns the monotonic clock, which may stand still while the machine sleeps. */
  long nanoTime();

  /** Returns the wall clock, which may jump in both directions. */
  long wallMillis();

  /** Returns by how much a test has advanced the time of jobs; empty outside tests. */
  default Optional<ScheduleOffset> scheduleOffset() {
    return Optional.empty();
  }

  /** Returns the control that the clients of a test's server share; empty outside tests. */
  default Optional<TestControl> testControl() {
    return Optional.empty();
  }

  /** Returns how many bytes of changes may wait for all listeners of a client together. */
  default long watchBufferBytes() {
    return Math.min(DirectMemory.maxHeapBytes() / 16, 128 << 20);
  }

  /** Returns a name by which an operator can find this process. */
  String processName();

  /** Returns a gRPC deadline on the monotonic clock. */
  Deadline deadlineAfter(long nanos);

  /** Returns a generator for jitter and load balancing, for immediate use by this thread. */
  Random random();

  /** Returns a number that no other process is likely to draw, not even a copy of this one. */
  long uniqueNumber();

  /** Runs short tasks one at a time. */
  interface Scheduler {

    /**
     * Runs a task once after a delay; never if this is closed before.
     *
     * @return an action that cancels the task
     */
    Runnable after(long nanos, Runnable task);

    /** Drops the tasks that are not due yet. */
    void close();
  }

  /** Returns a scheduler with a thread of its own, which the caller closes. */
  Scheduler newScheduler();

  /** Runs a short task after a delay, even if the client is closed by then. */
  void runLater(long nanos, Runnable task);

  /** Returns a daemon thread that has not been started. */
  Thread newThread(String name, Runnable task);

  /** Blocks the current thread. */
  void sleep(long nanos) throws InterruptedException;

  /** Waits for a limited time until a future is done. An interrupt ends that, and stays set. */
  default void await(CompletableFuture<?> future, long nanos) {
    boolean unused = Waits.isDoneWithin(future, nanos);
  }

  /** Waits for a limited time until a thread from {@link #newThread} has ended. */
  void join(Thread thread, long nanos) throws InterruptedException;

  /**
   * Returns a thread-safe set that may change during an iteration. In the simulator, its order does
   * not depend on hash codes.
   */
  <T> Set<T> newConcurrentSet();

  /**
   * Returns a channel to an endpoint that has not connected yet.
   *
   * @param configured builds the channel that the client's settings describe
   */
  ManagedChannel openChannel(String endpoint, Supplier<ManagedChannel> configured);
}
