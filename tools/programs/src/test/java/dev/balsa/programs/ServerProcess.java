package dev.balsa.programs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A server in its own process, with loopback ports and a data directory that outlive the process:
 * it can be killed, paused and restarted. Only one thread at a time may start and stop it; other
 * threads may query it.
 */
public final class ServerProcess implements AutoCloseable {
  /** Log messages of a server that is ready for clients: Balsa and etcd since 3.5, and etcd 3.4. */
  private static final List<String> READY =
      List.of("ready to serve client requests", "serving client traffic");

  /** etcd logs this with each cluster version; 3.0 stands for "not all members have answered". */
  private static final Pattern CLUSTER_VERSION =
      Pattern.compile("enabled capabilities for version.*\"cluster-version\":\"3\\.[1-9]");

  private static final int MAX_START_SECONDS = 120;
  private static final int LAST_LINES_KEPT = 40;

  private final List<String> command;
  private final int clientPort;
  private final Path logFile;
  private final Map<String, String> environment;
  private final OutputLines output = new OutputLines(LAST_LINES_KEPT);
  private final Thread killer = new Thread(this::kill, "server-killer");
  private volatile Process process;
  private volatile CountDownLatch readyOrGone = new CountDownLatch(1);
  private volatile CountDownLatch hasClusterVersion = new CountDownLatch(1);
  private volatile boolean ready;
  private volatile Runnable afterKill = () -> {};

  /**
   * Describes a single-member server without starting it.
   *
   * @param program the launcher, which becomes the server without changing its process id
   * @param data where the server keeps its data
   * @param flags further flags
   */
  public ServerProcess(Path program, Path data, String... flags) throws IOException {
    this(program, data, Map.of(), flags);
  }

  /**
   * Describes a single-member server without starting it. With {@code --cert-file} among its flags
   * it serves clients over TLS.
   *
   * @param environment further variables
   */
  public ServerProcess(Path program, Path data, Map<String, String> environment, String... flags)
      throws IOException {
    this(program, data, Ports.free(2), environment, List.of(flags));
  }

  /**
   * Describes a server with one member, or one that joins a cluster if its flags say so, without
   * starting it.
   *
   * @param ports for clients and for members
   */
  public ServerProcess(
      Path program, Path data, int[] ports, Map<String, String> environment, List<String> flags) {
    this(
        program,
        data,
        ports[0],
        ports[1],
        concat(
            List.of(
                "--initial-advertise-peer-urls=" + peerUrl(ports[1], flags),
                "--initial-cluster=default=" + peerUrl(ports[1], flags)),
            flags),
        null,
        environment);
  }

  /**
   * Describes a server without starting it.
   *
   * @param clientPort where it listens for clients
   * @param peerPort where it listens for other members
   * @param flags further flags
   * @param logFile where everything it says goes; null: only the last lines are kept, in memory
   * @param environment further variables
   */
  public ServerProcess(
      Path program,
      Path data,
      int clientPort,
      int peerPort,
      List<String> flags,
      Path logFile,
      Map<String, String> environment) {
    this.clientPort = clientPort;
    this.logFile = logFile;
    this.environment = Map.copyOf(environment);
    Path file = program.equals(Path.of("etcd")) ? Program.ETCD.path() : program;
    command = new ArrayList<>(List.of(file.toString(), "--data-dir=" + data));
    String clientUrl = url(clientPort, "--cert-file=", flags);
    command.addAll(
        List.of(
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl(peerPort, flags)));
    if (program.endsWith("etcd")) {
      command.addAll(List.of("--logger=zap", "--log-outputs=stderr"));
    }
    command.addAll(flags);
    Runtime.getRuntime().addShutdownHook(killer);
  }

  private static String peerUrl(int port, List<String> flags) {
    return url(port, "--peer-cert-file=", flags);
  }

  /** The URL of a port, with https if the flags contain this certificate option. */
  private static String url(int port, String certificate, List<String> flags) {
    boolean secured = flags.stream().anyMatch(flag -> flag.startsWith(certificate));
    return secured ? Ports.url(port).replace("http:", "https:") : Ports.url(port);
  }

  /** Starts a real single-member etcd. */
  public static ServerProcess etcd(Path data, String... flags)
      throws IOException, InterruptedException {
    ServerProcess etcd = new ServerProcess(Path.of("etcd"), data, flags);
    etcd.start();
    return etcd;
  }

  private static List<String> concat(List<String> first, List<String> second) {
    List<String> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }

  /** The port on 127.0.0.1 that serves clients. */
  public int clientPort() {
    return clientPort;
  }

  /**
   * The process id of the running server or, if it is stopped, of the last run; 0 before the first.
   */
  public long pid() {
    Process last = process;
    return last == null ? 0 : last.pid();
  }

  /** Whether the server runs this program. */
  public boolean isOf(Path program) {
    return command.get(0).equals(program.toString());
  }

