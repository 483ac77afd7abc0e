package dev.balsa.tools.localcluster;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Stops the members if this process is killed with {@code kill -9}. A shell receives the process ID
 * of each member through a pipe and terminates the remaining ones when the pipe breaks.
 * Thread-safe.
 */
final class OrphanKiller implements AutoCloseable {
  private static final String SCRIPT =
      """
      trap '' INT TERM HUP
      pids=' '
      while read -r sign pid; do
        case $sign in
          +) pids="$pids$pid " ;;
          -) before=${pids%% $pid *}; pids="$before ${pids#* $pid }" ;;
        esac
      done
      for pid in $pids; do kill -TERM "$pid" 2>/dev/null; done
      """;

  private final Process shell;
  private final OutputStream pipe;

  OrphanKiller() throws IOException {
    shell =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    pipe = shell.getOutputStream();
  }

  /** Registers a member's process. */
  void began(long pid) {
    send("+ " + pid);
  }

  /** Removes an ended process, because its ID may be reused. */
  void ended(long pid) {
    send("- " + pid);
  }

  private synchronized void send(String line) {
    try {
      pipe.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
      pipe.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the watchdog process that stops orphaned members has exited", e);
    }
  }

  @Override
  public void close() throws IOException {
    pipe.close();
  }
}
