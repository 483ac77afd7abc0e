package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.programs.Ports;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers in this JVM, with real ports, threads and files. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
abstract class ServerTrio {

  static final int SIZE = 3;

  /**
   * Errors that clients get while leadership or a connection changes, or while members are not
   * healthy yet.
   */
  private static final Set<String> PASSING =
      Set.of(
          EtcdError.UNHEALTHY.text(),
          EtcdError.LEARNER_NOT_READY.text(),
          EtcdError.NOT_SUPPORTED_FOR_LEARNER.text());

  @TempDir Path directory;

  private final int[] peerPorts = Ports.free(SIZE);
  final BalsaServer[] servers = new BalsaServer[SIZE];
  final ManagedChannel[] channels = new ManagedChannel[SIZE];

  void form() throws Exception {
    portsAreChosen();
    restartAll();
  }

  /** Starts all three in parallel, because none of them can start alone. */
  void restartAll() throws Exception {
    ExecutorService starters = Executors.newFixedThreadPool(SIZE);
    List<CompletableFuture<Void>> starting = new ArrayList<>();
    for (int i = 0; i < SIZE; i++) {
      int member = i;
      starting.add(CompletableFuture.runAsync(() -> start(member), starters));
    }
    for (CompletableFuture<Void> each : starting) {
      each.get(60, TimeUnit.SECONDS);
    }
    starters.shutdown();
  }

  void start(int i) {
    try {
      start(i, config(i));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void start(int i, BalsaConfig config) throws IOException {
    servers[i] = BalsaServer.start(config);
    channels[i] =
        NettyChannelBuilder.forAddress("127.0.0.1", servers[i].clientPort()).usePlaintext().build();
  }

  /** Returns the peer URL that a member advertises. */
  String peerUrl(int i) {
    return peerScheme() + "://127.0.0.1:" + peerPorts[i];
  }

  /** Returns the peer URL on which a member listens. */
  String listenPeerUrl(int i) {
    return peerUrl(i);
  }

  int peerPort(int i) {
    return peerPorts[i];
  }

  /** Returns the scheme of the peer URLs. */
  String peerScheme() {
    return "http";
  }

  BalsaConfig config(int i) {
    return config(i, "new", 0, 1, 2);
  }

  /**
   * Returns the settings of one member.
   *
   * @param state {@code new} or {@code existing}
   * @param listed the members in its {@code --initial-cluster}
   */
  BalsaConfig config(int i, String state, int... listed) {
    List<String> cluster = new ArrayList<>();
    for (int member : listed) {
      cluster.add("m" + member + "=" + peerUrl(member));
    }
    List<URI> peer = List.of(URI.create(peerUrl(i)));
    BalsaConfig.Builder builder =
        BalsaConfig.builder()
            .set(MemberSettings.NAME, "m" + i)
            .set(MemberSettings.DATA_DIR, directory.resolve("m" + i).toString())
            .set(MemberSettings.LISTEN_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:0")))
            .set(
                ClusterSettings.ADVERTISE_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:2379")))
            .set(MemberSettings.LISTEN_PEER_URLS, List.of(URI.create(listenPeerUrl(i))))
            .set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, peer)
            .set(ClusterSettings.INITIAL_CLUSTER, String.join(",", cluster))
            .set(ClusterSettings.INITIAL_CLUSTER_STATE, state)
            .set(MemberSettings.HEARTBEAT_INTERVAL, Duration.ofMillis(50))
            .set(MemberSettings.ELECTION_TIMEOUT, Duration.ofMillis(1_000));
    adjust(builder);
    return builder.build();
  }

  @AfterEach
  void stopAll() {
    for (int i = 0; i < SIZE; i++) {
      stop(i);
    }
  }

  void stop(int i) {
    if (servers[i] != null) {
      channels[i].shutdownNow();
      servers[i].close();
      servers[i] = null;
    }
  }

  /** A connection to the second client URL of a member, which is for TLS. */
  ManagedChannel overTls(int i) {
    return Grpc.newChannelBuilder(
            servers[i].endpoints().get(1).replace("https://", ""),
            TlsChannelCredentials.newBuilder()
                .trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers())
                .build())
        .build();
  }

  StatusResponse status(int i) {
    return MaintenanceGrpc.newBlockingStub(channels[i]).status(StatusRequest.getDefaultInstance());
  }

  /** Retries a call while it fails with a temporary error. */
  static <T> T withRetries(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        boolean passes =
            e.getStatus().getCode() == Status.Code.UNAVAILABLE
                || PASSING.contains(e.getStatus().getDescription());
        assertTrue(passes, () -> "refused: " + e.getStatus());
      }
    }
  }

  long put(int i, String key, String value) {
    PutRequest put = putOf(key, value).build();
    return withRetries(
        () -> KVGrpc.newBlockingStub(channels[i]).put(put).getHeader().getRevision());
  }

  String get(int i, String key) {
    RangeRequest range = rangeOf(key).build();
    return withRetries(
        () -> KVGrpc.newBlockingStub(channels[i]).range(range).getKvs(0).getValue().toStringUtf8());
  }

  int leader() {
    for (int i = 0; i < SIZE; i++) {
      if (servers[i] != null && servers[i].memberApi().cluster().status().leader()) {
        return i;
      }
    }
    return -1;
  }

  /** Called after the ports were chosen and before the first start. */
  void portsAreChosen() throws Exception {
    // for subclasses
  }

  /** Changes the settings of all members. */
  void adjust(BalsaConfig.Builder builder) {
    // for subclasses
  }
}
