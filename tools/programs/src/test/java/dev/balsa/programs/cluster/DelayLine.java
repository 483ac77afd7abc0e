package dev.balsa.programs.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * One direction of a connection over a {@link Link}. Bytes arrive in order, and each is delayed
 * once, however many others are on their way. Only one thread may send.
 */
final class DelayLine implements AutoCloseable {
  /** The most bytes that are on their way, like a TCP window. */
  static final int CAPACITY_BYTES = 256 << 10;

  private final Link link;
  private final OutputStream receiver;
  private final Runnable onFailure;
  private final Semaphore room = new Semaphore(CAPACITY_BYTES);

  /** Its thread starts with the first delayed bytes. */
  private final ExecutorService delivery = Executors.newSingleThreadExecutor();

  DelayLine(Link link, OutputStream receiver, Runnable onFailure) {
    this.link = link;
    this.receiver = receiver;
    this.onFailure = onFailure;
  }

  /** Waits while the link is held or the line is full. */
  void send(byte[] buffer, int length) throws IOException, InterruptedException {
    long delayNanos = TimeUnit.MILLISECONDS.toNanos(link.awaitFlow());
    if (delayNanos == 0 && room.availablePermits() == CAPACITY_BYTES) {
      receiver.write(buffer, 0, length);
      return;
    }
    room.acquire(length);
    byte[] bytes = Arrays.copyOf(buffer, length);
    long dueNanos = System.nanoTime() + delayNanos;
    delivery.execute(() -> deliver(bytes, dueNanos));
  }

  private void deliver(byte[] bytes, long dueNanos) {
    try {
      // The latency of the link.
      TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
      link.awaitFlow();
      receiver.write(bytes);
    } catch (IOException | InterruptedException ended) {
      onFailure.run();
    } finally {
      room.release(bytes.length);
    }
  }

  /** Waits until the bytes on their way have arrived or are lost. */
  @Override
  public void close() {
    room.acquireUninterruptibly(CAPACITY_BYTES);
    delivery.shutdown();
  }
}
