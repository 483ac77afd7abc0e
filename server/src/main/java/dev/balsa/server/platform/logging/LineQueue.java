package dev.balsa.server.platform.logging;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.function.LongFunction;

/**
 * Writes lines to a file, terminal or pipe from its own thread, so that a slow one never delays the
 * thread that logs.
 *
 * <p>The queue is bounded: if the target is too slow, lines are dropped. So are lines that the
 * target rejects, for example because a disk is full. The next line that gets through reports their
 * number.
 *
 * <p>The lines wait outside of the heap, from where the system can write them without another copy.
 */
public final class LineQueue implements AutoCloseable {

  /** Maximum number of waiting bytes; about 10,000 lines. */
  static final int MAX_WAITING_BYTES = 4 << 20;

  private static final int INITIAL_BYTES = 8 << 10;
  private static final int MAX_KEPT_BYTES = 64 << 10;
  private static final long CLOSE_MILLIS = 1_000;
  private static final long RETRY_MILLIS = 100;

  /**
   * How a queue writes.
   *
   * @param gatherMillis how long the first line waits for others, to be written with them
   * @param keepsRefused whether to retry lines that the target rejects instead of dropping them;
   *     some of them may then be written twice
   */
  public record WriteMode(int gatherMillis, boolean keepsRefused) {}

  private final WritableByteChannel target;
  private final Thread writer;
  private final LongFunction<String> droppedLine;
  private final WriteMode mode;

  // Guarded by this.
  private ByteBuffer waiting = ByteBuffer.allocateDirect(INITIAL_BYTES);

  private int waitingLines;

  /** Bytes reserved for future lines. */
  private int reservedBytes;

  private long dropped;

  /** Whether the last write failed. */
  private boolean refused;

  /** Whether the writer thread waits for a first line. */
  private boolean idle;

  private boolean writing;
  private boolean closed;

  // Used only by the writer thread.

  /** The lines being written; the buffer is swapped with {@link #waiting}. */
  private ByteBuffer batch = ByteBuffer.allocateDirect(INITIAL_BYTES);

  /** Lines that are lost if the target rejects the batch. */
  private long batchLines;

  /**
   * Starts the writer thread.
   *
   * @param droppedLine creates the line that reports how many lines were dropped
   */
  LineQueue(WritableByteChannel target, LongFunction<String> droppedLine) {
    this("balsa-log", target, droppedLine, new WriteMode(0, false));
  }

  /**
   * Starts the writer thread.
   *
   * @param name of the thread
   * @param droppedLine creates the line that reports how many lines were dropped
   */
  public LineQueue(
      String name, WritableByteChannel target, LongFunction<String> droppedLine, WriteMode mode) {
    this.target = target;
    this.droppedLine = droppedLine;
    this.mode = mode;
    this.writer = new Thread(this::run, name);
    writer.setDaemon(true);
    writer.start();
  }

  /** Adds one line, including its end. Never blocks on the target. */
  void add(String line) {
    byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
    add(bytes, bytes.length, 1, false);
  }

  /**
   * Adds complete lines: the first bytes of an array. Never blocks.
   *
   * @param count how many lines they are
   * @param reserved whether space was reserved for them, which are then never dropped, even if the
   *     space was reserved again after its release
   */
  public synchronized void add(byte[] lines, int length, int count, boolean reserved) {
    if (closed) {
      return;
    }
    int before = waiting.position();
    if (!reserved && before + reservedBytes + length > MAX_WAITING_BYTES) {
      dropped += count;
      return;
    }
    if (length > waiting.remaining()) {
      int bytes = Math.max(2 * waiting.capacity(), before + length);
      waiting = ByteBuffer.allocateDirect(bytes).put(waiting.flip());
    }
    waiting.put(lines, 0, length);
    boolean filling = before < MAX_WAITING_BYTES / 2 && waiting.position() >= MAX_WAITING_BYTES / 2;
    waitingLines += count;
    if (idle || filling) {
      idle = false;
      notifyAll();
    }
  }

