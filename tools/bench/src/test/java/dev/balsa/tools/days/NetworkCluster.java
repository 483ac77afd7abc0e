package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.tools.days.PacketNetwork.Host;
import dev.balsa.tools.days.SlowCluster.Kind;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Members with default timeouts on a {@link PacketNetwork}, numbered from 1 like their addresses. A
 * self-managing cluster has a join secret.
 */
final class NetworkCluster implements AutoCloseable {
  /** Twice as long as the longest transfer needs. */
  static final Duration LIMIT = Duration.ofMinutes(5);

  private static final String LOOPBACK = "http://127.0.0.1:2379";
  private static final String DOMAIN = ".slow.test";

  /**
   * The programs of a run.
   *
   * @param etcd has etcdctl beside it
   * @param checkout the built checkout of Balsa
   */
  record Programs(Path etcd, Path checkout) {}

  private final Kind kind;
  private final Programs programs;
  private final Path directory;
  private final PacketNetwork network;
  private final Path secret;
  private final Map<Integer, Host> hosts = new HashMap<>();
  private final Map<Integer, Process> members = new HashMap<>();
  private final List<Process> started = new CopyOnWriteArrayList<>();
  private final Thread killer = new Thread(this::killAll, "network-cluster-killer");

  /** Empty unless the members call each other by name. */
  private List<String> peerTls = List.of();

  private List<String> extraFlags = List.of();
  private int founders;

  /** Null until a client needs them. */
  private List<String> certificates;

  NetworkCluster(Kind kind, Programs programs, Path directory) throws IOException {
    this.kind = kind;
    this.programs = programs;
    this.directory = directory;
    secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    network = new PacketNetwork(directory);
    Runtime.getRuntime().addShutdownHook(killer);
  }

  /** Returns a host, and creates it if necessary. */
  synchronized Host host(int number) throws IOException {
    if (!hosts.containsKey(number)) {
      hosts.put(number, network.add(number));
    }
    return hosts.get(number);
  }

  /** Lets three members use TLS and names, which have no reverse entries. Returns their server. */
  Host useNames() throws IOException {
    peerTls = PeerCertificate.create(directory.resolve("tls"), list(3, i -> "dns:m" + i + DOMAIN));
    List<String> words = new ArrayList<>(List.of("dnsmasq", "--keep-in-foreground", "--pid-file"));
    words.addAll(List.of("--conf-file", "--no-resolv", "--no-hosts", "--local=/#/"));
    for (int member = 1; member <= 3; member++) {
      words.add("--address=/m" + member + DOMAIN + "/" + PacketNetwork.address(member));
    }
    Host server = host(PacketNetwork.NAME_SERVER);
    start(server, words, directory.resolve("dns.log"));
    return server;
  }

  /** Lets the members keep few entries, so that one that lags needs a snapshot. */
  void keepShortLogs() {
    extraFlags = List.of("--snapshot-count=20", "--snapshot-catchup-entries=20");
  }

  /** Starts the first members, and waits until they serve. */
  void found(int count) throws IOException, InterruptedException {
    founders = count;
    for (int member = 1; member <= count; member++) {
      launch(member);
    }
    put("founded", 1);
    for (int member = 1; member <= count; member++) {
      awaitKey(member, "founded");
    }
  }

  /** Starts the member after the founders; in a fixed cluster, an operator adds it first. */
  void join() throws IOException, InterruptedException {
    if (kind != Kind.SELF_MANAGING) {
      String learner = "{\"peerURLs\":[\"" + peerUrl(founders + 1) + "\"],\"isLearner\":true}";
      repeat(1, "cluster/member/add", learner, "members");
    }
    launch(founders + 1);
  }

  void launch(int member) throws IOException {
    Path program =
        kind == Kind.ETCD ? programs.etcd() : programs.checkout().resolve("server/bin/balsa");
    String address = PacketNetwork.address(member);
    List<String> words = new ArrayList<>(List.of(program.toString(), "--name=m" + member));
    words.add("--data-dir=" + directory.resolve("m" + member));
    words.addAll(extraFlags);
    words.add("--listen-peer-urls=" + peerUrl(member).replace(peerHost(member), address));
    words.add("--initial-advertise-peer-urls=" + peerUrl(member));
    words.addAll(peerTls);
    if (kind == Kind.SELF_MANAGING) {
      words.add("--balsa-join=" + list(founders, this::peerHost));
      words.addAll(List.of("--balsa-voters=" + founders, "--balsa-join-secret-file=" + secret));
    } else {
      words.add("--listen-client-urls=" + LOOPBACK + ",http://" + address + ":2379");
      words.add("--advertise-client-urls=http://" + address + ":2379");
      words.add(
          "--initial-cluster=" + list(Math.max(founders, member), i -> "m" + i + "=" + peerUrl(i)));
      words.add("--initial-cluster-state=" + (member > founders ? "existing" : "new"));
    }
    members.put(member, start(host(member), words, directory.resolve("m" + member + ".log")));
  }

  void kill(int member) throws InterruptedException {
    members.get(member).destroyForcibly().waitFor();
  }

