package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster that a test operates with balsactl. Its members are Balsa servers in this JVM or etcd
 * processes, and can change from one to the other.
 */
public final class OperatedCluster implements AutoCloseable {

  private static final Pattern SETTING = Pattern.compile("(?m)^(ETCD_\\w+)=\"(.*)\"$");

  private final Path directory;
  private final Path etcd;
  private final boolean peerTls;
  private final String founders;
  private final Map<String, int[]> ports = new HashMap<>();
  private final Map<String, ServerProcess> etcds = new HashMap<>();
  private final Map<String, BalsaServer> balsas = new ConcurrentHashMap<>();
  private final List<String> login = new ArrayList<>();

  /** A cluster with TLS between its members, which begins as etcd. */
  public static OperatedCluster withPeerTls(Path directory, String... founders) {
    Path etcd = Path.of(System.getProperty("swap.etcd", "etcd"));
    return new OperatedCluster(directory, etcd, true, founders);
  }

  OperatedCluster(Path directory, Path etcd, boolean peerTls, String... names) {
    this.etcd = etcd;
    this.peerTls = peerTls;
    this.directory = directory;
    this.founders =
        List.of(names).stream()
            .map(name -> name + "=" + peerUrl(name))
            .collect(Collectors.joining(","));
  }

  private int[] ports(String name) {
    return ports.computeIfAbsent(name, any -> Ports.free(2));
  }

  public String peerUrl(String name) {
    return (peerTls ? "https" : "http") + "://127.0.0.1:" + ports(name)[1];
  }

  String endpoint(String name) {
    return "127.0.0.1:" + ports(name)[0];
  }

  public Path data(String name) {
    return directory.resolve(name);
  }

  private List<String> flags(String name) {
    return new ArrayList<>(
        List.of(
            "--name=" + name,
            "--listen-peer-urls=" + peerUrl(name),
            "--initial-advertise-peer-urls=" + peerUrl(name),
            "--peer-auto-tls=" + peerTls,
            "--bcrypt-cost=4",
            "--strict-reconfig-check=false")); // spares the seconds until members count as healthy
  }

  public void startEtcds(String... names) throws Exception {
    for (String name : names) {
      launchEtcd(name);
    }
    for (String name : names) {
      etcds.get(name).awaitReady();
      etcds.get(name).awaitClusterVersion();
    }
  }

  public void startEtcd(String name, String... more) throws Exception {
    launchEtcd(name, more);
    etcds.get(name).awaitReady();
  }

  private void launchEtcd(String name, String... more) throws IOException {
    List<String> flags = flags(name);
    flags.add("--initial-cluster=" + founders);
    int[] own = ports(name);
    etcds.put(name, new ServerProcess(etcd, data(name), own[0], own[1], flags, null, Map.of()));
    etcds.get(name).launch(more);
  }

  /** Starts the founders together, because each waits for a quorum. */
  void startBalsas(String... names) throws InterruptedException, ExecutionException {
    List<FutureTask<Void>> starts = new ArrayList<>();
    for (String name : names) {
      FutureTask<Void> start =
          new FutureTask<>(
              () -> {
                startBalsa(name);
                return null;
              });
      starts.add(start);
      new Thread(start, "start-" + name).start();
    }
    for (FutureTask<Void> start : starts) {
      start.get();
    }
  }

  /** Starts Balsa on a member's data, after stopping what runs there. */
  public void startBalsa(String name, String... more) throws IOException {
    stop(name);
    start(name, Map.of("ETCD_INITIAL_CLUSTER", founders), more);
  }

  /**
   * Starts an empty member that finds the cluster by its flags, with the certificate of another.
   */
  public void join(String other, String name, String... flags) throws IOException {
    copy(data(other).resolve("fixtures"), data(name).resolve("fixtures"));
    start(name, Map.of(), flags);
  }

  private void start(String name, Map<String, String> variables, String... more)
      throws IOException {
    String url = Ports.url(ports(name)[0]);
    List<String> flags = flags(name);
    flags.add("--data-dir=" + data(name));
    flags.addAll(List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url));
    flags.add("--downgrade-check-time=100ms");
    flags.addAll(List.of(more));
    balsas.put(name, BalsaServer.start(CommandLine.parse(flags, variables).config()));
  }

  /** Adds an observer through a member, and starts it with the printed settings. */
  public void addObserver(String through, String name) throws IOException {
    String printed =
        ok(through, "member", "add", name, "--observer", "--peer-urls=" + peerUrl(name));
    Map<String, String> variables = new HashMap<>();
    for (Matcher each = SETTING.matcher(printed); each.find(); ) {
      variables.put(each.group(1), each.group(2));
    }
    variables.keySet().removeAll(List.of("ETCD_NAME", "ETCD_INITIAL_ADVERTISE_PEER_URLS"));
    if (peerTls) { // etcd's certificate
      copy(data(through).resolve("fixtures"), data(name).resolve("fixtures"));
    }
    start(name, variables);
  }

  public static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }

  public BalsaServer balsa(String name) {
    return balsas.get(name);
  }

  public void stop(String name) {
    if (etcds.containsKey(name)) {
      try (ServerProcess process = etcds.remove(name)) {
        process.terminate();
      }
    } else if (balsas.containsKey(name)) {
      balsas.remove(name).close();
    }
  }

  /** Enables authentication; later commands run as root unless they name a user. */
  public void enableUsers(String through) {
    ok(through, "user", "add", "root:secret");
    ok(through, "user", "grant-role", "root", "root");
    ok(through, "user", "add", "ann:secret");
    ok(through, "auth", "enable");
    login.add("--user=root:secret");
  }

  /** Runs balsactl against one member. */
  public Output run(String name, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.add("--endpoints=" + endpoint(name));
    if (words.stream().noneMatch(word -> word.startsWith("--command-timeout="))) {
      words.add("--command-timeout=30s");
    }
    if (words.stream().noneMatch(word -> word.startsWith("--user="))) {
      words.addAll(login);
    }
    return BalsaCtlRun.run(new byte[0], words.toArray(String[]::new));
  }

  public String ok(String name, String... command) {
    Output output = run(name, command);
    assertEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.out();
  }

  /** The error of a command that must fail. */
  public String refused(String name, String... command) {
    Output output = run(name, command);
    assertNotEquals(0, output.exit(), () -> List.of(command) + ": " + output);
    return output.err();
  }

  @Override
  public void close() {
    etcds.values().forEach(ServerProcess::close);
    balsas.values().forEach(BalsaServer::closeWithCluster);
  }
}
