package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class LineQueueTest {

  private static final String LOST = "dropped ";

  @Test
  void linesArriveInOrderAndCompleteOnClose() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LineQueue queue =
        new LineQueue(Channels.newChannel(out), dropped -> "dropped " + dropped + "\n");
    StringBuilder expected = new StringBuilder();
    for (int i = 0; i < 1_000; i++) {
      queue.add("line " + i + "\n");
      expected.append("line ").append(i).append('\n');
    }
    queue.close();
    assertEquals(expected.toString(), out.toString(StandardCharsets.UTF_8));
  }

  @Test
  void loggingNeverBlocksOnAStuckReaderAndReportsDroppedLines() {
    StuckStream out = new StuckStream();
    LineQueue queue = new LineQueue(Channels.newChannel(out), dropped -> LOST + dropped + "\n");
    String line = "x".repeat(1 << 20) + "\n";
    int lines = 100;
    for (int i = 0; i < lines; i++) {
      queue.add(line);
    }
    out.go.countDown();
    queue.close();
    String written = out.written.toString(StandardCharsets.UTF_8);
    long arrived = written.lines().filter(each -> each.startsWith("x")).count();
    assertTrue(arrived < lines, "a queue without a bound");
    // Reported in one line or in two, because the writer may wake after some lines were dropped.
    long reported =
        written
            .lines()
            .filter(each -> each.startsWith(LOST))
            .mapToLong(LineQueueTest::number)
            .sum();
    assertEquals(lines - arrived, reported);
  }

  @Test
  void resumesAfterWriteFailuresAndReportsDroppedLines() {
    FullDisk out = new FullDisk();
    LineQueue queue = new LineQueue(Channels.newChannel(out), dropped -> LOST + dropped + "\n");
    for (int i = 0; i < 3; i++) {
      queue.add("lost\n");
      queue.flush();
    }
    out.full = false;
    queue.add("there is room\n");
    queue.close();
    assertEquals("dropped 3\nthere is room\n", out.written.toString(StandardCharsets.UTF_8));
  }

  @Test
  void aLineWithReservedSpaceIsKeptEvenIfOthersHaveReservedAllSpaceSince() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LineQueue queue = new LineQueue(Channels.newChannel(out), dropped -> LOST + dropped + "\n");
    byte[] line = "kept\n".getBytes(StandardCharsets.UTF_8);
    assertTrue(queue.reserve(line.length));
    queue.release(line.length);
    assertTrue(queue.reserve(LineQueue.MAX_WAITING_BYTES));
    queue.add(line, line.length, 1, true);
    queue.close();
    assertEquals("kept\n", out.toString(StandardCharsets.UTF_8));
  }

  @Test
  void aQueueThatKeepsRefusedLinesWritesThemAfterAFullHeap() throws InterruptedException {
    FullHeap out = new FullHeap();
    try (LineQueue queue =
        new LineQueue(
            "test",
            Channels.newChannel(out),
            dropped -> LOST + dropped + "\n",
            new LineQueue.WriteMode(0, true))) {
      queue.add("kept\n");
      assertEquals("kept\n", out.next());
    }
  }

  @Test
  void aFullHeapOnlyDelaysTheReportOfDroppedLines() throws InterruptedException {
    FullHeap out = new FullHeap();
    AtomicBoolean full = new AtomicBoolean(true);
    LongFunction<String> report =
        dropped -> {
          if (full.getAndSet(false)) {
            throw new OutOfMemoryError("Java heap space");
          }
          return LOST + dropped + "\n";
        };
    try (LineQueue queue = new LineQueue(Channels.newChannel(out), report)) {
      queue.add("lost\n");
      out.failed.await();
      queue.add("there is room\n");
      assertEquals("dropped 1\nthere is room\n", out.next());
    }
  }

  /** Its first write runs out of memory. */
  private static final class FullHeap extends OutputStream {
    private final CountDownLatch failed = new CountDownLatch(1);
    private final BlockingQueue<String> written = new LinkedBlockingQueue<>();

    String next() throws InterruptedException {
      return written.poll(20, TimeUnit.SECONDS);
    }

    @Override
    public void write(int b) {
      throw new AssertionError("one byte at a time");
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      if (failed.getCount() > 0) {
        failed.countDown();
        throw new OutOfMemoryError("Java heap space");
      }
      written.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
    }
  }

  private static final class FullDisk extends OutputStream {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private volatile boolean full = true;

    @Override
    public void write(int b) {
      throw new AssertionError("one byte at a time");
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (full) {
        throw new IOException("No space left on device");
      }
      written.write(bytes, offset, length);
    }
  }

  private static long number(String line) {
    return Long.parseLong(line.substring(LOST.length()));
  }

  /** Blocks all writes until it is released. */
  private static final class StuckStream extends OutputStream {
    private final CountDownLatch go = new CountDownLatch(1);
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Override
    public void write(int b) {
      throw new AssertionError("one byte at a time");
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      try {
        go.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      written.write(bytes, offset, length);
    }
  }
}