  private static String list(int count, IntFunction<String> entry) {
    return IntStream.rangeClosed(1, count).mapToObj(entry).collect(Collectors.joining(","));
  }

  private String peerHost(int member) {
    return peerTls.isEmpty() ? PacketNetwork.address(member) : "m" + member + DOMAIN;
  }

  private String peerUrl(int member) {
    return (peerTls.isEmpty() ? "http://" : "https://") + peerHost(member) + ":2380";
  }

  /** Writes through the first member, again if it fails. */
  void put(String key, int bytes) throws IOException, InterruptedException {
    repeat(1, "kv/put", putRequest(key, bytes), "revision");
  }

  /** Waits until a member has applied a put. */
  void awaitKey(int member, String key) throws IOException, InterruptedException {
    String request = "{\"key\":\"%s\",\"serializable\":true,\"keys_only\":true}";
    repeat(member, "kv/range", request.formatted(base64(key)), "kvs");
  }

  static String putRequest(String key, int bytes) {
    return "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(key), base64(value(key, bytes)));
  }

  /** Text that a compression would not shrink much. */
  static String value(String key, int bytes) {
    byte[] noise = new byte[bytes];
    new Random(key.hashCode()).nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise).substring(0, bytes);
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private void repeat(int member, String path, String request, String expected)
      throws IOException, InterruptedException {
    List<String> curl = curl(LOOPBACK, path);
    long end = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try {
        if (run(member, curl, request).contains(expected)) {
          return;
        }
      } catch (WorkloadFailure notYet) {
        // the member is starting, or has no leader
      }
      if (!members.get(member).isAlive() || System.nanoTime() - end > 0) {
        throw new WorkloadFailure("m" + member + " has not served " + path);
      }
      TimeUnit.SECONDS.sleep(1); // each attempt starts a process
    }
  }

  private static List<String> curl(String url, String path) {
    return List.of("curl", "-fsS", "--noproxy", "*", "-d", "@-", url + "/v3/" + path);
  }

  /** Calls the first member's gateway from a host. */
  String gateway(int from, String path, String request) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(curl(clientUrl(), path));
    words.addAll(certificates());
    return run(from, words, request);
  }

  /**
   * Runs a command on a host, against the first member.
   *
   * @param own whether to take balsactl, and so the Java client, if the member is Balsa's
   */
  String control(int from, boolean own, String input, String... arguments)
      throws IOException, InterruptedException {
    boolean isBalsactl = own && kind != Kind.ETCD;
    Path program =
        isBalsactl
            ? programs.checkout().resolve("tools/bin/balsactl")
            : programs.etcd().resolveSibling("etcdctl");
    List<String> words = new ArrayList<>(List.of(program.toString(), "--endpoints=" + clientUrl()));
    words.add("--command-timeout=" + LIMIT.toSeconds() + "s");
    boolean hasSecret = isBalsactl && kind == Kind.SELF_MANAGING;
    words.addAll(hasSecret ? List.of("--secret-file=" + secret) : certificates());
    words.addAll(List.of(arguments));
    return run(from, words, input);
  }

  private String clientUrl() {
    return (kind == Kind.SELF_MANAGING ? "https://" : "http://")
        + PacketNetwork.address(1)
        + ":2379";
  }

  /** The flags of etcdctl and curl that stand for the secret. */
  private synchronized List<String> certificates() throws IOException, InterruptedException {
    if (certificates == null && kind == Kind.SELF_MANAGING) {
      String tool = programs.checkout().resolve("tools/bin/balsautl").toString();
      List<String> words = List.of(tool, "certificates", "--secret-file=" + secret, file("certs"));
      certificates = List.of(run(1, words, "").strip().split("\\s+"));
    }
    return certificates == null ? List.of() : certificates;
  }

  String file(String name) {
    return directory.resolve(name).toString();
  }

  private String run(int on, List<String> words, String input)
      throws IOException, InterruptedException {
    Path in = Files.writeString(Files.createTempFile(directory, "input", ""), input);
    Path out = Files.createTempFile(directory, "output", "");
    ProcessBuilder command = host(on).command(words).redirectErrorStream(true);
    Process process = command.redirectInput(in.toFile()).redirectOutput(out.toFile()).start();
    try {
      boolean hasEnded = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
      String output = Files.readString(out).strip();
      if (!hasEnded || process.exitValue() != 0) {
        throw new WorkloadFailure(
            hasEnded ? output.substring(output.lastIndexOf('\n') + 1) : "no result in time");
      }
      return output;
    } finally {
      process.destroyForcibly();
      Files.delete(in);
      Files.delete(out);
    }
  }

  private Process start(Host host, List<String> words, Path log) throws IOException {
    ProcessBuilder command = host.command(words).redirectErrorStream(true);
    Process process = command.redirectOutput(Redirect.appendTo(log.toFile())).start();
    started.add(process);
    return process;
  }

  private void killAll() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Override
  public void close() {
    killAll();
    network.close();
    Runtime.getRuntime().removeShutdownHook(killer);
  }
}
