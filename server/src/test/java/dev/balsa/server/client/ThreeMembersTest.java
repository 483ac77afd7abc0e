package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Members of a cluster stop and return while a client uses it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreeMembersTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private EmbeddedBalsa balsa;
  private BalsaClient client;

  @BeforeAll
  void form() {
    balsa = EmbeddedBalsa.builder().members(3).listen().breakable().start();
  }

  @AfterAll
  void stop() {
    balsa.close();
  }

  @BeforeEach
  void connect() {
    client =
        BalsaClient.builder()
            .endpoints(balsa.endpoints().toArray(String[]::new))
            .requestTimeout(TIMEOUT)
            .reconnectPause(Duration.ofMillis(20), Duration.ofMillis(200))
            .build();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private EmbeddedMember awaitLeader() {
    return Eventually.present("a leader", balsa::leader);
  }

  /** Puts, and says whether it is certain that it happened. */
  private boolean put(String key, String value) {
    try {
      client.kv().put(key, value).await();
      return true;
    } catch (OutcomeUnknownException perhaps) {
      return false;
    }
  }

  @Test
  void aWatchDeliversExactlyOnceAcrossLeaderFailures() {
    Recorder seen = new Recorder();
    Watcher watcher = client.watches().listen(Watch.prefix("w/"), seen);
    long from = watcher.started().await();
    int acknowledged = 0;
    EmbeddedMember down = null;
    for (int i = 0; i < 200; i++) {
      if (i == 50 || i == 150) {
        down = awaitLeader();
        if (i == 50) {
          down.stop();
        } else {
          balsa.faults().kill(down);
        }
      } else if (i == 100) {
        down.start();
      }
      acknowledged += put("w/" + i % 7, "" + i) ? 1 : 0;
    }
    down.start();
    long last = client.kv().put("w/end", "").await().revision();
    Recorder history = new Recorder();
    client.watches().listen(Watch.prefix("w/").fromRevision(from), history);
    Eventually.value(
        "revision " + last,
        history::revisions,
        all -> !all.isEmpty() && all.get(all.size() - 1) >= last);
    assertTrue(history.changes().size() > acknowledged, "acknowledged " + acknowledged);
    assertEquals(history.changes(), seen.awaitChanges(history.changes().size()));
    assertEquals(history.revisions(), seen.revisions());
    assertEquals(List.copyOf(new TreeSet<>(seen.revisions())), seen.revisions());
    watcher.close();
  }

  @Test
  void leasesAndLocksOutliveTheirLeader() {
    Lease lease = client.leases().grant(Duration.ofSeconds(10)).await();
    HeldLock lock = client.locks().acquire("job", lease).await();
    EmbeddedMember leader = awaitLeader();
    balsa.faults().kill(leader);
    assertTrue(
        client
            .kv()
            .commit(Txn.when(lock.held()).then(Put.of("state", "mine")).idempotent())
            .await()
            .succeeded());
    Renewals.awaitNext(lease);
    assertTrue(lease.isAlive());
    leader.start();
    lock.close();
    lease.close();
  }

  @Test
  void theClientRecoversAfterAllMembersWereDown() {
    Recorder seen = Recorder.of(client, Watch.prefix("all/"));
    put("all/a", "1");
    balsa.members().forEach(EmbeddedMember::stop);
    seen.awaitDisconnect();
    var read = client.kv().get("all/a");
    List<Thread> starters =
        balsa.members().stream().map(member -> new Thread(member::start)).toList();
    starters.forEach(Thread::start);
    assertEquals("1", read.await(TIMEOUT).orElseThrow().valueText());
    client.kv().put(Put.of("all/b", "2").idempotent()).await();
    List<String> received = seen.awaitChanges(2);
    assertEquals("all/a=1", received.get(0));
    assertEquals("all/b=2", received.get(1));
    starters.forEach(ThreeMembersTest::join);
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void deadEndpointsDoNotAffectRequests() {
    String[] some = {"127.0.0.1:1", "127.0.0.1:2", balsa.endpoints().get(0)};
    try (BalsaClient mostlyDead =
        BalsaClient.builder().endpoints(some).requestTimeout(Duration.ofSeconds(20)).build()) {
      for (int i = 0; i < 50; i++) {
        mostlyDead.kv().put("k", "" + i).await();
      }
      assertEquals(50, mostlyDead.kv().get("k").await().orElseThrow().version());
    }
    client.kv().delete("k").await();
  }

  @Test
  void theMemberListIsSyncedAtTheConfiguredInterval() {
    try (BalsaClient other =
        BalsaClient.builder()
            .endpoints(balsa.endpoints().get(0))
            .requestTimeout(TIMEOUT)
            .syncMembers(Duration.ofMillis(50))
            .build()) {
      Eventually.value(
          "all endpoints", other::endpoints, known -> known.size() >= balsa.members().size());
    }
  }

  @Test
  void theMemberListReplacesTheEndpoints() {
    try (BalsaClient other = BalsaClient.connect(balsa.endpoints().get(0))) {
      assertEquals(balsa.members().size(), other.syncMembers().await().size());
      balsa.member(0).stop();
      other.kv().put(Put.of("synced", "1").idempotent()).await();
      assertEquals("1", other.kv().get("synced").await().orElseThrow().valueText());
      assertEquals(balsa.members().size(), other.endpoints().size());
      balsa.member(0).start();
    }
  }
}
