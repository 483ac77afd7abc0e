package dev.balsa.client.env;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The clocks, threads and connections of the operating system. Tests may override a part. */
public class SystemEnvironment implements ClientEnvironment {

  static final SystemEnvironment INSTANCE = new SystemEnvironment();

  @SuppressWarnings("this-escape") // no thread starts before the first task
  private final Scheduler later =
      new ThreadScheduler(task -> newThread("balsa-client-retry", task)).endingWhenIdle();

  /** For subclasses; others use {@link ClientEnvironment#system}. */
  protected SystemEnvironment() {}

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public String processName() {
    return ProcessHandle.current().pid() + "@" + hostName();
  }

  /** The JDK also resolves the name, which may take seconds or fail, so it is asked last. */
  private static String hostName() {
    try {
      Path linux = Path.of("/proc/sys/kernel/hostname");
      return Files.isReadable(linux)
          ? Files.readAllLines(linux).get(0)
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException unresolved) {
      return "unknown-host";
    }
  }

  @Override
  public Deadline deadlineAfter(long nanos) {
    return Deadline.after(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public Random random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public long uniqueNumber() {
    // Each write draws one. A UUID would take twice the bytes, and so twice the time.
    byte[] random = new byte[Long.BYTES];
    Entropy.SOURCE.nextBytes(random);
    // The clock tells the clones of a VM apart until their kernels have new entropy.
    return ByteBuffer.wrap(random).getLong() ^ System.nanoTime();
  }

  /** Loads the JDK's security providers only for a client that needs them. */
  private static final class Entropy {
    private static final SecureRandom SOURCE = new SecureRandom();
  }

  @Override
  public Scheduler newScheduler() {
    Recovery.rehearse();
    Scheduler timer = new ThreadScheduler(task -> newThread("balsa-client-timer", task));
    // Later, because it would add about 20 ms to the start of a short command.
    Runnable unused = timer.after(TimeUnit.SECONDS.toNanos(1), Recovery::rehearseJdk);
    return timer;
  }

  @Override
  public void runLater(long nanos, Runnable task) {
    Runnable ignored = later.after(nanos, task);
  }

  @Override
  public Thread newThread(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void sleep(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos);
  }

  @Override
  public void join(Thread thread, long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
  }

  @Override
  public <T> Set<T> newConcurrentSet() {
    return ConcurrentHashMap.newKeySet();
  }

  @Override
  public ManagedChannel openChannel(String endpoint, Supplier<ManagedChannel> configured) {
    return configured.get();
  }
}
