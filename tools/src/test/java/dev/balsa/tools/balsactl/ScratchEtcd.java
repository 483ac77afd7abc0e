package dev.balsa.tools.balsactl;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An etcd with some keys, leases and users, and a directory. All instances begin equal. */
final class ScratchEtcd implements AutoCloseable {

  private static final List<String> CONTENT =
      List.of(
          "put a 1",
          "put dir/1 one --lease=64",
          "put dir/2 two",
          "put a 2",
          "put b <é>",
          "del dir/2",
          "put z 1",
          "user add root:r",
          "user add alice:a",
          "role add readers",
          "role grant-permission readers read dir/ --prefix",
          "user grant-role alice readers");

  /** The test's own requests must not fail on a busy machine. */
  private static final String TIMEOUTS = " --command-timeout=1m --dial-timeout=1m";

  private final Path directory;
  private final String down;
  private final ServerProcess etcd;
  private final Ctl ctl;
  private final boolean needsLogin;
  private final String id;

  /**
   * @param data the data directory to begin with; null for an empty one
   * @param down a reserved port on which nothing listens
   * @param peer another, which all instances advertise so that their IDs are equal
   */
  ScratchEtcd(Path directory, Path data, int down, int peer, boolean needsLogin)
      throws IOException, InterruptedException {
    this.directory = directory;
    this.down = "127.0.0.1:" + down;
    this.needsLogin = needsLogin;
    Files.createDirectories(directory.resolve("empty"));
    try (Stream<Path> files = data == null ? Stream.empty() : Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve("data").resolve(data.relativize(file)));
      }
    }
    etcd =
        ServerProcess.etcd(
            directory.resolve("data"),
            "--bcrypt-cost=4",
            "--unsafe-no-fsync",
            "--heartbeat-interval=20",
            "--election-timeout=200",
            "--initial-advertise-peer-urls=" + Ports.url(peer),
            "--initial-cluster=default=" + Ports.url(peer));
    ctl = new Ctl("127.0.0.1:" + etcd.clientPort());
    id = require("member list").split(",", 2)[0];
    if (needsLogin) {
      require("auth enable");
    }
  }

  /** Stores the content and stops; returns the data directory, for other instances to copy. */
  Path fill() throws InterruptedException {
    try (BalsaClient client = BalsaClient.connect(ctl.endpoint())) {
      for (long lease : List.of(0x64L, 0xc8L)) {
        LeaseGrantRequest grant =
            LeaseGrantRequest.newBuilder().setID(lease).setTTL(lease * 100).build();
        var unused = client.raw().write(LeaseGrpc.getLeaseGrantMethod(), grant).await();
      }
    }
    CONTENT.forEach(this::require);
    if (!etcd.awaitSaid("updated storage version", 60)) {
      throw new AssertionError("etcd has no storage version: " + etcd.log());
    }
    etcd.terminate();
    return directory.resolve("data");
  }

  String require(String line) {
    Output output = ctl.balsactl("", (line + TIMEOUTS).split(" ", -1));
    if (output.exit() != 0) {
      throw new AssertionError(line + ": " + output);
    }
    return output.out();
  }

  Path directory() {
    return directory;
  }

  Ctl.Running startBalsactl(GeneratedLine line) {
    GeneratedLine filled = line.with(this::filled);
    return ctl.startExactly(filled.variables(), filled.input(), filled.words());
  }

  String filled(String word) {
    return word.replace("$HERE", ctl.endpoint())
        .replace("$PORT", ":" + etcd.clientPort())
        .replace("$DOWN", down)
        .replace("$ID", id)
        .replace("$DIR", directory.toString());
  }

  /** Replaces this instance's port and directory in what a program has printed. */
  String general(String text) {
    String port = ":" + etcd.clientPort() + "(?!\\d)"; // an ID in JSON may begin like it
    return text.replace(directory.toString(), "$DIR").replaceAll(port, ":\\$PORT");
  }

  /** What a command may have changed. */
  String state(String command) {
    Map<String, String> login = needsLogin ? Map.of("ETCDCTL_USER", "root:r") : Map.of();
    Stream<String> queries =
        switch (command.split(" ", 2)[0]) {
          case "user" -> Stream.of("user list", "user get alice", "user get root");
          case "role" -> Stream.of("role list", "role get readers", "role get writers");
          case "put", "del", "txn", "lease" -> Stream.of("get ! --from-key -w json");
          default -> Stream.of();
        };
    return queries
        .map(query -> ctl.balsactl(login, "", (query + TIMEOUTS).split(" ", -1)).out())
        .reduce("", String::concat);
  }

  @Override
  public void close() {
    etcd.close();
  }
}
