package dev.balsa.tools.localcluster;

import dev.balsa.server.platform.env.UserEnvironment;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs one member's process and restarts it. Thread-safe. */
final class MemberRun {
  /** The server's log message when it is ready. */
  private static final String READY = "ready to serve client requests";

  private static final int LAST_LINES_KEPT = 8;
  private static final int STOP_TIMEOUT_SECONDS = 5;
  private static final int KILLED = 128 + 9;

  interface Listener {
    void ready(int member);

    /**
     * The process ended unexpectedly.
     *
     * @param exitReason a description of the end
     * @param lastLines the end of its log
     */
    void died(int member, String exitReason, List<String> lastLines);
  }

  private final int member;
  private final Supplier<List<String>> command;
  private final MemberTerminal terminal;
  private final OrphanKiller orphanKiller;
  private final Listener listener;
  private Process process;

  /** The process that was killed to wipe its disk, which is no unexpected end. */
  private Process wiped;

  private Thread reader;
  private boolean stopRequested;

  MemberRun(
      int member,
      Supplier<List<String>> command,
      MemberTerminal terminal,
      OrphanKiller orphanKiller,
      Listener listener) {
    this.member = member;
    this.command = command;
    this.terminal = terminal;
    this.orphanKiller = orphanKiller;
    this.listener = listener;
  }

  /** Starts the process, unless it is running or was told to stop. */
  synchronized boolean start() throws IOException {
    if (stopRequested || isAlive()) {
      return false;
    }
    Process started =
        UserEnvironment.restore(new ProcessBuilder(command.get()))
            .redirectErrorStream(true)
            .start();
    process = started;
    started.getOutputStream().close();
    orphanKiller.began(started.pid());
    reader = new Thread(() -> follow(started), "m" + member);
    reader.setDaemon(true);
    reader.start();
    return true;
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Kills the process with {@code kill -9} to simulate a crash; false if it is not running. */
  synchronized boolean kill() {
    if (!isAlive()) {
      return false;
    }
    process.toHandle().destroyForcibly(); // Process.destroyForcibly would also close its output
    return true;
  }

  /** Kills the process, deletes its data, and starts it again. */
  synchronized void wipe(Path directory) throws IOException {
    wiped = process;
    if (kill()) {
      process.onExit().join();
    }
    MemberDirectories.deleteMember(directory);
    start();
  }

  /** Asks the process to stop permanently; does not wait. */
  synchronized void end() {
    stopRequested = true;
    if (process != null) {
      process.toHandle().destroy(); // Process.destroy would also close its output
    }
  }

  /** Waits until the process has ended and its last lines are shown; kills it after a timeout. */
  void awaitEnd() throws InterruptedException {
    Process last;
    Thread lastReader;
    synchronized (this) {
      last = process;
      lastReader = reader;
    }
    if (last == null) {
      return;
    }
    if (!last.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      last.toHandle().destroyForcibly();
      last.waitFor();
    }
    lastReader.join(TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_SECONDS));
  }

  private void follow(Process started) {
    Deque<String> lastLines = new ArrayDeque<>();
    try (BufferedReader log = started.inputReader(StandardCharsets.UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        ShownLine shown = ShownLine.of(line);
        terminal.member(member, shown);
        if (lastLines.size() == LAST_LINES_KEPT) {
          lastLines.removeFirst();
        }
        lastLines.addLast(shown.text());
        if (shown.text().contains(READY)) {
          listener.ready(member);
        }
      }
      int exit = started.waitFor();
      orphanKiller.ended(started.pid());
      if (!isExpectedToEnd(started)) {
        listener.died(member, exitReason(exit), List.copyOf(lastLines));
      }
    } catch (IOException | InterruptedException e) {
      terminal.warn("m" + member + ": cannot read its log: " + e.getMessage());
    }
  }

  private synchronized boolean isExpectedToEnd(Process ended) {
    return stopRequested || ended.equals(wiped);
  }

  private static String exitReason(int exit) {
    return exit == KILLED ? "was killed" : "exited with code " + exit;
  }
}
