package dev.balsa.server.training;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerMain;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.platform.env.SystemEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Training run for the class archive: {@code balsa archive-classes} runs it so that the JVM can
 * record which classes a server loads in its first minute, and in which form. Later starts map that
 * archive instead of reading the jars.
 *
 * <p>The process is a normal server, started by {@link ServerMain}. Beside it, three members form a
 * cluster over TLS, and two more a self-managing one with a secret. Classes that this run does not
 * use are slow to load when a server first needs them.
 */
final class ArchiveTraining {

  private static final int MEMBERS = 3;

  private static final int PUTS_PER_MEMBER = 10;

  private ArchiveTraining() {}

  /**
   * Starts servers in the given directory, sends them typical client requests, and ends the
   * process.
   */
  public static void main(String[] args) throws IOException {
    Path dir = Path.of(args[0]);
    int port = freePorts(1).get(0);
    CompletableFuture<Void> unused =
        CompletableFuture.runAsync(
                () -> runWorkload(dir, port), new SystemEnvironment("workload")::execute)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    System.err.println("the training run failed: " + failure);
                  }
                  System.exit(failure == null ? 0 : 1);
                });
    ServerMain.main(
        new String[] {
          "--data-dir=" + dir.resolve("alone"),
          "--listen-client-urls=http://127.0.0.1:" + port,
          "--advertise-client-urls=http://127.0.0.1:" + port,
          "--listen-peer-urls=http://127.0.0.1:0",
          "--warning-unary-request-duration=1ms" // the first request of some kinds is slow, and
          // logged as such
        });
  }

  private static void runWorkload(Path dir, int port) {
    try {
      try (ClassArchiveWorkload alone = new ClassArchiveWorkload("127.0.0.1:" + port, false)) {
        alone.sendAllRequests(port);
      }
      List<BalsaServer> members = startCluster(dir);
      for (BalsaServer member : members) {
        try (ClassArchiveWorkload workload =
            new ClassArchiveWorkload("127.0.0.1:" + member.clientPort(), true)) {
          workload.sendKeyRequests(PUTS_PER_MEMBER);
        }
      }
      members.forEach(BalsaServer::closeWithCluster);
      foundAndJoin(dir).forEach(BalsaServer::closeWithCluster);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<BalsaServer> startCluster(Path dir) throws IOException {
    StringBuilder cluster = new StringBuilder();
    List<String> peers = new ArrayList<>();
    List<Integer> ports = freePorts(MEMBERS);
    for (int i = 0; i < MEMBERS; i++) {
      peers.add("https://127.0.0.1:" + ports.get(i));
      cluster.append(i == 0 ? "" : ",").append('m').append(i).append('=').append(peers.get(i));
    }
    List<CompletableFuture<BalsaServer>> starts = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      BalsaConfig config =
          CommandLine.parse(
                  List.of(
                      "--name=m" + i,
                      "--data-dir=" + dir.resolve("m" + i),
                      "--listen-client-urls=https://127.0.0.1:0",
                      "--advertise-client-urls=https://127.0.0.1:2379",
                      "--listen-peer-urls=" + peers.get(i),
                      "--initial-advertise-peer-urls=" + peers.get(i),
                      "--initial-cluster=" + cluster,
                      "--auto-tls",
                      "--peer-auto-tls"),
                  Map.of())
              .config();
      starts.add(
          CompletableFuture.supplyAsync(
              () -> start(config), new SystemEnvironment("starter" + i)::execute));
    }
    return starts.stream().map(CompletableFuture::join).toList();
  }

  /** Two members agree on a founder, and the other one joins it. */
  private static List<BalsaServer> foundAndJoin(Path dir) throws IOException {
    String secret =
        HexFormat.of().formatHex(("the training run in " + dir).getBytes(StandardCharsets.UTF_8));
    List<String> peers = freePorts(2).stream().map(port -> "127.0.0.1:" + port).toList();
    List<CompletableFuture<BalsaServer>> starts = new ArrayList<>();
    for (int i = 0; i < peers.size(); i++) {
      BalsaConfig config =
          CommandLine.parse(
                  List.of(
                      "--balsa-join=" + String.join(",", peers),
                      "--balsa-join-secret=" + secret,
                      "--balsa-voters=1",
                      "--data-dir=" + dir.resolve("j" + i),
                      "--listen-client-urls=http://127.0.0.1:0",
                      "--listen-peer-urls=http://" + peers.get(i)),
                  Map.of())
              .config();
      starts.add(
          CompletableFuture.supplyAsync(
              () -> start(config), new SystemEnvironment("joiner" + i)::execute));
    }
    return starts.stream().map(CompletableFuture::join).toList();
  }

  private static BalsaServer start(BalsaConfig config) {
    try {
      return BalsaServer.start(config);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Each stays bound until all are chosen, or the system might choose one twice. */
  private static List<Integer> freePorts(int count) throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = count == 1 ? new ArrayList<>() : freePorts(count - 1);
      ports.add(socket.getLocalPort());
      return ports;
    }
  }
}
