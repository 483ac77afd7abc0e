package dev.balsa.tools.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.embedded.EmbeddedBalsa;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class UndoTest {

  @AutoClose private static EmbeddedBalsa balsa;
  private static BalsaClient client;

  @BeforeAll
  static void start() {
    balsa = EmbeddedBalsa.start();
    client = balsa.client();
  }

  private final TreeMap<String, String> left = new TreeMap<>();

  private static long now() {
    return client.kv().get(Get.key("any").countOnly()).await().header().revision();
  }

  private static List<Difference> since(BalsaClient caller, String prefix, long revision) {
    List<Difference> all = new ArrayList<>();
    new Comparison(caller, KeyRange.prefix(prefix), revision, now()).forEachRemaining(all::add);
    return all;
  }

  private Undo undo(BalsaClient caller, List<Difference> differences, boolean withoutLeases) {
    left.clear();
    Undo undo = new Undo(caller, 128, withoutLeases, (key, why) -> left.put(key.utf8(), why));
    differences.forEach(undo::add);
    undo.flush();
    return undo;
  }

  private static Map<String, String> stored(String prefix) {
    TreeMap<String, String> all = new TreeMap<>();
    for (KeyValue kv : client.kv().get(Get.prefix(prefix)).await().kvs()) {
      all.put(kv.keyText(), kv.valueText());
    }
    return all;
  }

  @Test
  void keepsConcurrentWritesAndUndoesTheRest() {
    for (int i = 0; i < 300; i++) {
      client.kv().put("busy/" + i, "old").await();
    }
    final long then = now();
    client.kv().delete(Delete.prefix("busy/")).await();
    List<Difference> differences = since(client, "busy/", then);
    client.kv().put("busy/7", "mine").await();
    client.kv().put("busy/250", "mine").await();
    Undo undo = undo(client, differences, false);
    assertEquals(298, undo.done(Difference.Kind.DELETED));
    String why = "another client has changed it meanwhile";
    assertEquals(new TreeMap<>(Map.of("busy/7", why, "busy/250", why)), left);
    assertEquals("mine", stored("busy/").get("busy/7"));
    assertEquals(
        2, undo(client, since(client, "busy/", then), false).done(Difference.Kind.CHANGED));
    assertEquals(List.of(), since(client, "busy/", then));
  }

  @Test
  void anAlreadyRevertedKeyCountsAsDone() {
    client.kv().put("twice", "old").await();
    final long then = now();
    client.kv().put("twice", "new").await();
    List<Difference> differences = since(client, "twice", then);
    undo(client, differences, false);
    assertEquals(1, undo(client, differences, false).done(Difference.Kind.CHANGED));
    assertEquals("{}", left.toString());
  }

  @Test
  void keysKeepTheirLeasesOrReportThatTheLeaseIsGone() {
    long alive = client.leases().grantUnattended(Duration.ofHours(1)).await();
    long gone = client.leases().grantUnattended(Duration.ofHours(1)).await();
    client.kv().put(Put.of("lease/alive", "a").withLease(alive)).await();
    client.kv().put(Put.of("lease/gone", "g").withLease(gone)).await();
    final long then = now();
    client.kv().delete(Delete.key("lease/alive")).await();
    client.leases().revoke(gone).await();
    undo(client, since(client, "lease/", then), false);
    assertEquals("{lease/alive=a}", stored("lease/").toString());
    assertEquals(alive, client.kv().get("lease/alive").await().orElseThrow().lease());
    assertEquals("{lease/gone=its lease " + Long.toHexString(gone) + " is gone}", left.toString());
    assertEquals(
        1, undo(client, since(client, "lease/", then), true).done(Difference.Kind.DELETED));
    assertEquals("{lease/alive=a, lease/gone=g}", stored("lease/").toString());
    assertEquals(
        0, undo(client, since(client, "lease/", then), true).done(Difference.Kind.CHANGED));
  }

  @Test
  void aSkippedKeyIsReportedOnceDespiteRetries() {
    long ending = client.leases().grantUnattended(Duration.ofHours(1)).await();
    client.kv().put("once/written", "old").await();
    client.kv().put(Put.of("once/leased", "old").withLease(ending)).await();
    final long then = now();
    client.kv().put("once/written", "new").await();
    client.kv().put("once/leased", "new").await();
    List<String> named = new ArrayList<>();
    Undo undo = new Undo(client, 128, false, (key, why) -> named.add(key.utf8()));
    since(client, "once/", then).forEach(undo::add);
    client.kv().put("once/written", "mine").await();
    client.leases().revoke(ending).await();
    undo.flush();
    assertEquals(List.of("once/written", "once/leased"), named);
  }

  @Test
  void largeValuesAreSplitIntoTransactionsWithinTheSizeLimit() {
    String large = "x".repeat(700_000);
    for (int i = 0; i < 5; i++) {
      client.kv().put("large/" + i, large + i).await();
    }
    final long then = now();
    client.kv().delete(Delete.prefix("large/")).await();
    assertEquals(
        5, undo(client, since(client, "large/", then), false).done(Difference.Kind.DELETED));
    assertEquals(large + 4, stored("large/").get("large/4"));
  }

  @Test
  void theLeasesOfOthersDoNotStopAUserWithOnePrefix() {
    try (EmbeddedBalsa secured = EmbeddedBalsa.builder().flag("bcrypt-cost", "4").start()) {
      BalsaClient root = secured.client();
      Map<String, Long> leases = new TreeMap<>();
      for (String key : List.of("app/own", "app/gone", "app/shared")) {
        leases.put(key, root.leases().grantUnattended(Duration.ofHours(1)).await());
        root.kv().put(Put.of(key, "old").withLease(leases.get(key))).await();
      }
      root.kv().put(Put.of("foreign", "").withLease(leases.get("app/shared"))).await();
      final long now = root.kv().delete(Delete.prefix("app/")).await().header().revision();
      root.leases().revoke(leases.get("app/gone")).await();
      Auth auth = root.auth();
      auth.addUser("root", "r").await();
      auth.grantRole("root", "root").await();
      auth.addUser("ann", "a").await();
      auth.addRole("app").await();
      auth.allow("app", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("app/"))).await();
      auth.grantRole("ann", "app").await();
      auth.enable().await();
      try (BalsaClient ann = secured.clientBuilder().user("ann", "a").build()) {
        List<Difference> all = new ArrayList<>();
        new Comparison(ann, KeyRange.prefix("app/"), now - 1, now).forEachRemaining(all::add);
        assertEquals(1, undo(ann, all, false).done(Difference.Kind.DELETED));
        assertTrue(left.get("app/gone").endsWith("is gone"), left.toString());
        assertTrue(left.get("app/shared").contains("permission denied"), left.toString());
        undo(ann, all, true);
        assertEquals(
            List.of(0L, leases.get("app/own")),
            ann.kv().get(Get.prefix("app/")).await().kvs().stream().map(KeyValue::lease).toList());
      }
    }
  }

  @Test
  void undoesPermittedKeysAndReportsTheRest() {
    try (EmbeddedBalsa secured = EmbeddedBalsa.start()) {
      BalsaClient root = secured.client();
      Op[] puts = new Op[20];
      for (int i = 0; i < puts.length; i++) {
        puts[i] = Put.of("app/" + (i < 10 ? "mine/" : "theirs/") + i, "old");
      }
      final long then = root.kv().commit(Txn.of(puts)).await().header().revision();
      final long now = root.kv().delete(Delete.prefix("app/")).await().header().revision();
      Auth auth = root.auth();
      auth.addUser("root", "r").await();
      auth.grantRole("root", "root").await();
      auth.addUser("ann", "a").await();
      auth.addRole("app").await();
      auth.allow("app", new Auth.Grant(Auth.Access.READ, KeyRange.prefix("app/"))).await();
      auth.allow("app", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("app/mine/")))
          .await();
      auth.grantRole("ann", "app").await();
      auth.enable().await();
      try (BalsaClient ann = secured.clientBuilder().user("ann", "a").build()) {
        List<Difference> all = new ArrayList<>();
        new Comparison(ann, KeyRange.prefix("app/"), then, now).forEachRemaining(all::add);
        assertEquals(10, undo(ann, all, false).done(Difference.Kind.DELETED));
        assertEquals(10, left.size());
        assertTrue(left.get("app/theirs/15").contains("permission denied"), left.toString());
      }
    }
  }
}
