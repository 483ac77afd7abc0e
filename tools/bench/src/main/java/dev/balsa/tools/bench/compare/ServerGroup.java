package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Maintenance.MemberStatus;
import dev.balsa.client.MemberInfo;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.server.platform.env.UserEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The members of one cluster as local processes. Not thread-safe. */
public final class ServerGroup implements AutoCloseable {
  /** etcd's log message when a server is ready. */
  static final String READY = "ready to serve client requests";

  private static final long MAX_START_NANOS = TimeUnit.SECONDS.toNanos(300);
  private static final int MAX_STOP_SECONDS = 30;
  private static final int POLL_MILLIS = 20;
  private static final int ADD_RETRY_MILLIS = 500;
  private static final int POLL_LOG_MILLIS = 5;
  private static final int MAX_HTTP_MILLIS = 2_000;
  private static final int HTTP_OK = 200;
  private static final int LAST_LINES = 15;

  private final List<String> program;
  private final List<String> observerProgram;
  private final int voters;
  private final Path directory;
  private final int[] clientPorts;
  private final int[] peerPorts;

  /** The size of each member's log at its last start. */
  private final long[] logStarts;

  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Thread killer = new Thread(this::kill, "server-killer");

  /** Null unless {@link #secure} was called. */
  private ClusterSecurity security;

  private boolean selfManaging;

  /**
   * Describes a cluster without starting it.
   *
   * @param command the program and its flags, split at spaces; addresses and directory are added
   * @param directory for the members' data and logs
   */
  public ServerGroup(String command, int members, Path directory) throws IOException {
    this(command, members, command, 0, directory);
  }

  /**
   * Describes a cluster with observers without starting it.
   *
   * @param observerCommand the program of the observers, which is always Balsa
   */
  ServerGroup(String command, int voters, String observerCommand, int observers, Path directory)
      throws IOException {
    program = new ArrayList<>(words(command));
    observerProgram = words(observerCommand);
    this.voters = voters;
    int members = voters + observers;
    this.directory = directory;
    clientPorts = new int[members];
    peerPorts = new int[members];
    logStarts = new long[members];
    List<ServerSocket> held = new ArrayList<>();
    for (int i = 0; i < 2 * members; i++) {
      held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    }
    for (int i = 0; i < members; i++) {
      clientPorts[i] = held.get(2 * i).getLocalPort();
      peerPorts[i] = held.get(2 * i + 1).getLocalPort();
    }
    for (ServerSocket socket : held) {
      socket.close();
    }
    Runtime.getRuntime().addShutdownHook(killer);
  }

  static List<String> words(String command) {
    return List.of(command.strip().split("\\s+", -1));
  }

  /** Gives the voters TLS, before they start. */
  ClusterSecurity secure(boolean jwt) throws IOException, InterruptedException {
    security = ClusterSecurity.createIn(directory);
    program.addAll(security.flags(jwt));
    return security;
  }

  /** Lets the voters find each other with {@code --balsa-join}, once they start. */
  ServerGroup selfManaging() {
    selfManaging = true;
    program.add(
        Arrays.stream(peerPorts, 0, voters)
            .mapToObj(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(",", "--balsa-join=", "")));
    return this;
  }

  /** Starts all members and waits until they are ready; returns the seconds that took. */
  public double start() throws IOException, InterruptedException {
    double seconds = startVoters();
    startObservers();
    return seconds;
  }

