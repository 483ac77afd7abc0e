package dev.balsa.programs;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The last lines that a process has printed, also over several runs of it. Thread-safe. */
public final class OutputLines {
  private final int linesKept;
  private final Deque<String> lines = new ArrayDeque<>();

  /** Keeps this many lines. */
  public OutputLines(int linesKept) {
    this.linesKept = linesKept;
  }

  /**
   * Reads the standard output of a process to its end, on a thread of its own.
   *
   * @param each receives every line, after it was added here
   * @param atEnd called after the last line
   * @return the thread, which ends after the last line
   */
  public Thread follow(Process process, Consumer<String> each, Runnable atEnd) {
    Thread reader = new Thread(() -> read(process, each, atEnd), "process-output");
    reader.setDaemon(true);
    reader.start();
    return reader;
  }

  private void read(Process process, Consumer<String> each, Runnable atEnd) {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        add(line);
        each.accept(line);
      }
    } catch (IOException e) {
      add("output ended: " + e);
    } finally {
      atEnd.run();
    }
  }

  private synchronized void add(String line) {
    if (lines.size() == linesKept) {
      lines.removeFirst();
    }
    lines.addLast(line);
    notifyAll();
  }

  /** Forgets all lines. */
  public synchronized void clear() {
    lines.clear();
  }

  /** The lines. */
  public synchronized List<String> all() {
    return List.copyOf(lines);
  }

  /**
   * Waits for lines with these words.
   *
   * @param count how many lines
   * @return false if there are fewer within this many seconds
   */
  public synchronized boolean await(String words, int count, int seconds)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (lines.stream().filter(line -> line.contains(words)).count() < count) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }
}
