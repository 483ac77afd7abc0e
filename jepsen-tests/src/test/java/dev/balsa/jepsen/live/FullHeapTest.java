package dev.balsa.jepsen.live;

import static dev.balsa.jepsen.live.EmbeddingHost.KEEP_HISTORY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.MemberInfo;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a small heap is filled until it refuses; any OutOfMemoryError ends its process. */
@Tag("extended")
@Timeout(600)
class FullHeapTest {

  private static final Path SERVER =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"));

  /** Without the second option, a full collection leaves some garbage, which would be measured. */
  private static final String HEAP = "-Xmx64m -XX:MarkSweepDeadRatio=0";

  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration SESSION = Duration.ofSeconds(60);
  private static final String LARGE_VALUE = "v".repeat(1 << 20);
  private static final int PUTS_PER_TXN = 100;

  enum Filler {
    LONG_KEYS,
    VERSIONS,
    LEASES,
    ATTACHED_KEYS,
    WATCHERS
  }

  @TempDir Path directory;
  private ServerProcess server;
  private BalsaClient client;
  private final List<Long> leases = Collections.synchronizedList(new ArrayList<>());
  private final List<Watcher> watchers = new ArrayList<>();

  @AfterEach
  void stop() {
    if (client != null) {
      client.close();
    }
    if (server != null) {
      server.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Needs(Program.ETCDCTL)
  void aServerKeepsToItsShare(Filler filler) throws Exception {
    start(SERVER, HEAP, KEEP_HISTORY);
    keepsToItsShare(filler);
  }

  @ParameterizedTest
  @EnumSource
  @Needs(Program.ETCDCTL)
  void anEmbeddedMemberKeepsToItsShare(Filler filler) throws Exception {
    start(EmbeddingHost.launcherIn(directory), HEAP, KEEP_HISTORY);
    keepsToItsShare(filler);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void byDefaultWritesResumeWithoutAnOperator(boolean embedded) throws Exception {
    start(embedded ? EmbeddingHost.launcherIn(directory) : SERVER, HEAP);
    assertThrows(RetryLaterException.class, () -> fill(Filler.LONG_KEYS));
    for (int part = 0; part < 4; part++) {
      client.kv().delete(Delete.prefix("k/" + part)).await();
    }
    server.kill();
    server.start();
    awaitAccepted(() -> client.kv().put("seen/" + UUID.randomUUID(), "", DAY));
    awaitAccepted(() -> putLongKeys());
  }

  @Test
  void membersThatAreTooSmallForTheDataSaySo() throws Exception {
    start(SERVER, "-Xmx1g");
    try (ServerProcess learner = smallLearner("early")) {
      learner.awaitReady();
      burst(800, n -> putLongKeys());
      assertTrue(learner.awaitExit(120), learner.log());
      saysItIsTooSmall(learner.log());
    }
    long learnerId =
        client.cluster().members().await().stream()
            .filter(MemberInfo::learner)
            .findFirst()
            .orElseThrow()
            .id();
    client.cluster().remove(learnerId).await();
    try (ServerProcess learner = smallLearner("late")) {
      assertTrue(learner.awaitSaid("unusable snapshot", 120), learner.log());
      saysItIsTooSmall(learner.log());
      assertTrue(learner.isAlive());
    }
  }

  @Test
  void aSmallLearnerFollowsABurstOfLargeValuesAndRestartsAfterACrash() throws Exception {
    start(SERVER, "-Xmx1g");
    try (ServerProcess learner = smallLearner("small")) {
      learner.awaitReady();
      burst(200, n -> client.kv().put("k/" + n, LARGE_VALUE));
      assertTrue(learner.isAlive(), learner.log());
      learner.kill();
      learner.start();
      assertFalse(learner.log().contains("OutOfMemoryError"), learner.log());
    }
  }

  @Test
  void aServerThatRunsOutOfHeapSaysWhatToDoAndKeepsItsData() throws Exception {
    start(SERVER, "-Xmx1g");
    burst(60, n -> client.kv().put("k/" + n, LARGE_VALUE));
    server.kill();
    stop();
    String log = assertThrows(IOException.class, () -> start(SERVER, "-Xmx48m")).getMessage();
    assertTrue(log.contains("the Java heap is too small: raise -Xmx"), log);
    start(SERVER, "-Xmx256m");
    assertEquals(60, keyCount());
  }

  /** A start first reads the log since the last checkpoint, which has to fit, too. */
  @Test
  void aServerThatIsTooSmallForItsStoreRefusesToStart() throws Exception {
    start(SERVER, "-Xmx512m", "--snapshot-count=20");
    for (int i = 0; i < 640; i++) {
      putLongKeys().await();
    }
    server.terminate();
    stop();
    saysItIsTooSmall(assertThrows(IOException.class, () -> start(SERVER, HEAP)).getMessage());
  }

  @Test
  void aStoreFarBeyondTheShareOpensIfItFitsTheHeapAndCanBeEmptied() throws Exception {
    start(SERVER, HEAP, "--balsa-heap-share-bytes=-1", "--snapshot-count=20");
    for (int i = 0; i < 280; i++) {
      putLongKeys().await();
    }
    server.kill();
    stop();
    start(SERVER, HEAP, KEEP_HISTORY);
    assertEquals(280 * PUTS_PER_TXN, keyCount());
    assertThrows(RetryLaterException.class, () -> repeat(1, n -> putLongKeys()));
    long revision = 0;
    for (int part = 0; part < 256; part++) {
      Delete some = Delete.prefix("k/%02x".formatted(part));
      revision = client.kv().delete(some).await().header().revision();
    }
    assertEquals(0, keyCount());
    client.kv().compact(revision, true).await();
    awaitAccepted(() -> putLongKeys());
  }

  /** Without a share, as in a release that had none. */
  @Test
  @Needs(Program.ETCDCTL)
  void aStoreThatIsUpgradedBeyondItsShareKeepsItsHistoryAndAcceptsWritesAndLocks()
      throws Exception {
    start(SERVER, "-Xmx96m", "--balsa-heap-share-bytes=-1");
    addHistoryUpTo(34 << 20);
    server.terminate();
    stop();
    start(SERVER, "-Xmx96m");
    for (int i = 0; i < 20; i++) {
      putLongKeys().await();
    }
    locksAndElectionsWork(true);
    assertTrue(server.awaitSaid("accepts writes while the heap has room", 60), server.log());
    assertEquals(PUTS_PER_TXN, client.kv().get(Get.prefix("k/").atRevision(2)).await().count());
  }

  /** Between two compactions, the history of a retention grows to twice its size. */
  @Test
  void aStoreThatIsUpgradedJustAfterACompactionKeepsAcceptingWritesUnderItsRetention()
      throws Exception {
    String retention = "--auto-compaction-retention=1h";
    start(SERVER, "-Xmx96m", retention, "--balsa-heap-share-bytes=-1");
    addHistoryUpTo(15 << 20);
    server.terminate();
    stop();

    // On a busy machine, warnings of slow requests would push the alarm out of the kept lines.
    start(
        SERVER,
        "-Xmx96m",
        retention,
        "--warning-apply-duration=1m",
        "--warning-unary-request-duration=1m");
    addHistoryUpTo(30 << 20);

    assertTrue(server.awaitSaid("accepts writes while the heap has room", 60), server.log());
    assertEquals(PUTS_PER_TXN, client.kv().get(Get.prefix("k/").atRevision(2)).await().count());
  }

  private void addHistoryUpTo(int bytes) throws IOException {
    while (metric("balsa_heap_used_bytes") < bytes) {
      putLongKeys().await();
      client.kv().delete(Delete.prefix("k/")).await();
    }
  }

  private static void saysItIsTooSmall(String log) {
    String end = log.substring(Math.max(0, log.length() - 1_000));
    assertFalse(log.contains("OutOfMemoryError"), end);
    assertTrue(log.contains("Java heap is too small for the cluster's data"), end);
  }

  private ServerProcess smallLearner(String name) throws IOException {
    int[] ports = Ports.free(2);
    String url = Ports.url(ports[1]);
    String founder = client.cluster().members().await().get(0).peerUrls().get(0);
    client.cluster().addLearner(url).await();
    List<String> flags =
        List.of(
            "--name=" + name,
            "--initial-advertise-peer-urls=" + url,
            "--initial-cluster=default=" + founder + "," + name + "=" + url,
            "--initial-cluster-state=existing");
    ServerProcess learner =
        new ServerProcess(
            SERVER,
            directory.resolve(name),
            ports[0],
            ports[1],
            flags,
            null,
            Map.of("BALSA_JAVA_OPTS", HEAP));
    learner.launch();
    return learner;
  }

  private void keepsToItsShare(Filler filler) throws Exception {
    client.kv().put("warm", "up").await();
    long idleBytes = liveBytes();
    RetryLaterException refusal = assertThrows(RetryLaterException.class, () -> fill(filler));
    assertTrue(refusal.getMessage().contains("heap share exceeded"), refusal.getMessage());
    double counted = metric("balsa_heap_used_bytes");
    double measured = (double) (liveBytes() - idleBytes);
    long keys = keyCount();
    System.out.printf(
        "%s: %d keys at revision %.0f, %d leases, %d watchers; counted %.0f bytes, measured %.0f%n",
        filler,
        keys,
        metric("etcd_debugging_mvcc_current_revision"),
        leases.size(),
        watchers.size(),
        counted,
        measured);
    assertTrue(counted <= metric("balsa_heap_share_bytes"));
    assertEquals(1, measured / counted, 0.25);
    locksAndElectionsWork(filler != Filler.WATCHERS);
    if (filler == Filler.WATCHERS) {
      watchers.subList(0, 1_000).forEach(Watcher::close);
      awaitAccepted(() -> watch("again").started());
      return;
    }
    server.kill();
    server.start();
    assertEquals(keys, keyCount());
    double restarted = (liveBytes() - idleBytes) / metric("balsa_heap_used_bytes");
    System.out.printf("%s: after a restart, measured %.2f of the count%n", filler, restarted);
    assertTrue(restarted < 1.25, "the log that was read at the start is released");
    free();
    awaitAccepted(() -> putLongKeys());
    assertTrue(server.isAlive(), server.log());
  }

  private void fill(Filler filler) {
    switch (filler) {
      case LONG_KEYS -> repeat(4, n -> putLongKeys());
      case VERSIONS -> repeat(20, n -> putMany(i -> Put.of("k/" + n % 10 + "/" + i, "")));
      case LEASES -> repeat(500, n -> grant());
      case ATTACHED_KEYS -> {
        while (true) {
          long lease = client.leases().grantUnattended(DAY).await();
          leases.add(lease);
          IntStream.range(0, 1_000 / PUTS_PER_TXN)
              .mapToObj(n -> putMany(i -> Put.of("seen/" + UUID.randomUUID(), "").withLease(lease)))
              .toList()
              .forEach(Reply::await);
        }
      }
      case WATCHERS -> repeat(200, n -> watch("w/" + UUID.randomUUID()).started());
    }
  }

  private Reply<?> grant() {
    Reply<Long> granted = client.leases().grantUnattended(DAY);
    var unused = granted.thenAccept(leases::add);
    return granted;
  }

  private Watcher watch(String key) {
    Watcher watcher = client.watches().listen(Watch.key(key), batch -> {});
    watchers.add(watcher);
    return watcher;
  }

  /** Sends requests in rounds until one fails; the others of that round have ended by then. */
  private static void repeat(int perRound, IntFunction<Reply<?>> request) {
    while (true) {
      List<Reply<?>> round = IntStream.range(0, perRound).mapToObj(request).toList();
      round.forEach(reply -> reply.handle((result, failure) -> null).join());
      round.forEach(Reply::await);
    }
  }

  /** Sends so many requests, twenty at a time. */
  private static void burst(int count, IntFunction<Reply<?>> request) {
    for (int from = 0; from < count; from += 20) {
      IntStream.range(from, from + 20).mapToObj(request).toList().forEach(Reply::await);
    }
  }

  private Reply<?> putLongKeys() {
    return putMany(i -> Put.of("k/" + UUID.randomUUID() + "x".repeat(1_000), ""));
  }

  private Reply<?> putMany(IntFunction<Op> put) {
    Op[] puts = IntStream.range(0, PUTS_PER_TXN).mapToObj(put).toArray(Op[]::new);
    return client.kv().commit(Txn.of(puts));
  }

  /** Waiting for a lock needs a watcher. */
  private void locksAndElectionsWork(boolean waiting) {
    HeldLock first = client.locks().acquire("lock", SESSION).await();
    if (waiting) {
      Reply<HeldLock> second = client.locks().acquire("lock", SESSION);
      first.unlock().await();
      first = second.await();
    }
    first.unlock().await();
    try (Lease lease = client.leases().grant(SESSION).await()) {
      Leadership leadership = client.elections().campaign("election", lease, "a").await();
      leadership.proclaim("b").await();
      leadership.resign().await();
    }
    Etcdctl.Output locked = new Etcdctl(Ports.url(server.clientPort())).run("lock", "l", "true");
    assertEquals(0, locked.exit(), locked.err());
  }

  private void free() {
    List<Long> some = leases.subList(0, leases.size() / 4);
    some.stream().map(client.leases()::revoke).toList().forEach(Reply::await);
    long revision = 0;
    for (int part = 0; part < 4; part++) {
      revision = client.kv().delete(Delete.prefix("k/" + part)).await().header().revision();
    }
    client.kv().compact(revision, true).await();
  }

  /** Waits until three requests in a row pass, because a compaction alone lets one through. */
  private static void awaitAccepted(Supplier<Reply<?>> request) {
    Eventually.succeeds(
        RetryLaterException.class,
        () -> {
          request.get().await();
          request.get().await();
          return request.get().await();
        });
  }

  private void start(Path program, String heap, String... flags)
      throws IOException, InterruptedException {
    server =
        new ServerProcess(
            program, directory.resolve("data"), Map.of("BALSA_JAVA_OPTS", heap), flags);
    server.start();
    client =
        BalsaClient.builder()
            .endpoints(Ports.url(server.clientPort()))
            .silenceLimit(Duration.ofMinutes(1))
            .requestTimeout(Duration.ofMinutes(1))
            .build();
  }

  private long keyCount() {
    return client.kv().get(Get.prefix("k/").countOnly()).await().count()
        + client.kv().get(Get.prefix("seen/").countOnly()).await().count();
  }

  private double metric(String name) throws IOException {
    URI page = URI.create(Ports.url(server.clientPort()) + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return Double.parseDouble(find("(?m)^" + name + " (\\S+)", in));
    }
  }

  /** The histogram begins with a full collection. */
  private long liveBytes() throws IOException {
    double unused = metric("balsa_heap_used_bytes"); // the first scrape loads classes
    String jcmd = ChildJvm.tool("jcmd");
    Process process =
        new ProcessBuilder(jcmd, Long.toString(server.pid()), "GC.class_histogram")
            .redirectErrorStream(true)
            .start();
    try (InputStream in = process.getInputStream()) {
      return Long.parseLong(find("(?m)^Total +\\d+ +(\\d+)", in));
    }
  }

  private static String find(String pattern, InputStream in) throws IOException {
    String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertTrue(found.find(), text);
    return found.group(1);
  }
}
