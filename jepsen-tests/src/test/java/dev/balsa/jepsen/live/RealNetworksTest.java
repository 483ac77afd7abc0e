package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.Lease;
import dev.balsa.client.Maintenance.MemberStatus;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFault;
import dev.balsa.programs.cluster.ProxyProcess;
import dev.balsa.programs.cluster.Relay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The Java client with default settings behind real proxies and balancers. These tests show that
 * nothing fails; the simulated applications check how long it takes.
 */
@Tag("extended")
@EnabledOnOs(value = OS.LINUX, disabledReason = "finds the owners of sockets in /proc")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RealNetworksTest {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int ROUND_MILLIS = 100;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private LiveCluster cluster;
  private Path directory;
  private String key;

  @BeforeAll
  void startCluster(@TempDir Path temporary) throws Exception {
    directory = temporary;
    Path program = Path.of(System.getProperty("live.server", "../server/bin/balsa"));
    cluster = new LiveCluster(program.toAbsolutePath(), directory, 3, List.of(), null);
    cluster.start();
  }

  @BeforeEach
  void chooseKey() {
    key = UUID.randomUUID().toString();
  }

  @AfterEach
  void closeAndRepair() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  @AfterAll
  void stopCluster() throws IOException {
    cluster.close();
  }

  @ParameterizedTest(name = "{0}, leader: {1}")
  @CsvSource({"FREEZE,false", "FREEZE,true", "ISOLATE,true", "KILL,true"})
  void losingOneOfThreeEndpointsFailsNoRequestAndNoWatch(MemberFault fault, boolean leader)
      throws Exception {
    int victim = member(leader);
    BalsaClient client = connect(cluster.clientPorts());
    BalsaClient watching = connect(List.of(cluster.clientPort(victim)));
    var event = watch(watching);
    watching.setEndpoints(client.endpoints());
    assertServes(client, 1);
    inject(fault, victim);
    assertServes(client, 3);
    assertArrives(event, client);
  }

  @ParameterizedTest
  @CsvSource({"tcp,ISOLATE", "tcp,FREEZE", "http,ISOLATE", "http,FREEZE"})
  @Needs(Program.HAPROXY)
  void aClientWithOneAddressLeavesAUselessMember(String mode, MemberFault fault) throws Exception {
    int victim = member(false);
    List<Integer> victimFirst = new ArrayList<>(cluster.clientPorts());
    Collections.rotate(victimFirst, -victim);
    BalsaClient client = connect(open(ProxyProcess.haproxy(directory, victimFirst, mode)).ports());
    Lease lease = client.leases().grant(TTL).await();
    var event = watch(client);
    inject(fault, victim);
    assertServes(client, TTL.toSeconds() + 1);
    assertArrives(event, client);
    assertTrue(lease.isAlive());
  }

  @Test
  @Needs(Program.NGINX)
  void theProxyOfADeadMemberFailsNoRequest() throws Exception {
    int victim = member(false);
    BalsaClient client = connect(nginx(""));
    assertServes(client, 1);
    inject(MemberFault.KILL, victim);
    assertServes(client, 10);
  }

  @Test
  @Needs(Program.NGINX)
  void aRoutineGoAwayFailsNoWrite() throws Exception {
    BalsaClient client = connect(nginx("keepalive_requests 100;"));
    for (int round = 0; round < 60; round++) {
      Stream.generate(() -> client.kv().put(key, "")).limit(16).toList().forEach(Reply::await);
    }
    assertEquals(60 * 16, version(client));
  }

  @Test
  @Needs(Program.NGINX)
  void aQuietWatchSurvivesACompactionBehindAProxyThatCutsIdleStreams() throws Exception {
    var event = watch(connect(nginx("grpc_read_timeout 4s;")));
    BalsaClient direct = connect(cluster.clientPorts());
    assertServes(direct, 1);
    long revision = direct.kv().put(key, "").await().header().revision();
    assertServes(direct, 5);
    direct.kv().compact(revision).await();
    assertServes(direct, 5);
    assertArrives(event, direct);
  }

  @Test
  @Needs(Program.NGINX)
  void aWatchGoesOnWhenANatForgetsItsConnectionAfterAGoAway() throws Exception {
    int proxy = nginx("keepalive_requests 50;").get(0);
    Relay nat = open(new Relay(() -> proxy));
    BalsaClient client = connect(List.of(nat.port()));
    var event = watch(client);
    Eventually.until(
        "another connection",
        () -> {
          client.kv().get(key).await();
          return nat.connections() != 1;
        });
    nat.forget(0);
    assertArrives(event, client);
  }

  /**
   * A change of the leader may reorder writes, and a busy machine can stall the leader for long
   * enough. So the order is judged in the first round without an election.
   */
  @Test
  void oneThreadsWritesKeepTheirOrderThroughPausesOfItsServer() throws Exception {
    List<Long> terms = new ArrayList<>(List.of(term()));
    for (int round = 0; round < 3; round++) {
      List<Long> revisions = writeThroughPauses(member(false));
      terms.add(term());
      if (terms.get(round).equals(terms.get(round + 1))) {
        assertEquals(revisions.stream().sorted().toList(), revisions);
        return;
      }
    }
    fail("the pauses of a follower cause elections; the terms were " + terms);
  }

  /** Returns the revisions in the order of the calls. Each write must count once. */
  private List<Long> writeThroughPauses(int member) throws Exception {
    chooseKey();
    BalsaClient client = patient(cluster.clientPort(member));
    List<Reply<PutResult>> puts = new ArrayList<>();
    for (int pause = 0; pause < 5; pause++) {
      MemberFault.FREEZE.begin(cluster, member);
      keepWriting(client, 400 + 100 * pause, puts);
      MemberFault.FREEZE.end(cluster, member);
      keepWriting(client, 400, puts);
    }
    List<Long> revisions = puts.stream().map(each -> each.await().revision()).toList();
    assertEquals(puts.size(), version(client));
    return revisions;
  }

  private long term() {
    return patient(cluster.clientPort(0)).kv().put("term", "").await().header().raftTerm();
  }

  private void keepWriting(BalsaClient client, long millis, List<Reply<PutResult>> puts) {
    for (var end = after(millis); !end.isDone(); after(1).join()) {
      puts.add(client.kv().put(key, ""));
    }
  }

  @Test
  void aLargeListArrivesOverASlowLink() throws Exception {
    BalsaClient direct = connect(cluster.clientPorts());
    for (int i = 0; i < 50; i++) {
      direct.kv().put(key + i, "v".repeat(100_000)).await();
    }
    Relay link = slowLink(250_000);
    assertEquals(50, patient(link.port()).kv().get(Get.prefix(key)).await().kvs().size());
    assertTrue(link.connections() <= 3, link.connections() + " connections");
  }

  @Test
  void aLargePutArrivesOverASlowLink() throws Exception {
    Relay link = slowLink(100_000);
    patient(link.port()).kv().put(key, "v".repeat(1_000_000)).await();
    assertEquals(1, version(connect(cluster.clientPorts())));
    // Nothing arrives during an upload, so the client opens spares, with pauses that double.
    assertTrue(link.connections() <= 8, link.connections() + " connections");
  }

  /**
   * Reads and writes for a while; all must succeed, and each write must count once. The load waits
   * for its responses, so that it cannot overwhelm a busy machine.
   */
  private void assertServes(BalsaClient client, long seconds) {
    String own = key + UUID.randomUUID();
    long writes = 0;
    for (var end = after(seconds * 1_000); !end.isDone(); ) {
      List<CompletableFuture<?>> round = new ArrayList<>(List.of(after(ROUND_MILLIS)));
      for (int i = 0; i < cluster.size(); i++) {
        round.add(client.kv().get(own));
        round.add(client.kv().put(own, ""));
        writes++;
      }
      round.forEach(CompletableFuture::join);
    }
    assertEquals(writes, client.kv().get(own).await().orElseThrow().version());
  }

  private static CompletableFuture<Void> after(long millis) {
    return new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
  }

  private long version(BalsaClient client) {
    return client.kv().get(key).await().orElseThrow().version();
  }

  /** Returns the first value of a quiet key, or the end of its watch. */
  private CompletableFuture<Object> watch(BalsaClient client) {
    CompletableFuture<String> value = new CompletableFuture<>();
    Watcher watcher =
        client
            .watches()
            .listen(
                Watch.key("quiet/" + key),
                batch -> value.complete(batch.events().get(0).kv().valueText()));
    watcher.started().await();
    return CompletableFuture.anyOf(value, watcher.ended());
  }

  private void assertArrives(CompletableFuture<Object> event, BalsaClient writer) throws Exception {
    writer.kv().put("quiet/" + key, "news").await();
    assertEquals("news", event.get(10, TimeUnit.SECONDS));
  }

  /** Waits until all members serve, and returns the leader or a follower. */
  private int member(boolean leader) {
    int found = 0;
    for (int member = 0; member < cluster.size(); member++) {
      BalsaClient client = patient(cluster.clientPort(member));
      client.kv().get(key).await();
      MemberStatus status = client.maintenance().status(cluster.endpoint(member)).await();
      found = (status.leaderId() == status.header().memberId()) == leader ? member : found;
    }
    return found;
  }

  private void inject(MemberFault fault, int member) throws Exception {
    fault.begin(cluster, member);
    opened.push(
        () -> {
          fault.end(cluster, member);
          patient(cluster.clientPort(member)).kv().get(key).await();
        });
  }

  private Relay slowLink(long bytesPerSecond) {
    Relay link = open(new Relay(() -> cluster.clientPort(0)));
    link.limit(bytesPerSecond);
    return link;
  }

  private List<Integer> nginx(String directives) throws Exception {
    return open(ProxyProcess.nginx(directory, cluster.clientPorts(), directives)).ports();
  }

  private BalsaClient connect(List<Integer> ports) {
    return open(BalsaClient.connect(ports.stream().map(Ports::url).toArray(String[]::new)));
  }

  private BalsaClient patient(int port) {
    return open(BalsaClient.builder().endpoints(Ports.url(port)).requestTimeout(PATIENCE).build());
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }
}
