package dev.balsa.jepsen.live.cluster;

import dev.balsa.programs.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Delays every sync of one running server's log, until it is closed. It uses the fault injection of
 * Debian's {@code strace}, on the log's thread alone, so the rest of the process runs as usual.
 */
public final class SlowSyncs implements AutoCloseable {
  private static final String THREAD = "balsa-wal";
  private static final Path PTRACE_SCOPE = Path.of("/proc/sys/kernel/yama/ptrace_scope");

  private final Process tracer;

  /**
   * Returns when the delay is in force.
   *
   * @param pid a server with peers
   */
  public SlowSyncs(long pid, Duration delay) throws IOException {
    tracer =
        new ProcessBuilder(
                "strace",
                "--attach=" + logThread(pid),
                "--output=/dev/null",
                "--trace=fsync,fdatasync",
                "--inject=fsync,fdatasync:delay_enter=" + delay.toMillis() + "ms")
            .redirectErrorStream(true)
            .start();
    BufferedReader output = tracer.inputReader(StandardCharsets.UTF_8);
    String line = output.readLine();
    if (line == null || !line.endsWith("attached")) {
      close();
      throw new IOException("strace cannot delay the syncs: " + line);
    }
  }

  /** Whether strace is there, and this user may trace a process that is not its descendant. */
  public static boolean isAvailable() {
    try {
      return Program.STRACE.find().isPresent()
          && (System.getProperty("user.name").equals("root")
              || !Files.exists(PTRACE_SCOPE)
              || Files.readString(PTRACE_SCOPE).strip().equals("0"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String logThread(long pid) throws IOException {
    List<Path> threads;
    try (Stream<Path> all = Files.list(Path.of("/proc/" + pid + "/task"))) {
      threads = all.toList();
    }
    for (Path thread : threads) {
      if (nameOf(thread).equals(THREAD)) {
        return thread.getFileName().toString();
      }
    }
    throw new IOException("process " + pid + " has no thread " + THREAD);
  }

  private static String nameOf(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).strip();
    } catch (NoSuchFileException ended) {
      return "";
    }
  }

  /** Ends the delay, also that of a sync in progress. */
  @Override
  public void close() {
    tracer.destroyForcibly().onExit().join();
  }
}
