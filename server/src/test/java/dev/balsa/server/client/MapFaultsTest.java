package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.MapCache;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.interop.Subjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A {@link SharedMap} where it meets failures, users and the limits of a server. */
@Timeout(120)
class MapFaultsTest {

  private static final Duration MAX_REQUEST = Duration.ofSeconds(60);

  @Test
  void updatesTakeEffectOnceWhenTheLeaderDiesBeforeTheirResponse() {
    TransactionGate gate = new TransactionGate();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).breakable().start();
        BalsaClient client =
            balsa.clientBuilder().requestTimeout(MAX_REQUEST).interceptors(gate).build()) {
      SharedMap<Integer> stock = Stock.of(client);
      stock.put("bolt", 0).await();
      CompletableFuture<Void> executed = gate.close();
      List<Reply<Integer>> replies = new ArrayList<>();
      IntStream.range(0, 500).forEach(i -> replies.add(stock.compute("bolt", Stock::plusOne)));
      executed.join();
      balsa.faults().kill(Eventually.present("a leader", balsa::leader));
      gate.open();

      assertEquals(
          IntStream.rangeClosed(1, 500).boxed().toList(),
          replies.stream().map(Reply::await).toList());
      assertEquals(Optional.of(500), stock.get("bolt").await());
    }
  }

  @Test
  void aMemberThatIsCutOffGivesNoResultAndItsCacheLoadsAgainAfterACompaction() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().breakable().start()) {
      EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
      EmbeddedMember follower = balsa.member(balsa.members().indexOf(leader) == 0 ? 1 : 0);
      try (BalsaClient far = clientOf(follower).requestTimeout(Duration.ofSeconds(3)).build();
          BalsaClient near = clientOf(leader).requestTimeout(MAX_REQUEST).build()) {
        Stock.of(near).putAll(Map.of("bolt", 1, "nut", 1)).await();
        MapCache<Integer> cache =
            Eventually.succeeds(UnavailableException.class, () -> Stock.of(far).cache().await());
        balsa.faults().isolate(follower);
        Stock.of(near).remove("nut").await();
        Stock.of(near).put("bolt", 2).await();
        long revision = Stock.of(near).put("bolt", 3).await();
        near.kv().compact(revision).await();

        Reply<Void> waiting = cache.awaitRevision(revision);
        Reply<Integer> stale = Stock.of(far).compute("bolt", (id, old) -> old);
        assertThrows(BalsaException.class, stale::await);
        assertThrows(UnavailableException.class, waiting::await);
        balsa.faults().heal();
        Eventually.equal(Map.of("bolt", 3), cache::snapshot);
      }
    }
  }

  @Test
  void inAnOutageEveryWaitingWriteEndsWithoutAnEffectAndNoCacheIsHandedOut() {
    EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
    String endpoint = balsa.endpoints().get(0);
    balsa.close();
    try (BalsaClient client =
        BalsaClient.builder().endpoints(endpoint).requestTimeout(Duration.ofSeconds(1)).build()) {
      SharedMap<Integer> stock = Stock.of(client);
      List<Reply<?>> replies = new ArrayList<>(List.of(stock.cache()));
      for (int i = 0; i < 1_000; i++) { // with a timeout each, these would outlast the test's
        replies.add(stock.put("bolt", i));
        replies.add(stock.compute("nut", Stock::plusOne));
        replies.add(stock.put("id" + i, i));
      }
      replies.forEach(each -> assertThrows(UnavailableException.class, each::await));
    }
  }

  @Test
  void withoutAQuorumTheWaitingWritesOfARecordEndTogetherWhileLocalReadsSucceed() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().breakable().start();
        BalsaClient client =
            clientOf(balsa.member(0)).requestTimeout(Duration.ofSeconds(2)).build()) {
      Eventually.succeeds(BalsaException.class, () -> Stock.of(client).put("bolt", 0).await());
      balsa.faults().isolate(balsa.member(0));
      // With a timeout each, these would outlast the test's.
      List<Reply<Long>> puts =
          IntStream.range(0, 1_000).mapToObj(i -> Stock.of(client).put("bolt", i)).toList();
      Eventually.until(
          "the end of the last write",
          () -> {
            assertEquals(1, client.kv().get(Get.prefix("").serializable()).await().count());
            return puts.getLast().isDone();
          });
      puts.forEach(each -> assertThrows(BalsaException.class, each::await));
    }
  }

  @Test
  void writesStayWithinLowerLimitsOfTheServer() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("max-txn-ops", "5")
            .flag("max-request-bytes", "10000")
            .start()) {
      SharedMap<String> map = balsa.client().kv().map("m/", ValueCodec.text());
      Map<String, String> records =
          IntStream.range(0, 300)
              .boxed()
              .collect(Collectors.toMap(String::valueOf, i -> "x".repeat(20 * i)));
      map.putAll(records).await();
      assertEquals(records, map.asMap());

      List<Reply<String>> updates = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        String more = i == 29 || i == 11 ? "x".repeat(20_000) : "x";
        updates.add(map.compute("0", (id, old) -> old + more));
      }
      long refused =
          updates.stream().filter(it -> it.handle((value, e) -> e != null).join()).count();
      assertEquals(2, refused);
      assertEquals(Optional.of("x".repeat(28)), map.get("0").await());
    }
  }

  @Test
  void aForbiddenWriteFailsAloneAndAReaderStillLearnsThatAKeyExists() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("bcrypt-cost", "4").start()) {
      BalsaClient open = balsa.client();
      addRootAndAda(open);
      open.auth().allow("ada", new Auth.Grant(Auth.Access.READ, KeyRange.prefix("m/"))).await();
      open.auth().allow("ada", new Auth.Grant(Auth.Access.WRITE, KeyRange.prefix("m/1"))).await();
      open.kv().put("m/taken", "").await();
      open.auth().enable().await();
      try (BalsaClient ada = balsa.clientBuilder().user("ada", "secret").build()) {
        SharedMap<String> map = ada.kv().map("m/", ValueCodec.text());
        List<Reply<?>> replies = new ArrayList<>();
        for (int i = 100; i < 300; i++) {
          String id = "" + (i % 2 + 1) + i;
          replies.add(i % 3 == 0 ? map.put(id, "") : map.compute(id, (same, old) -> ""));
        }
        for (int i = 0; i < replies.size(); i += 2) {
          replies.get(i).await();
          assertThrows(NotAllowedException.class, replies.get(i + 1)::await);
        }
        assertFalse(ada.kv().putIfAbsent("m/taken", "").await());
        assertThrows(NotAllowedException.class, ada.kv().putIfAbsent("m/free", "")::await);
        assertTrue(ada.kv().putIfAbsent("m/1", "").await());
        assertEquals(1, ada.kv().get("m/1").await().orElseThrow().version());
      }
    }
  }

  @Test
  void anStmKeepsATimeToLiveThatIsSharedWithKeysOfOtherUsers() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("bcrypt-cost", "4").start()) {
      BalsaClient open = balsa.client();
      addRootAndAda(open);
      open.auth()
          .allow("ada", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("m/")))
          .await();
      long lease = open.leases().grant(Duration.ofDays(1)).await().id();
      open.kv().put(Put.of("secret", "").withLease(lease)).await();
      open.kv().put(Put.of("m/a", "").withLease(lease)).await();
      open.auth().enable().await();
      try (BalsaClient ada = balsa.clientBuilder().user("ada", "secret").build()) {
        SharedMap<String> map = ada.kv().map("m/", ValueCodec.text());
        for (Stm.Isolation each : Stm.Isolation.values()) {
          Stm.with(ada)
              .isolation(each)
              .run(
                  tx -> {
                    tx.put(map, "a", "first");
                    tx.put(map, "a", each.name());
                    return null;
                  });
          KeyValue stored = ada.kv().get("m/a").await().orElseThrow();
          assertEquals(each + " " + lease, stored.valueText() + " " + stored.lease());
        }
      }
    }
  }

  @Test
  @Needs(Program.ETCD)
  void aFullEtcdRemovesRecordsAmongPutsThatItRefuses() {
    try (var etcd = Subjects.etcdWithQuota(1_000_000);
        BalsaClient client =
            BalsaClient.builder().endpoints(etcd.endpoints()).requestTimeout(MAX_REQUEST).build()) {
      SharedMap<String> map = client.kv().map("m/", ValueCodec.text());
      map.putAll(LargeMapsTest.records("", 300, "")).await();
      String large = "x".repeat(100_000);
      assertThrows(
          BalsaException.class,
          () -> IntStream.range(0, 100).forEach(i -> map.put("large", large).await()));
      List<Reply<Long>> puts = new ArrayList<>();
      List<Reply<Boolean>> removals = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        puts.add(map.put("new" + i, ""));
        removals.add(map.remove("" + i));
      }
      puts.forEach(each -> assertThrows(BalsaException.class, each::await));
      removals.forEach(each -> assertTrue(each.await()));
    }
  }

  private static void addRootAndAda(BalsaClient open) {
    for (String name : List.of("root", "ada")) {
      open.auth().addUser(name, "secret").await();
      open.auth().addRole(name).await();
      open.auth().grantRole(name, name).await();
    }
  }

  private static BalsaClient.Builder clientOf(EmbeddedMember member) {
    return BalsaClient.builder().endpoints(member.endpoint());
  }
}
