package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static dev.balsa.server.api.services.Calls.withRetries;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.base.Throwables;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers in this JVM, with real ports, threads and files. A member has a name and runs in a slot.
 * {@link #startThree} starts a cluster that manages its own membership. {@link #form} starts one
 * with fixed members, which tests address by number: member 0 is {@code m0} in slot 0. Those can
 * also be processes of a real etcd, and change from one to the other.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
public abstract class ServerCluster {

  static final int SIZE = 3;

  private static final int SLOTS = 6;
  private static final long WAIT_SECONDS = 60;

  /** To use another etcd: {@code -Dswap.etcd=/opt/etcd-3.7.1/etcd}. */
  private static final Path ETCD = Path.of(System.getProperty("swap.etcd", "etcd"));

  @TempDir protected Path directory;

  /** The number of fixed members in {@code --initial-cluster}. */
  protected int founders = SIZE;

  /** Whether fixed members talk over TLS, with certificates that they generate. */
  protected boolean peerAutoTls;

  /** A slot is an address: a peer port and a client port. */
  private final int[] ports = Ports.free(2 * SLOTS);

  private final Map<String, Start> starts = new ConcurrentHashMap<>();
  private final Map<Integer, ServerProcess> etcds = new ConcurrentHashMap<>();
  private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();

  /** Flags for all members that start by name from now on; a later one replaces an earlier one. */
  final List<String> flags = new ArrayList<>(List.of(joinList(0, 1, 2)));

  /** How wrong the wall clock is for members that start from now on. */
  volatile Duration clockShift = Duration.ZERO;

  private record Start(
      int slot, CompletableFuture<BalsaServer> server, CompletableFuture<Void> cancel) {}

  int peerPort(int slot) {
    return ports[slot];
  }

  /** Returns the peer URL that a member advertises. */
  public String peerUrl(int i) {
    return peerScheme() + "://127.0.0.1:" + peerPort(i);
  }

  /** Returns the peer URL on which a member listens. */
  String listenPeerUrl(int i) {
    return peerUrl(i);
  }

  /** Returns the scheme of the peer URLs. */
  String peerScheme() {
    return peerAutoTls ? "https" : "http";
  }

  public String clientUrl(int slot) {
    return Ports.url(ports[SLOTS + slot]);
  }

  /** Returns the data directory of a fixed member. */
  public Path data(int i) {
    return directory.resolve(nameOf(i));
  }

  final String joinList(int... slots) {
    return Arrays.stream(slots)
        .mapToObj(slot -> "127.0.0.1:" + ports[slot])
        .collect(Collectors.joining(",", "--balsa-join=", ""));
  }

  /** Called after the ports were chosen and before the first start. */
  void portsAreChosen() throws Exception {
    // for subclasses
  }

  /** Changes the settings of all members. */
  protected void adjust(BalsaConfig.Builder builder) {
    // for subclasses
  }

  private BalsaConfig.Builder settings(
      String name, int slot, List<String> more, Map<String, String> variables) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--listen-peer-urls=" + Ports.url(peerPort(slot)),
                "--listen-client-urls=" + clientUrl(slot),
                "--advertise-client-urls=" + clientUrl(slot),
                "--heartbeat-interval=50",
                "--bcrypt-cost=4",
                "--unsafe-no-fsync"));
    all.addAll(more);
    return CommandLine.parse(all, variables).config().toBuilder();
  }

  BalsaConfig config(int i) {
    return config(i, "new", IntStream.range(0, founders).toArray());
  }

  /**
   * Returns the settings of one member.
   *
   * @param state {@code new} or {@code existing}
   * @param listed the members in its {@code --initial-cluster}
   */
  BalsaConfig config(int i, String state, int... listed) {
    BalsaConfig.Builder builder =
        settings(nameOf(i), i, List.of("--peer-auto-tls=" + peerAutoTls), Map.of())
            .set(MemberSettings.LISTEN_PEER_URLS, List.of(URI.create(listenPeerUrl(i))))
            .set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, List.of(URI.create(peerUrl(i))))
            .set(ClusterSettings.INITIAL_CLUSTER, listOf(Arrays.stream(listed)))
            .set(ClusterSettings.INITIAL_CLUSTER_STATE, state);
    adjust(builder);
    return builder.build();
  }

  private String listOf(IntStream members) {
    return members.mapToObj(i -> nameOf(i) + "=" + peerUrl(i)).collect(Collectors.joining(","));
  }

  private static String nameOf(int i) {
    return "m" + i;
  }

  /** Starts a member in the background, with the data directory of its name. */
  void start(String name, int slot, String... more) {
    List<String> all = new ArrayList<>(flags);
    all.addAll(List.of(more));
    BalsaConfig.Builder builder = settings(name, slot, all, Map.of());
    adjust(builder);
    launch(name, slot, builder.build());
  }

  void start(int i) {
    try {
      start(i, config(i));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a fixed member, and waits until it serves. */
  void start(int i, BalsaConfig config) throws IOException {
    launch(nameOf(i), i, config);
    try {
      server(i);
    } catch (CompletionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
      throw e;
    }
  }

  /** Starts Balsa with more flags on a fixed member's data, after stopping what runs there. */
  protected void startBalsa(int i, String... more) throws IOException {
    startBalsa(i, Map.of("ETCD_INITIAL_CLUSTER", listOf(IntStream.range(0, founders))), more);
  }

  /** The same for a member that finds its cluster by these variables and flags. */
  public void startBalsa(int i, Map<String, String> variables, String... more) throws IOException {
    stop(i);
    List<String> all = flagsOfBoth(i, more);
    all.add("--downgrade-check-time=100ms");
    start(i, settings(nameOf(i), i, all, variables).build());
  }

  /** Starts the founders as etcd, and waits until they serve. */
  protected void startEtcds(String... more) throws IOException, InterruptedException {
    for (int i = 0; i < founders; i++) {
      List<String> all = flagsOfBoth(i, more);
      all.add("--initial-cluster=" + listOf(IntStream.range(0, founders)));
      etcds.put(
          i, new ServerProcess(ETCD, data(i), ports[SLOTS + i], ports[i], all, null, Map.of()));
      etcds.get(i).launch();
    }
    for (ServerProcess etcd : etcds.values()) {
      etcd.awaitReady();
      etcd.awaitClusterVersion();
    }
  }

  /** Returns the flags that a fixed member has as Balsa and as etcd. */
  private List<String> flagsOfBoth(int i, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(List.of("--name=" + nameOf(i), "--bcrypt-cost=4", "--peer-auto-tls=" + peerAutoTls));
    all.add("--listen-peer-urls=" + peerUrl(i));
    all.add("--initial-advertise-peer-urls=" + peerUrl(i));
    all.add("--strict-reconfig-check=false"); // spares the seconds until members count as healthy
    return all;
  }

  /** Ends the etcd of a fixed member with {@code kill -9}, if it runs. */
  void killEtcd(int i) {
    Optional.ofNullable(etcds.remove(i)).ifPresent(ServerProcess::close);
  }

  private void launch(String name, int slot, BalsaConfig config) {
    Start start = new Start(slot, new CompletableFuture<>(), new CompletableFuture<>());
    starts.put(name, start);
    new Thread(() -> run(config, start), "start-" + name).start();
  }

  ServerPlatform platformFor(BalsaConfig config) {
    Duration shift = clockShift;
    return shift.isZero()
        ? ServerPlatform.ofTheMachine(config)
        : new SkewedClock(shift).platformFor(config);
  }

  private void run(BalsaConfig config, Start start) {
    try {
      start
          .server()
          .complete(
              Lifecycle.start(
                  () -> BalsaServer.start(config, platformFor(config), start.cancel()),
                  start.cancel()));
    } catch (IOException | RuntimeException e) {
      start.server().completeExceptionally(e);
    }
  }

  /** Starts a, b and c in the first three slots, and waits until they serve. */
  void startThree() {
    start("a", 0);
    start("b", 1);
    start("c", 2);
    List.of("a", "b", "c").forEach(this::server);
  }

  /** Starts three fixed members, and waits until they serve. */
  protected void form() throws Exception {
    portsAreChosen();
    restartAll();
  }

  void restartAll() {
    IntStream.range(0, SIZE).forEach(i -> launch(nameOf(i), i, config(i)));
    IntStream.range(0, SIZE).forEach(this::server);
  }

  protected BalsaServer server(int i) {
    return server(nameOf(i));
  }

  BalsaServer server(String name) {
    return starts.get(name).server().copy().orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
  }

  ClusterView cluster(String name) {
    return server(name).memberApi().cluster();
  }

  /** Returns the exception with which a start ends. */
  Throwable failureOf(String name) throws Exception {
    try {
      starts.get(name).server().get(WAIT_SECONDS, TimeUnit.SECONDS);
      return fail(name + " has started");
    } catch (ExecutionException e) {
      return e.getCause();
    }
  }

  /** Stops a member as a crash does, or cancels its start. */
  void kill(String... names) {
    for (String name : names) {
      Start start = starts.get(name);
      if (start == null) {
        continue;
      }
      start.cancel().complete(null);
      BalsaServer server = start.server().exceptionally(failed -> null).join();
      if (server != null) {
        server.abort(() -> {});
      }
    }
  }

  /** Stops a fixed member gracefully, if it runs. */
  protected void stop(int i) {
    Optional.ofNullable(etcds.get(i)).ifPresent(ServerProcess::terminate);
    killEtcd(i);
    Optional.ofNullable(channels.remove(i)).ifPresent(ManagedChannel::shutdownNow);
    running(i).ifPresent(BalsaServer::close);
    kill(nameOf(i));
    starts.remove(nameOf(i));
  }

  void stopAll() {
    IntStream.range(0, SIZE).forEach(this::stop);
  }

  private Optional<BalsaServer> running(int i) {
    return Optional.ofNullable(starts.get(nameOf(i)))
        .map(start -> start.server().exceptionally(failed -> null).getNow(null));
  }

  /** Returns the number of the fixed member that leads, or -1. */
  int leader() {
    return IntStream.range(0, SIZE)
        .filter(
            i -> running(i).filter(it -> it.memberApi().cluster().status().leader()).isPresent())
        .findFirst()
        .orElse(-1);
  }

  void wipe(String name) throws IOException {
    Files.move(
        directory.resolve(name), Files.createTempDirectory(directory, "wiped").resolve(name));
  }

  @AfterEach
  void killAll() {
    etcds.keySet().forEach(this::killEtcd);
    channels.values().forEach(ManagedChannel::shutdownNow);
    kill(starts.keySet().toArray(String[]::new));
  }

  /** Returns a connection to a fixed member, which lasts until the member stops. */
  ManagedChannel channel(int i) {
    return channels.computeIfAbsent(
        i,
        any ->
            NettyChannelBuilder.forAddress("127.0.0.1", server(i).clientPort())
                .usePlaintext()
                .build());
  }

  /** A connection to the second client URL of a member, which is for TLS. */
  ManagedChannel overTls(int i) {
    return Grpc.newChannelBuilder(
            server(i).endpoints().get(1).replace("https://", ""),
            TlsChannelCredentials.newBuilder()
                .trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers())
                .build())
        .build();
  }

  StatusResponse status(int i) {
    return MaintenanceGrpc.newBlockingStub(channel(i)).status(StatusRequest.getDefaultInstance());
  }

  private BalsaClient connect(String name) {
    return BalsaClient.builder()
        .endpoints(server(name).endpoint())
        .requestTimeout(Duration.ofSeconds(WAIT_SECONDS))
        .build();
  }

  void put(String name, String value) {
    try (BalsaClient client = connect(name)) {
      client.kv().put("key", value).await();
    }
  }

  long put(int i, String key, String value) {
    PutRequest put = putOf(key, value).build();
    return withRetries(() -> KVGrpc.newBlockingStub(channel(i)).put(put).getHeader().getRevision());
  }

  String get(int i, String key) {
    RangeRequest range = rangeOf(key).build();
    return withRetries(
        () -> KVGrpc.newBlockingStub(channel(i)).range(range).getKvs(0).getValue().toStringUtf8());
  }

  String get(String name) {
    try (BalsaClient client = connect(name)) {
      return client.kv().get("key").await().orElseThrow().value().toString();
    }
  }

  /** Waits until the member list consists of these members, all of them voters. */
  void awaitVoters(String... names) {
    Set<Long> ids =
        Arrays.stream(names).map(name -> cluster(name).memberId()).collect(Collectors.toSet());
    for (String name : names) {
      Eventually.until(
          "the voters " + List.of(names) + " on " + name,
          () -> {
            List<MemberInfo> members = cluster(name).members();
            return members.size() == ids.size()
                && members.stream().allMatch(each -> !each.learner() && ids.contains(each.id()));
          });
    }
  }

  /** Waits until the readiness probe of a member that is not serving gives this reason. */
  void awaitReason(String name, String words) {
    Eventually.value(
        name + " says: " + words,
        () -> page(name, "/readyz?verbose"),
        said -> said.startsWith("503") && said.contains(words));
  }

  /** Returns the status and the text of a page, or the error. */
  String page(String name, String path) {
    try {
      HttpURLConnection http =
          (HttpURLConnection)
              URI.create(clientUrl(starts.get(name).slot()) + path).toURL().openConnection();
      try {
        int status = http.getResponseCode();
        byte[] text =
            (status == 200 ? http.getInputStream() : http.getErrorStream()).readAllBytes();
        return status + " " + new String(text, StandardCharsets.UTF_8);
      } finally {
        http.disconnect();
      }
    } catch (IOException e) {
      return e.toString();
    }
  }
}
