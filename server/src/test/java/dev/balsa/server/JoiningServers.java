package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers with {@code --balsa-join} in this JVM, with real ports, threads and files. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
abstract class JoiningServers {

  private static final int SLOTS = 6;
  private static final long WAIT_SECONDS = 60;

  @TempDir Path directory;

  /** A slot is an address: a peer port and a client port. */
  private final int[] ports = Ports.free(2 * SLOTS);

  private final Map<String, Start> starts = new LinkedHashMap<>();

  /** Flags for all members that start from now on; a later one replaces an earlier one. */
  final List<String> flags = new ArrayList<>(List.of(joinList(0, 1, 2)));

  /** How wrong the wall clock is for members that start from now on. */
  volatile Duration clockShift = Duration.ZERO;

  private record Start(
      int slot, CompletableFuture<BalsaServer> server, CompletableFuture<Void> cancel) {}

  int peerPort(int slot) {
    return ports[slot];
  }

  String clientUrl(int slot) {
    return Ports.url(ports[SLOTS + slot]);
  }

  final String joinList(int... slots) {
    return Arrays.stream(slots)
        .mapToObj(slot -> "127.0.0.1:" + ports[slot])
        .collect(Collectors.joining(",", "--balsa-join=", ""));
  }

  /** Starts a member in the background, with the data directory of its name. */
  void start(String name, int slot, String... more) {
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
    all.addAll(flags);
    all.addAll(List.of(more));
    BalsaConfig config = CommandLine.parse(all, Map.of()).config();
    Start start = new Start(slot, new CompletableFuture<>(), new CompletableFuture<>());
    starts.put(name, start);
    new Thread(() -> run(config, start), "start-" + name).start();
  }

  private void run(BalsaConfig config, Start start) {
    try {
      start.server().complete(BalsaServer.start(config, platform(config), start.cancel()));
    } catch (RestartRequiredException e) {
      run(config, start);
    } catch (IOException | RuntimeException e) {
      start.server().completeExceptionally(e);
    }
  }

  private ServerPlatform platform(BalsaConfig config) {
    ServerPlatform real = ServerPlatform.ofTheMachine(config);
    long shift = clockShift.toMillis();
    Clock wrong =
        new Clock() {
          @Override
          public long nanoTime() {
            return SystemEnvironment.SYSTEM_CLOCK.nanoTime();
          }

          @Override
          public long wallMillis() {
            return SystemEnvironment.SYSTEM_CLOCK.wallMillis() + shift;
          }
        };
    if (shift == 0) {
      return real;
    }
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    real.environment().close();
    return new ServerPlatform(
        new SystemEnvironment(config.name(), wrong, encryption.disk(), Thread::new),
        new StoreDirectory(config, encryption),
        real.log(),
        real.peers(),
        real.inProcessAddress(),
        real.listens(),
        real.calls());
  }

  /** Starts a, b and c in the first three slots, and waits until they serve. */
  void startThree() {
    start("a", 0);
    start("b", 1);
    start("c", 2);
    List.of("a", "b", "c").forEach(this::server);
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
      start.cancel().complete(null);
      BalsaServer server = start.server().exceptionally(failed -> null).join();
      if (server != null) {
        server.abort(() -> {});
      }
    }
  }

  void wipe(String name) throws IOException {
    Files.move(
        directory.resolve(name), Files.createTempDirectory(directory, "wiped").resolve(name));
  }

  @AfterEach
  void killAll() {
    kill(starts.keySet().toArray(String[]::new));
  }

  void put(String name, String value) {
    try (BalsaClient client = BalsaClient.connect(server(name).endpoint())) {
      client.kv().put("key", value).await();
    }
  }

  String get(String name) {
    try (BalsaClient client = BalsaClient.connect(server(name).endpoint())) {
      return client.kv().get("key").await().orElseThrow().value().toString();
    }
  }

  /** Waits until the member list consists of these members, all of them voters. */
  void awaitVoters(String... names) {
    Set<Long> ids =
        Arrays.stream(names).map(name -> cluster(name).memberId()).collect(Collectors.toSet());
    for (String name : names) {
      await(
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
    String[] last = {""};
    BooleanSupplier says =
        () -> {
          last[0] = page(name, "/readyz?verbose");
          return last[0].startsWith("503") && last[0].contains(words);
        };
    if (!holdsInTime(says)) {
      fail(name + " does not say \"" + words + "\" but " + last[0]);
    }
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

  static void await(String what, BooleanSupplier condition) {
    if (!holdsInTime(condition)) {
      fail("timed out waiting for " + what);
    }
  }

  private static boolean holdsInTime(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(25));
    }
    return true;
  }
}
