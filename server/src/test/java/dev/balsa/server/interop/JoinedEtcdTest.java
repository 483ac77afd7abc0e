package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Put;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A Balsa member joins the cluster of a real etcd, first as a learner, then as a voter. {@code
 * -Dinterop.seed=} repeats a failure; to test another release of etcd, put it first on the {@code
 * PATH}.
 */
@Needs({Program.ETCD, Program.ETCDCTL})
class JoinedEtcdTest {
  private static final int ATTEMPTS = 5_000;
  private static final Pattern HEADER = Pattern.compile("\"header\":\\{\"revision\":(\\d+)");
  private static final int REQUESTS = Integer.getInteger("interop.join-requests", 200);
  private static final Duration HEARTBEAT = Duration.ofMillis(100);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  private final long seed = Long.getLong("interop.seed", ThreadLocalRandom.current().nextLong());
  private final HttpClient http = HttpClient.newHttpClient();
  private EtcdProcess etcd;
  private Etcdctl etcdctl;
  private WireClient client;

  @BeforeEach
  void start() {
    etcd = EtcdProcess.start("--bcrypt-cost=4");
    etcdctl = new Etcdctl(etcd.endpoint());
    client = new WireClient(etcd.clientPort());
  }

  @AfterEach
  void stop() {
    client.close();
    etcd.close();
  }

  private BalsaSubject join() {
    return join(settings -> {});
  }

  private BalsaSubject join(Consumer<BalsaConfig.Builder> further) {
    return BalsaSubject.start(
        HEARTBEAT,
        ELECTION_TIMEOUT,
        settings -> {
          further.accept(settings);
          String own = settings.build().initialAdvertisePeerUrls().get(0).toString();
          run("member", "add", "balsa", "--learner", "--peer-urls=" + own);
          settings
              .set(MemberSettings.NAME, "balsa")
              .set(ClusterSettings.INITIAL_CLUSTER_STATE, "existing")
              .set(
                  ClusterSettings.INITIAL_CLUSTER,
                  "default=http://127.0.0.1:" + etcd.peerPort() + ",balsa=" + own);
        });
  }

  private String run(String... command) {
    Etcdctl.Output output = etcdctl.run(command);
    assertEquals(0, output.exit(), output.err());
    return output.out();
  }

  /** Waits until both have come equally far, and compares everything. */
  private void assertAlike(Subject one, Subject other) throws Exception {
    String expected = hash(one, 0);
    String actual = hash(other, 0); // older releases hash no revision that is the compacted one
    // Either may still be behind; who never catches up has other data.
    for (int i = 0; i < ATTEMPTS && revision(actual) != revision(expected); i++) {
      expected = hash(one, 0);
      actual = hash(other, 0);
    }
    assertEquals(plain(expected), plain(actual), "-Dinterop.seed=" + seed);
  }

  /** -1 for an answer that is no hash. */
  private static long revision(String hash) {
    Matcher header = HEADER.matcher(hash);
    return header.find() ? Long.parseLong(header.group(1)) : -1;
  }

  /** Older releases do not say which revision they have hashed. */
  private static String plain(String hash) {
    return hash.strip().replaceAll(",\"hash_revision\":\\d+", "");
  }

  private String hash(Subject subject, long revision) throws IOException, InterruptedException {
    return page(subject, "/members/hashkv", "{\"revision\":" + revision + "}");
  }