  /** Starts all voters and waits until they are ready; returns the seconds that took. */
  double startVoters() throws IOException, InterruptedException {
    long start = System.nanoTime();
    processes.clear();
    for (int i = 0; i < voters; i++) {
      processes.add(launch(i, program, "new"));
    }
    for (int i = 0; i < voters; i++) {
      awaitHealthy(i, start + MAX_START_NANOS);
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /** Adds the observers to the running cluster, starts them and waits until they are ready. */
  void startObservers() throws IOException, InterruptedException {
    for (int i = voters; i < clientPorts.length; i++) {
      try (BalsaClient client = BalsaClient.connect(endpoints().get(0))) {
        String url = peerUrl(i);
        change(() -> client.cluster().addObserver(url).await());
      }
      processes.add(launch(i, observerProgram, "existing"));
      awaitHealthy(i, System.nanoTime() + MAX_START_NANOS);
    }
  }

  /** Repeats the request while the cluster is too young for changes. */
  private static void change(Runnable request) throws InterruptedException {
    long end = System.nanoTime() + MAX_START_NANOS / 10;
    while (true) {
      try {
        request.run();
        return;
      } catch (OutcomeUnknownException | RetryLaterException tooEarly) {
        if (System.nanoTime() - end > 0) {
          throw tooEarly;
        }
        TimeUnit.MILLISECONDS.sleep(ADD_RETRY_MILLIS);
      }
    }
  }

  /**
   * Starts the only member; returns the seconds until its log contained a line.
   *
   * @param line a part of that line
   */
  double startUntilLogged(String line) throws IOException, InterruptedException {
    long start = System.nanoTime();
    processes.clear();
    processes.add(launch(0, program, "new"));
    while (!hasLogged(0, line)) {
      if (!processes.get(0).isAlive() || System.nanoTime() - start > MAX_START_NANOS) {
        throw notStarted(0);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_LOG_MILLIS);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    awaitHealthy(0, System.nanoTime() + MAX_START_NANOS);
    return seconds;
  }

  private boolean hasLogged(int member, String line) throws IOException {
    try (InputStream log = Files.newInputStream(log(member))) {
      log.skipNBytes(logStarts[member]);
      return new String(log.readAllBytes(), StandardCharsets.UTF_8).contains(line);
    }
  }

  private Process launch(int member, List<String> how, String state) throws IOException {
    logStarts[member] = Files.exists(log(member)) ? Files.size(log(member)) : 0;
    List<String> command = new ArrayList<>(how);
    StringBuilder cluster = new StringBuilder();
    for (int i = 0; i < voters; i++) {
      cluster.append(i == 0 ? "" : ",").append(name(i)).append('=').append(peerUrl(i));
    }
    if (member >= voters) {
      cluster.append(',').append(name(member)).append('=').append(peerUrl(member));
      command.add("--balsa-observer=true");
    }
    command.addAll(
        List.of(
            "--name=" + name(member),
            "--data-dir=" + directory.resolve(name(member)),
            "--listen-client-urls=" + clientUrl(member),
            "--advertise-client-urls=" + clientUrl(member),
            "--listen-peer-urls=" + peerUrl(member),
            "--initial-advertise-peer-urls=" + peerUrl(member)));
    if (!selfManaging) {
      command.addAll(List.of("--initial-cluster-state=" + state, "--initial-cluster=" + cluster));
    }
    return UserEnvironment.restore(new ProcessBuilder(command))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(member).toFile()))
        .start();
  }

  /** The flags with which a restore creates the directory of the only member. */
  List<String> restoreFlags() {
    return List.of(
        "--name=" + name(0),
        "--data-dir=" + directory.resolve(name(0)),
        "--initial-advertise-peer-urls=" + peerUrl(0),
        "--initial-cluster=" + name(0) + "=" + peerUrl(0));
  }

  private static String name(int member) {
    return "m" + (member + 1);
  }

  /** Uses TLS if the program has or creates a certificate. */
  private String clientUrl(int member) {
    return url(
        program.contains("--auto-tls") || program.contains("--cert-file"), clientPorts[member]);
  }

  private String peerUrl(int member) {
    return url(program.contains("--peer-auto-tls"), peerPorts[member]);
  }

  private static String url(boolean tls, int port) {
    return (tls ? "https" : "http") + "://127.0.0.1:" + port;
  }

  private Path log(int member) {
    return directory.resolve(name(member) + ".log");
  }

  private void awaitHealthy(int member, long deadline) throws IOException, InterruptedException {
    while (!isHealthy(member)) {
      pauseForStart(member, deadline);
    }
  }

  private void pauseForStart(int member, long deadline) throws IOException, InterruptedException {
    if (!processes.get(member).isAlive() || System.nanoTime() > deadline) {
      throw notStarted(member);
    }
    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
  }

  private IOException notStarted(int member) throws IOException {
    List<String> lines = Files.readAllLines(log(member));
    return new IOException(
        "the server did not start: "
            + String.join(" ", program)
            + "\n"
            + String.join(
                "\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
  }

  private boolean isHealthy(int member) throws IOException {
    if (clientUrl(member).startsWith("https")) {
      // The JVM does not trust the certificate.
      return hasLogged(member, READY);
    }
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(clientUrl(member) + "/health").toURL().openConnection();
      connection.setConnectTimeout(MAX_HTTP_MILLIS);
      connection.setReadTimeout(MAX_HTTP_MILLIS);
      return connection.getResponseCode() == HTTP_OK;
    } catch (IOException notYet) {
      return false;
    }
  }

  List<String> voters() {
    return endpoints(0, voters);
  }

  List<String> observers() {
    return endpoints(voters, clientPorts.length);
  }

  private List<String> endpoints(int from, int to) {
    return Arrays.stream(clientPorts, from, to)
        .mapToObj(port -> "127.0.0.1:" + port)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** The client endpoints of the voters, starting with the leader's. */
  public List<String> endpoints() {
    List<String> endpoints = endpoints(0, voters);
    if (endpoints.size() > 1) {
      Collections.swap(endpoints, 0, leader(endpoints));
    }
    return endpoints;
  }

  /** Asks all members at once, so that one that is down does not delay the answer. */
  private int leader(List<String> endpoints) {
    try (BalsaClient client =
        security == null
            ? BalsaClient.connect(endpoints.toArray(String[]::new))
            : security.root(endpoints).build()) {
      CompletableFuture<Integer> leader = new CompletableFuture<>();
      CompletableFuture<?>[] answers = new CompletableFuture<?>[endpoints.size()];
      for (int i = 0; i < answers.length; i++) {
        int member = i;
        Reply<MemberStatus> status = client.maintenance().status(clientUrl(i));
        answers[i] =
            status.thenApply(
                its -> its.leaderId() == its.header().memberId() && leader.complete(member));
      }
      var unused = CompletableFuture.allOf(answers).handle((all, failure) -> leader.complete(0));
      return leader.join();
    }
  }

  /** The process IDs of all members, voters first. */
  public List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  List<Long> voterPids() {
    return pids().subList(0, voters);
  }

  List<Long> observerPids() {
    return pids().subList(voters, processes.size());
  }

  /** Kills the voter with this client endpoint, and waits until it has ended. */
  void kill(String endpoint) throws InterruptedException {
    processes.get(endpoints(0, voters).indexOf(endpoint)).destroyForcibly().waitFor();
  }

  private void kill() {
    processes.forEach(Process::destroyForcibly);
  }

  /** Starts a killed voter again, without waiting for it. */
  void restart(String endpoint) throws IOException {
    int member = endpoints(0, voters).indexOf(endpoint);
    processes.set(member, launch(member, program, "existing"));
  }

  /** Stops each voter with SIGTERM, starts it again, and waits until it is ready. */
  void restartOneByOne() throws IOException, InterruptedException {
    for (int member = 0; member < voters; member++) {
      processes.get(member).destroy();
      awaitEnd(processes.get(member));
      restart(voters().get(member));
      awaitHealthy(member, System.nanoTime() + MAX_START_NANOS);
    }
  }

  /** Kills all members, starts the voters, and waits until one is ready, which takes a leader. */
  void crashAndRestart() throws IOException, InterruptedException {
    killAndWait();
    for (String voter : voters()) {
      restart(voter);
    }
    long deadline = System.nanoTime() + MAX_START_NANOS;
    for (int member = 0; !isHealthy(member); member = (member + 1) % voters) {
      pauseForStart(member, deadline);
    }
  }

  /** Replaces a killed voter by an empty one, with the help of another. */
  void replace(String endpoint, String other) throws IOException, InterruptedException {
    int member = endpoints(0, voters).indexOf(endpoint);
    try (BalsaClient client = BalsaClient.connect(other)) {
      for (MemberInfo each : client.cluster().members().await()) {
        if (each.name().equals(name(member))) {
          change(() -> client.cluster().remove(each.id()).await());
        }
      }
      change(() -> client.cluster().add(peerUrl(member)).await());
    }
    new ScratchDirectory(directory.resolve(name(member))).close();
    restart(endpoint);
  }

  /** How many lines of all members' logs contain a text. */
  long countLogged(String text) throws IOException {
    long count = 0;
    for (int member = 0; member < voters; member++) {
      count += Files.readAllLines(log(member)).stream().filter(l -> l.contains(text)).count();
    }
    return count;
  }

  /** Stops all members with SIGTERM and waits until they have ended. */
  public void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroy();
    }
    for (Process process : processes) {
      awaitEnd(process);
    }
  }

  private static void awaitEnd(Process process) throws InterruptedException {
    if (!process.waitFor(MAX_STOP_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Kills all members, as in a crash, and waits until they have ended. */
  public void killAndWait() throws InterruptedException {
    kill();
    for (Process process : processes) {
      process.waitFor();
    }
  }

  /**
   * Kills all running members and waits until they have ended, so that they no longer write files.
   */
  @Override
  public void close() {
    kill();
    for (Process process : processes) {
      process.onExit().completeOnTimeout(process, MAX_STOP_SECONDS, TimeUnit.SECONDS).join();
    }
    Runtime.getRuntime().removeShutdownHook(killer);
  }
}
