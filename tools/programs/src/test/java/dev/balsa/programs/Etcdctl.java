package dev.balsa.programs;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs etcdctl, etcd's command-line client, against one endpoint. */
public final class Etcdctl {
  private static final int MAX_SECONDS = 60;

  /** Limits of etcdctl that a busy machine does not reach; its own are 2 s and 5 s. */
  private static final Map<String, String> TIMEOUT =
      Map.of("--dial-timeout", "30s", "--command-timeout", "30s");

  private final List<String> common;

  /** Uses this endpoint. */
  public Etcdctl(String endpoint) {
    this(endpoint, List.of());
  }

  /**
   * Uses this endpoint and adds flags to every command.
   *
   * @param flags such as those for certificates
   */
  public Etcdctl(String endpoint, List<String> flags) {
    common = new ArrayList<>(List.of(Program.ETCDCTL.path().toString(), "--endpoints=" + endpoint));
    common.addAll(flags);
  }

  /** The exit code and the output of a command. */
  public record Output(int exit, String out, String err) {}

  /** Runs a command and waits for its end. */
  public Output run(String... arguments) {
    return runWithInput("", arguments);
  }

  /** Runs a command with text on its standard input and waits for its end. */
  public Output runWithInput(String input, String... arguments) {
    Process process = launch(arguments);
    CompletableFuture<String> out =
        CompletableFuture.supplyAsync(() -> text(process.getInputStream()), Etcdctl::spawn);
    CompletableFuture<String> err =
        CompletableFuture.supplyAsync(() -> text(process.getErrorStream()), Etcdctl::spawn);
    try {
      try (Writer stdin = process.outputWriter(StandardCharsets.UTF_8)) {
        stdin.write(input);
      }
      if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            "etcdctl still runs after " + MAX_SECONDS + " s: " + List.of(arguments));
      }
      return new Output(process.exitValue(), out.join(), err.join());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted while etcdctl was running", e);
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Runs a command, which must succeed.
   *
   * @return its output without the final line break
   */
  public static String output(int port, String... arguments) {
    Output output = new Etcdctl("127.0.0.1:" + port).run(arguments);
    if (output.exit() != 0) {
      throw new AssertionError(List.of(arguments) + ": " + output);
    }
    return output.out().strip();
  }

  /** Starts a command that runs until it is stopped: watch, lock, elect. */
  public Session start(String... arguments) {
    return new Session(launch(arguments));
  }

  private Process launch(String... arguments) {
    List<String> command = new ArrayList<>(common);
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
    builder.environment().put("ETCDCTL_API", "3");
    TIMEOUT.forEach(
        (flag, limit) -> {
          // Some versions accept no variable beside its flag.
          if (command.stream().noneMatch(each -> each.startsWith(flag))) {
            command.add(1, flag + "=" + limit);
          }
        });
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String text(InputStream stream) {
    try {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void spawn(Runnable task) {
    Thread thread = new Thread(task, "etcdctl-output");
    thread.setDaemon(true);
    thread.start();
  }

  /** A running command. */
  public static final class Session implements AutoCloseable {
    private final Process process;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    private Session(Process process) {
      this.process = process;
      spawn(
          () -> {
            try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
              out.lines().forEach(lines::add);
            } catch (IOException | UncheckedIOException e) {
              lines.add("output ended: " + e);
            }
          });
    }

    /** Waits for the next lines of standard output. */
    public List<String> lines(int count) {
      List<String> result = new ArrayList<>();
      try {
        while (result.size() < count) {
          String line = lines.poll(MAX_SECONDS, TimeUnit.SECONDS);
          if (line == null) {
            throw new AssertionError(
                "waited in vain for line " + (result.size() + 1) + " after " + result);
          }
          result.add(line);
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while waiting for etcdctl", e);
      }
      return result;
    }

    /** Writes one line to standard input. */
    public void type(String line) {
      try {
        Writer stdin = process.outputWriter(StandardCharsets.UTF_8);
        stdin.write(line + "\n");
        stdin.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Sends Ctrl-C, after which lock and elect release what they hold; returns the exit code. */
    public int interrupt() {
      try {
        new ProcessBuilder("sh", "-c", "kill -INT " + process.pid()).start().waitFor();
        if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
          throw new AssertionError("etcdctl does not stop");
        }
        return process.exitValue();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while stopping etcdctl", e);
      }
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }
}