  private String page(Subject subject, String path, String body)
      throws IOException, InterruptedException {
    URI page = URI.create("http://127.0.0.1:" + subject.peerPort() + path);
    HttpRequest request =
        HttpRequest.newBuilder(page)
            .method("GET", HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  @Test
  void aLearnerIsALiveCopyOfEverythingThatUsersDo() throws Exception {
    // What was there before it joined comes as the log has it, from the first entry on.
    RandomLoad before = new RandomLoad(seed, List.of(client));
    before.run(REQUESTS);
    try (BalsaSubject balsa = join();
        WireClient copy = new WireClient(balsa.clientPort())) {
      assertAlike(etcd, balsa);
      try (EtcdUsers users = EtcdUsers.make(etcd)) {
        RandomLoad load = new RandomLoad(seed + 1, users.clients());
        for (int pause = 0; pause < 3; pause++) {
          load.run(REQUESTS);
          assertAlike(etcd, balsa);
        }
      }
      Reply denied = WireClient.await(copy.send(serializable()));
      assertTrue(denied.text().contains("user name is empty"), denied.toString());
    }
  }

  @Test
  @Tag("extended")
  void compactedEntriesArriveAsASnapshot() throws Exception {
    stop();
    etcd = EtcdProcess.start("--snapshot-count=100");
    etcdctl = new Etcdctl(etcd.endpoint());
    client = new WireClient(etcd.clientPort());
    new RandomLoad(seed, List.of(client)).run(REQUESTS);
    // An etcd keeps 5,000 entries behind its last snapshot.
    List<CompletableFuture<Reply>> puts = new ArrayList<>();
    for (int i = 0; i < 5_500; i++) {
      ByteString key = ByteString.copyFromUtf8("many/" + i % 50);
      puts.add(client.send(PutRequest.newBuilder().setKey(key).setValue(key).build()));
    }
    puts.forEach(put -> assertTrue(WireClient.await(put).isOk()));
    try (BalsaSubject balsa = join()) {
      assertAlike(etcd, balsa);
      new RandomLoad(seed + 1, List.of(client)).run(REQUESTS);
      assertAlike(etcd, balsa);
      String members = page(balsa, "/members", "");
      assertTrue(members.contains("\"name\":\"default\""), members);
    }
  }

  /**
   * Makes Balsa's member a voter, as soon as the leader finds that it has the log; gives its id.
   */
  private String promote(Subject balsa) {
    String listed =
        run("member", "list").lines().filter(line -> line.contains("balsa")).findFirst().get();
    String id = listed.split(",", -1)[0];
    Etcdctl.Output promoted =
        Eventually.value(
            "the learner catches up",
            () -> etcdctl.run("member", "promote", id),
            output -> output.exit() == 0 || !output.err().contains("in sync with leader"));
    assertEquals(0, promoted.exit(), promoted.err());
    Etcdctl through = new Etcdctl(balsa.endpoint());
    Eventually.until(
        "it applies its promotion",
        () -> !through.run("get", "k").err().contains("not supported for learner"));
    return id;
  }

  @Test
  @Tag("extended")
  void aMemberLeadsEtcdsAndBringsAFreshOneUpToDate() throws Exception {
    try (BalsaSubject balsa =
            join(
                settings ->
                    settings
                        .set(MemberSettings.SNAPSHOT_COUNT, 50L)
                        .set(MemberSettings.SNAPSHOT_CATCHUP_ENTRIES, 10L));
        WireClient there = new WireClient(balsa.clientPort())) {
      String id = promote(balsa);
      run("move-leader", id);
      Etcdctl through = new Etcdctl(balsa.endpoint());
      refusesToPromote(id, through);
      assertEquals("OK\n", run("put", "k", "through the etcd that follows"));
      assertEquals("k\nthrough the etcd that follows\n", through.run("get", "k").out());
      String lease = run("lease", "grant", "600").split(" ", -1)[1];
      assertTrue(run("lease", "keep-alive", "--once", lease).contains("TTL(600)"));
      assertTrue(run("lease", "timetolive", lease).contains("granted with TTL(600s)"));
      new RandomLoad(seed, List.of(client, there)).forSeveral().run(REQUESTS);
      assertAlike(balsa, etcd);
      try (EtcdProcess fresh = EtcdProcess.join(url -> invite(through, url, balsa))) {
        new RandomLoad(seed + 1, List.of(client, there)).forSeveral().run(REQUESTS);
        assertAlike(balsa, fresh);
        assertAlike(balsa, etcd);
        assertTrue(etcd.isAlive() && fresh.isAlive());
      }
    }
  }

  /** etcd would not remove Balsa's checkpoints, so each new leader starts the time again. */
  @Test
  @Tag("extended")
  void aLeaseIsNeverCutShortWhileEtcdAndAMemberLeadInTurn() throws Exception {
    stop();
    etcd = EtcdProcess.start("--experimental-enable-lease-checkpoint");
    etcdctl = new Etcdctl(etcd.endpoint());
    client = new WireClient(etcd.clientPort());
    String etcdId = run("member", "list").split(",", -1)[0];
    try (BalsaSubject balsa = join();
        BalsaClient there = BalsaClient.builder().endpoints(balsa.endpoint()).build()) {
      String balsaId = promote(balsa);
      run("move-leader", balsaId);
      long lease = there.leases().grantUnattended(Duration.ofSeconds(20)).await();
      there.kv().put(Put.of("token", "").withLease(lease)).await();
      Eventually.value(
          "seven seconds of the lease pass",
          () -> there.leases().info(lease).await().remainingSeconds(),
          seen -> seen <= 13);
      assertEquals(0, new Etcdctl(balsa.endpoint()).run("move-leader", etcdId).exit());
      long renewedNanos = System.nanoTime();
      assertTrue(run("lease", "keep-alive", "--once", Long.toHexString(lease)).contains("TTL(20)"));
      run("move-leader", balsaId);
      Eventually.until("the lease expires", () -> there.kv().get("token").await().isEmpty());
      assertTrue(System.nanoTime() - renewedNanos >= Duration.ofSeconds(20).toNanos());
      assertAlike(balsa, etcd);
    }
  }

  private void refusesToPromote(String voter, Etcdctl through) {
    String[] add = {"member", "add", "away", "--learner", "--peer-urls=http://127.0.0.1:1"};
    // etcdctl puts a space before an id of 15 digits.
    String learner = invite(through, add).split(" +", -1)[1];
    String index = status(through).split(", ", -1)[7];
    String voting = etcdctl.run("member", "promote", voter).err();
    assertTrue(voting.contains("etcdserver: can only promote a learner member"), voting);
    String lagging = etcdctl.run("member", "promote", learner).err();
    assertTrue(lagging.contains("which is in sync with leader"), lagging);
    assertEquals(index, status(through).split(", ", -1)[7], "nothing was proposed");
    through.run("member", "remove", learner);
  }

  private static String status(Etcdctl through) {
    return through.run("endpoint", "status").out();
  }

  @Test
  @Tag("extended")
  void aMemberThatTheEtcdCannotDialVotesAndTakesWrites() throws Exception {
    List<Relay> ways = new ArrayList<>();
    try (BalsaSubject balsa =
        join(
            settings -> {
              ways.add(proxied(settings));
              ways.get(0).cut();
            })) {
      promote(balsa);
      Etcdctl through = new Etcdctl(balsa.endpoint());
      assertEquals("OK\n", through.run("put", "k", "through balsa").out());
      assertEquals("k\nthrough balsa\n", run("get", "k"));
      String[] add = {"member", "add", "third", "--learner", "--peer-urls=http://127.0.0.1:1"};
      assertTrue(invite(through, add).startsWith("Member "), "the two count as connected");
    } finally {
      ways.forEach(Relay::close);
    }
  }

  @Test
  @Tag("extended")
  void anEtcdThatCannotWinDoesNotKeepAMemberWithMoreOfTheLogFromLeading() throws Exception {
    List<Relay> ways = new ArrayList<>();
    try (BalsaSubject balsa = join(settings -> ways.add(proxied(settings)));
        Relay toEtcd = ways.get(0);
        WireClient there = new WireClient(balsa.clientPort())) {
      run("move-leader", promote(balsa));
      assertTrue(WireClient.await(there.send(PUT)).isOk());
      toEtcd.dropResponses();
      CompletableFuture<Reply> unseen = there.send(PUT);
      // Until the etcd stands for election, without the last entry.
      Eventually.until("no leader", () -> !metrics(balsa).contains("etcd_server_has_leader 1"));
      toEtcd.restore();
      toEtcd.drop();
      Reply later = WireClient.await(there.send(PUT));
      assertTrue(later.isOk(), later.toString());
      assertTrue(WireClient.await(unseen).isOk());
    }
  }

  /** Other members reach it over a proxy only. */
  private static Relay proxied(BalsaConfig.Builder settings) {
    Relay proxy = new Relay(settings.build().listenPeerUrls().get(0).getPort());
    List<URI> urls = List.of(URI.create("http://127.0.0.1:" + proxy.port()));
    settings.set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, urls);
    return proxy;
  }

  private String metrics(Subject subject) throws IOException, InterruptedException {
    URI page = URI.create("http://127.0.0.1:" + subject.clientPort() + "/metrics");
    HttpRequest request = HttpRequest.newBuilder(page).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private static String invite(Etcdctl through, String... add) {
    Etcdctl.Output added =
        Eventually.value(
            "a healthy cluster",
            () -> through.run(add),
            output -> output.exit() == 0 || !output.err().contains("unhealthy"));
    assertEquals(0, added.exit(), added.err());
    return added.out();
  }

  /** Adds a member as soon as the cluster counts as healthy, 5 seconds after a connection. */
  private String invite(Etcdctl through, String url, Subject balsa) {
    invite(through, "member", "add", "fresh", "--learner", "--peer-urls=" + url);
    return "default=http://127.0.0.1:%d,balsa=http://127.0.0.1:%d,fresh=%s"
        .formatted(etcd.peerPort(), balsa.peerPort(), url);
  }

  private static RangeRequest serializable() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setSerializable(true)
        .build();
  }

  @Test
  @Tag("extended")
  void aPromotedMemberTakesWritesReadsLeasesAndChangesOfMembers() throws Exception {
    try (BalsaSubject balsa = join();
        WireClient there = new WireClient(balsa.clientPort())) {
      promote(balsa);
      Etcdctl through = new Etcdctl(balsa.endpoint());
      assertEquals("OK\n", through.run("put", "k", "through balsa").out());
      assertEquals("k\nthrough balsa\n", run("get", "k"));
      assertEquals("OK\n", run("put", "k", "through etcd"));
      assertEquals("k\nthrough etcd\n", through.run("get", "k").out());
      String lease = through.run("lease", "grant", "600").out().split(" ", -1)[1];
      assertTrue(through.run("lease", "keep-alive", "--once", lease).out().contains("TTL(600)"));
      assertTrue(
          through.run("lease", "timetolive", lease).out().contains("granted with TTL(600s)"));
      new RandomLoad(seed, List.of(client, there)).forSeveral().run(REQUESTS);
      assertAlike(etcd, balsa);
      assertAlike(balsa, etcd);
      EtcdUsers.make(etcd).close();
      try (WireClient byEtcd = EtcdUsers.rootBy(etcd, balsa);
          WireClient byBalsa = EtcdUsers.rootBy(balsa, etcd)) {
        for (WireClient loggedInElsewhere : List.of(byEtcd, byBalsa)) {
          Reply put = WireClient.await(loggedInElsewhere.send(PUT));
          assertTrue(put.isOk(), put.toString());
        }
      }
    }
  }
}