  /**
   * Reserves space for a future line.
   *
   * @return false if there is none, or if the last write failed
   */
  public synchronized boolean reserve(int bytes) {
    boolean room = waiting.position() + reservedBytes + bytes <= MAX_WAITING_BYTES;
    if (closed || refused || !room) {
      return false;
    }
    reservedBytes += bytes;
    return true;
  }

  /** Releases reserved space; to be called just before the line is added. */
  public synchronized void release(int bytes) {
    reservedBytes -= bytes;
  }

  /** Waits until all added lines are written, for a second at most. */
  public synchronized void flush() {
    long left = CLOSE_MILLIS;
    try {
      // Counts waits instead of reading a clock: an early wake-up only shortens the timeout.
      while ((waitingLines > 0 || writing) && left > 0) {
        wait(10);
        left -= 10;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    flush();
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    try {
      writer.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try (target) {
      while (takeWhenThereIsMemory()) {
        writeLoop();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      // Only closing failed: every line was written, or counted as dropped.
    }
  }

  /** The thread outlasts a full heap, because nothing would start another. */
  private boolean takeWhenThereIsMemory() throws InterruptedException {
    while (true) {
      try {
        return take();
      } catch (OutOfMemoryError full) {
        synchronized (this) {
          if (closed) {
            throw full;
          }
          wait(RETRY_MILLIS);
        }
      }
    }
  }

  private void writeLoop() throws InterruptedException {
    while (!isTaken()) {
      synchronized (this) {
        if (closed || !mode.keepsRefused()) {
          dropped += batchLines;
          return;
        }
        wait(RETRY_MILLIS);
      }
    }
  }

  /** Writes the batch; false if the target rejected it. */
  private boolean isTaken() {
    boolean taken;
    try {
      writeFully(batch.duplicate(), target);
      taken = true;
    } catch (IOException | RuntimeException | Error e) {
      taken = false; // reported by the line about dropped lines, and by reserve
    }
    synchronized (this) {
      refused = !taken;
    }
    return taken;
  }

  static void writeFully(ByteBuffer lines, WritableByteChannel target) throws IOException {
    while (lines.hasRemaining()) {
      if (target.write(lines) == 0) { // a full pipe that another process made non-blocking
        throw new IOException("the log consumer is too slow");
      }
    }
  }

  /** Waits for more lines to write with the first one. */
  @SuppressWarnings("WaitNotInLoop") // an early wake-up only makes the batch smaller
  private synchronized void gather() throws InterruptedException {
    if (mode.gatherMillis() > 0 && waiting.position() < MAX_WAITING_BYTES / 2 && !closed) {
      wait(mode.gatherMillis());
    }
  }

  /** Makes all waiting lines the next batch; false when the queue is closed. */
  private synchronized boolean take() throws InterruptedException {
    writing = false;
    notifyAll();
    while (waitingLines == 0) {
      if (closed) {
        return false;
      }
      idle = true;
      wait();
    }
    idle = false;
    gather();
    // Reused as long as it is needed: growing a buffer for every batch would cost more than writing
    // it.
    boolean tooLarge = batch.capacity() > MAX_KEPT_BYTES && batch.limit() < batch.capacity() / 8;
    ByteBuffer free = tooLarge ? ByteBuffer.allocateDirect(INITIAL_BYTES) : batch.clear();
    batchLines = dropped + waitingLines;
    if (dropped > 0) {
      byte[] droppedNotice = droppedLine.apply(dropped).getBytes(StandardCharsets.UTF_8);
      int bytes = droppedNotice.length + waiting.position();
      waiting = ByteBuffer.allocateDirect(bytes).put(droppedNotice).put(waiting.flip());
      dropped = 0;
    }
    batch = waiting.flip();
    waiting = free;
    waitingLines = 0;
    writing = true;
    return true;
  }
}