  /** Whether the server is a real etcd. */
  public boolean isEtcd() {
    return Path.of(command.get(0)).endsWith("etcd");
  }

  /** Uses another program with the same flags and data from the next start on. */
  public void becomes(Path program) {
    command.set(0, program.toString());
  }

  /** Whether the process exists, even if it is paused. */
  public boolean isAlive() {
    Process last = process;
    return last != null && last.isAlive();
  }

  /**
   * Starts the server, with its existing data if it ran before, and returns when it is ready for
   * clients.
   *
   * @throws IOException with the last lines of its log if it does not become ready
   */
  public void start() throws IOException, InterruptedException {
    launch();
    awaitReady();
  }

  /**
   * Starts the server and returns immediately: a member of a cluster becomes ready only when others
   * have started.
   *
   * @param more additional flags for this run only
   */
  public void launch(String... more) throws IOException {
    launchThrough(List.of(), more);
  }

  /** Like {@link #launch}, through a command that becomes the server, as {@code env} does. */
  public void launchThrough(List<String> wrapper, String... more) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(concat(wrapper, concat(command, List.of(more))))
            .redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process started = builder.start();
    CountDownLatch latch = new CountDownLatch(1);
    output.clear();
    ready = false;
    readyOrGone = latch;
    CountDownLatch versioned = new CountDownLatch(1);
    hasClusterVersion = versioned;
    process = started;
    output.follow(
        started,
        line -> {
          copyToLog(line);
          if (READY.stream().anyMatch(line::contains)) {
            ready = true;
            latch.countDown();
          } else if (versioned.getCount() > 0 && CLUSTER_VERSION.matcher(line).find()) {
            versioned.countDown();
          }
        },
        latch::countDown);
  }

  /**
   * Waits until the started server is ready for clients.
   *
   * @throws IOException with the last lines of its log if it does not become ready
   */
  public void awaitReady() throws IOException, InterruptedException {
    boolean signalled = readyOrGone.await(MAX_START_SECONDS, TimeUnit.SECONDS);
    if (!signalled || !ready) {
      kill();
      throw new IOException("the server did not start: " + command + "\n" + log());
    }
  }

  /**
   * Waits until an etcd has learned the version of its cluster, without which Balsa does not take
   * over its data. That can take some seconds after all members are ready. Returns at once for
   * Balsa.
   */
  public void awaitClusterVersion() throws IOException, InterruptedException {
    if (isEtcd() && !hasClusterVersion.await(MAX_START_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("etcd has no cluster version: " + command + "\n" + log());
    }
  }

  private void copyToLog(String line) {
    if (logFile != null) {
      try {
        Files.writeString(
            logFile, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /**
   * Waits until the current run has logged these words.
   *
   * @return false if they do not appear in its last 40 lines within this many seconds
   */
  public boolean awaitSaid(String words, int seconds) throws InterruptedException {
    return output.await(words, 1, seconds);
  }

  /** The last lines of the server's log. */
  public String log() {
    return String.join("\n", output.all());
  }

  /** {@code kill -9}: the server cannot react. Returns when the process has ended. */
  public void kill() {
    Process running = process;
    if (running != null) {
      running.destroyForcibly();
      awaitEnd(running);
      afterKill.run();
    }
  }

  /** Sets an action that runs after every {@link #kill}. */
  public void afterKill(Runnable action) {
    afterKill = action;
  }

  /** Whether the current or last run has become ready for clients. */
  public boolean wasReady() {
    return ready;
  }

  /** Sends {@code SIGTERM} and returns when the process has ended. */
  public void terminate() {
    Process running = process;
    if (running != null) {
      running.toHandle().destroy(); // Process.destroy would also close its log
      awaitEnd(running);
    }
  }

  /**
   * Waits until the process has ended by itself; false if it has not ended within this many
   * seconds.
   */
  public boolean awaitExit(int seconds) throws InterruptedException {
    return process.waitFor(seconds, TimeUnit.SECONDS);
  }

  /** Sends {@code SIGTERM} and returns immediately. */
  public void requestShutdown() {
    process.toHandle().destroy();
  }

  /**
   * The exit code of the last run, which must have ended: 128 plus the signal if a signal ended the
   * process.
   */
  public int exitCode() {
    return process.exitValue();
  }

  /** {@code SIGSTOP}: the process stops running, its sockets stay open. */
  public void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  /** {@code SIGCONT}: the process continues. */
  public void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String name) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
    if (kill.waitFor() != 0) {
      throw new IOException("kill -" + name + " " + pid() + " failed");
    }
  }

  private static void awaitEnd(Process running) {
    boolean interrupted = false;
    while (running.isAlive()) {
      try {
        running.waitFor();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    kill();
    Runtime.getRuntime().removeShutdownHook(killer);
  }
}
