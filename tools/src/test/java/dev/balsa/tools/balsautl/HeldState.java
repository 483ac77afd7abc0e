package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.LeaseInfo;
import dev.balsa.client.Maintenance.Hash;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchIterator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The state of a server, etcd or Balsa, as seen through its API; also makes random changes. */
final class HeldState implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int PAGE = 5_000;
  private static final int PUTS_PER_TXN = 100;
  private static final int DEFAULT_KEYS = 5_000;

  private final String endpoint;
  private final BalsaClient client;
  private final int keys;

  HeldState(int port) {
    this(port, DEFAULT_KEYS);
  }

  /**
   * @param keys number of keys for the random changes
   */
  HeldState(int port, int keys) {
    this.keys = keys;
    endpoint = "127.0.0.1:" + port;
    client = BalsaClient.builder().endpoints(endpoint).requestTimeout(TIMEOUT).build();
  }

  /** Puts every key once. */
  void fill(Random random) {
    for (int first = 0; first < keys; first += PUTS_PER_TXN) {
      put(random, IntStream.range(first, Math.min(keys, first + PUTS_PER_TXN)));
    }
  }

  /** Puts and deletes keys in transactions with dozens of operations. */
  void change(Random random, int transactions) {
    for (int i = 0; i < transactions; i++) {
      int first = random.nextInt(keys);
      put(random, IntStream.range(0, 60).map(k -> first + k * 7));
      if (random.nextInt(4) == 0) {
        int from = random.nextInt(keys);
        delete(key(from), key(from + 20));
      }
    }
  }

  private void put(Random random, IntStream numbers) {
    client.kv().commit(Txn.of(numbers.mapToObj(n -> put(random, n)).toArray(Op[]::new))).await();
  }

  private static Put put(Random random, int number) {
    byte[] value = new byte[random.nextInt(100) == 0 ? random.nextInt(20_000) : random.nextInt(80)];
    random.nextBytes(value);
    return Put.of(Bytes.of(key(number)), Bytes.of(value));
  }

  private static String key(int number) {
    return String.format("/key/%06d", number);
  }

  void put(String key, String value, long lease) {
    client.kv().put(Put.of(key, value).withLease(lease)).await();
  }

  void delete(String from, String to) {
    client.kv().delete(Delete.range(KeyRange.between(Bytes.of(from), Bytes.of(to)))).await();
  }

  void lease(long id, long ttlSeconds) {
    LeaseGrantRequest lease = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
    client.raw().write(LeaseGrpc.getLeaseGrantMethod(), lease).await();
  }

  void compact(long revision) {
    client.kv().compact(revision, true).await();
  }

  long revision() {
    return client.kv().get(Get.key("any").countOnly()).await().header().revision();
  }

  /** All keys with all their metadata at a revision. */
  List<KeyValue> keys(long revision) {
    List<KeyValue> all = new ArrayList<>();
    KeyRange rest = KeyRange.all();
    for (boolean more = true; more; ) {
      GetResult page = client.kv().get(Get.range(rest).atRevision(revision).limit(PAGE)).await();
      all.addAll(page.kvs());
      more = page.more();
      rest = more ? KeyRange.from(all.get(all.size() - 1).key().plus("\0")) : rest;
    }
    return all;
  }

  /** All events between two revisions, as a watcher receives them. */
  List<WatchEvent> events(long from, long to) {
    List<WatchEvent> events = new ArrayList<>();
    try (WatchIterator watch =
        client.watches().iterate(Watch.range(KeyRange.all()).fromRevision(from))) {
      while (events.isEmpty() || events.get(events.size() - 1).revision() < to) {
        events.addAll(watch.poll(TIMEOUT).orElseThrow().events());
      }
    }
    return events;
  }

  /** TTL and keys by lease ID. */
  SortedMap<Long, String> leases() {
    SortedMap<Long, String> all = new TreeMap<>();
    for (long id : client.leases().list().await()) {
      LeaseInfo lease = client.leases().info(id).await();
      all.put(
          id,
          lease.grantedSeconds() + " " + lease.keys().stream().map(Bytes::utf8).sorted().toList());
    }
    return all;
  }

  /** Users with their roles, and roles with their permissions. Passwords cannot be read. */
  List<String> usersAndRoles() {
    List<String> all = new ArrayList<>();
    for (String user : client.auth().users().await()) {
      all.add("user " + user + " " + client.auth().rolesOf(user).await());
    }
    for (String role : client.auth().roles().await()) {
      // Root has all permissions by its name: etcd 3.4 lists none of them, later versions list all.
      boolean root = role.equals("root");
      all.add("role " + role + (root ? "" : client.auth().grantsOf(role).await()));
    }
    return all.stream().sorted().toList();
  }

  Hash hashKv(long revision) {
    return client.maintenance().hash(endpoint, revision).await();
  }

  /**
   * Checks that everything visible to clients is equal, now and since the last compaction (servers
   * do not report a hash of older revisions). Returns a summary of what was compared.
   */
  static String same(HeldState a, HeldState b, long since) {
    long now = a.revision();
    assertEquals(now, b.revision());
    for (long revision : new long[] {since, (since + now) / 2, now}) {
      same("keys at revision " + revision, a.keys(revision), b.keys(revision));
      if (revision > since) {
        Hash hashA = a.hashKv(revision);
        Hash hashB = b.hashKv(revision);
        assertEquals(hashA.compactRevision(), hashB.compactRevision());
        assertEquals(hashA.hash(), hashB.hash(), "HashKV at revision " + revision);
      }
    }
    List<WatchEvent> events = a.events(since, now);
    same("events", events, b.events(since, now));
    assertEquals(a.leases(), b.leases());
    assertEquals(a.usersAndRoles(), b.usersAndRoles());
    return String.format(
        "revisions %d to %d, %d keys, %d events, %d leases, %d users and roles",
        since, now, a.keys(0).size(), events.size(), a.leases().size(), a.usersAndRoles().size());
  }

  /** Like {@code assertEquals}, but the message only contains the first difference. */
  private static void same(String what, List<?> a, List<?> b) {
    int common = Math.min(a.size(), b.size());
    for (int i = 0; i < common; i++) {
      int at = i;
      assertEquals(a.get(i), b.get(i), () -> what + ", number " + at);
    }
    assertEquals(a.size(), b.size(), what);
  }

  @Override
  public void close() {
    client.close();
  }
}
