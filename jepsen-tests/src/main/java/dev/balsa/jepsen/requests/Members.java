package dev.balsa.jepsen.requests;

import dev.balsa.jepsen.live.tls.TlsFiles;
import dev.balsa.jepsen.requests.Setup.Feature;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.LiveCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The processes of a round, and which of them must be running. */
final class Members implements AutoCloseable {
  private final Setup setup;
  private final Path directory;
  private final Optional<TlsFiles> tls;
  private final LiveCluster cluster;
  private final Map<Integer, Connection> running = new ConcurrentSkipListMap<>();

  Members(Setup setup, Path directory) throws IOException, InterruptedException {
    this.setup = setup;
    this.directory = directory;
    tls = setup.has(Feature.TLS) ? Optional.of(TlsFiles.create(directory)) : Optional.empty();
    List<String> flags = new ArrayList<>(commonFlags());
    if (setup.has(Feature.BACKUPS)) {
      flags.add("--balsa-backup-dir=" + backups());
      flags.add("--balsa-backup-lag=1s");
    }
    if (setup.has(Feature.AUDIT)) {
      flags.add("--log-rotation-config-json={\"maxsize\":10,\"maxbackups\":1}");
      flags.add("--balsa-audit-methods=all");
    }
    if (setup.has(Feature.JOIN)) {
      flags.add("--balsa-voters=" + setup.members());
      cluster = LiveCluster.selfManaged(launcher(), directory, setup.members(), flags);
      cluster.assignAddresses(all());
    } else {
      tls.ifPresent(files -> flags.addAll(files.peerFlags()));
      cluster = LiveCluster.direct(launcher(), directory, setup.members(), flags);
    }
  }

  private List<String> commonFlags() {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--quota-backend-bytes=" + (64L << 30),
                "--auto-compaction-retention=0", // the model must know every compaction
                "--bcrypt-cost=4",
                "--auth-token-ttl=86400",
                "--balsa-console=on"));
    tls.ifPresent(files -> flags.addAll(files.flags()));
    return flags;
  }

  private Path launcher() throws IOException {
    String options = "$BALSA_JAVA_OPTS -Xmx" + setup.heapMiB() + "m";
    Path server = setup.checkout().resolve("server");
    String command =
        setup.has(Feature.EMBEDDED)
            ? "exec '%s' %s -XX:+ExitOnOutOfMemoryError -cp '%s/*:%s' %s"
                .formatted(
                    ChildJvm.JAVA,
                    options + " -D" + Host.CROWDED + "=" + setup.has(Feature.CROWDED),
                    server.resolve("target/launch/lib"),
                    Host.class.getProtectionDomain().getCodeSource().getLocation().getPath(),
                    Host.class.getName())
            : "BALSA_JAVA_OPTS=\"%s\" exec '%s'".formatted(options, server.resolve("bin/balsa"));
    String audit =
        setup.has(Feature.AUDIT) ? " --balsa-audit-log='" + scratch("audit") + "'-$$.log" : "";
    Path script =
        Files.writeString(scratch("member"), "#!/bin/sh\n" + command + audit + " \"$@\"\n");
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  Setup setup() {
    return setup;
  }

  Optional<TlsFiles> tls() {
    return tls;
  }

  Path scratch(String name) {
    return directory.resolve(name);
  }

  Path backups() {
    return scratch("backups");
  }

  Path data(int member) {
    return cluster.data(member);
  }

  List<Integer> all() {
    return IntStream.range(0, setup.members()).boxed().toList();
  }

  List<Integer> running() {
    return List.copyOf(running.keySet());
  }

  Connection connection(int member) {
    return running.get(member);
  }

  /** Starts all members that are down, and returns when they are ready. */
  void start() throws IOException, InterruptedException {
    List<Integer> down = all().stream().filter(member -> !running.containsKey(member)).toList();
    for (int member : down) {
      cluster.process(member).launch();
    }
    for (int member : down) {
      ServerProcess process = cluster.process(member);
      awaitReady(cluster.name(member), process);
      running.put(member, connect(process));
    }
  }

  private static void awaitReady(String name, ServerProcess process) throws InterruptedException {
    try {
      process.awaitReady();
    } catch (IOException e) {
      throw new Violation(name + " does not start: " + lastWords(process));
    }
  }

  Connection connect(ServerProcess process) throws IOException {
    return new Connection(process.clientPort(), tls, setup.has(Feature.USERS));
  }

  /** A second client of a member, so that a call that stalls holds up no other. */
  Connection another(Connection first) throws IOException {
    return new Connection(first.port(), tls, setup.has(Feature.USERS));
  }

  /** Starts a cluster of one member on a restored directory. */
  ServerProcess startAlone(Path data, int[] ports) throws IOException, InterruptedException {
    List<String> flags = commonFlags();
    flags.add("--name=default"); // as in its --initial-cluster; an embedded member has another one
    ServerProcess process = new ServerProcess(launcher(), data, ports, Map.of(), flags);
    process.launch();
    awaitReady("a restored member", process);
    return process;
  }

  /** {@code kill -9}. */
  void kill(int member) {
    stop(member, ServerProcess::kill);
  }

  /** {@code SIGTERM}. */
  void terminate(int member) {
    stop(member, ServerProcess::terminate);
  }

  private void stop(int member, Consumer<ServerProcess> how) {
    requireAlive();
    Connection connection = running.remove(member);
    how.accept(cluster.process(member));
    connection.close();
  }

  /** Throws if a member has exited by itself. Any thread. */
  void requireAlive() {
    for (int member : running.keySet()) {
      ServerProcess process = cluster.process(member);
      if (!process.isAlive() && running.containsKey(member)) {
        throw new Violation(cluster.name(member) + " has exited by itself: " + lastWords(process));
      }
    }
  }

  /** Without stack traces. The log of a temporary member is kept nowhere else. */
  private static String lastWords(ServerProcess process) {
    List<String> lines = process.log().lines().filter(line -> !line.startsWith("\t")).toList();
    return "exit code %d, %s"
        .formatted(
            process.exitCode(),
            String.join("\n  ", lines.subList(Math.max(0, lines.size() - 4), lines.size())));
  }

  /** Kills all members, whatever their state. */
  void killAll() {
    running.values().forEach(Connection::close);
    running.clear();
    all().forEach(member -> cluster.process(member).kill());
  }

  @Override
  public void close() throws IOException {
    killAll();
    cluster.close();
  }
}
