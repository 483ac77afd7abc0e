package dev.balsa.tools.localcluster;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.OutputLines;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the command as a separate process with a fake server, and collects its output. */
final class ClusterProcess implements AutoCloseable {
  private static final int MAX_SECONDS = 60;
  private static final int BETWEEN_MEMBERS = 10_000;
  private static final int MAX_PORT = 30_000;

  private final Path data;
  private final List<String> command = new ArrayList<>();
  private final OutputLines output = new OutputLines(Integer.MAX_VALUE);
  private final int port;
  private Process process;
  private Thread reader;

  ClusterProcess(Path directory, String... options) throws IOException {
    data = directory.resolve("data");
    port = freePort();
    command.addAll(
        ChildJvm.quick("-XX:+UseSerialGC")
            .command(
                LocalCluster.class,
                "--data=" + data,
                "--port=" + port,
                "--server=" + FakeServer.in(directory)));
    command.addAll(List.of(options));
    launch();
  }

  private void launch() throws IOException {
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    reader = output.follow(process, line -> {}, () -> {});
  }

  /** Stops it and starts it again with the same arguments. */
  ClusterProcess restarted() throws IOException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    launch();
    return this;
  }

  /** A port that is free together with the other ports of a cluster with three members. */
  private static int freePort() throws IOException {
    while (true) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        int candidate = 10_000 + socket.getLocalPort() % (MAX_PORT - 10_000);
        if (areFree(candidate)) {
          return candidate;
        }
      }
    }
  }

  private static boolean areFree(int port) {
    for (int member = 0; member < 3; member++) {
      for (int i = 0; i < 2; i++) {
        int each = port + member * BETWEEN_MEMBERS + i;
        try (ServerSocket socket = new ServerSocket(each, 1, InetAddress.getLoopbackAddress())) {
          socket.getLocalPort();
        } catch (IOException e) {
          return false;
        }
      }
    }
    return true;
  }

  Path data() {
    return data;
  }

  int peerPort(int member) {
    return port + (member - 1) * BETWEEN_MEMBERS + 1;
  }

  String endpoints() {
    return new Layout(3, port, data).endpoints();
  }

  List<String> lines() {
    return output.all();
  }

  void awaitLine(String part) throws InterruptedException {
    awaitLines(part, 1);
  }

  void awaitLines(String part, int count) throws InterruptedException {
    if (!output.await(part, count, MAX_SECONDS)) {
      throw new AssertionError("not " + count + " times: " + part + "\n" + lines());
    }
  }

  void type(String line) throws IOException {
    OutputStream keyboard = process.getOutputStream();
    keyboard.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    keyboard.flush();
  }

  /** Sends SIGTERM, or SIGKILL if {@code forcibly}. */
  void signal(boolean forcibly) {
    if (forcibly) {
      process.toHandle().destroyForcibly();
    } else {
      process.toHandle().destroy();
    }
  }

  /** Waits for its end and all its output. */
  int awaitExit() throws InterruptedException {
    if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("it did not end: " + lines());
    }
    reader.join(TimeUnit.SECONDS.toMillis(MAX_SECONDS));
    return process.exitValue();
  }

  @Override
  public void close() {
    process.toHandle().destroy();
    process.onExit().orTimeout(MAX_SECONDS, TimeUnit.SECONDS).join();
  }
}
