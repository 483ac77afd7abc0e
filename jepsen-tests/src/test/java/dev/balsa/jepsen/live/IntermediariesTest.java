package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.cluster.Intermediary;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFault;
import dev.balsa.programs.cluster.ProxyProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One client with several watches, caches, leases, locks and elections behind a real proxy, while
 * each of three members is killed in turn.
 */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
@Needs({Program.ETCD, Program.HAPROXY, Program.NGINX})
@ParameterizedClass
@ValueSource(strings = {"balsa", "etcd"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IntermediariesTest {
  private static final int OF_EACH = 3;
  private static final int WRITERS = 12;
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  @Parameter String server;

  private LiveCluster cluster;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> denied = ConcurrentHashMap.newKeySet();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final AtomicInteger writes = new AtomicInteger();

  @BeforeParameterizedClassInvocation
  void startCluster(String kind, @TempDir Path directory) throws Exception {
    Path program = kind.equals("etcd") ? Program.ETCD.path() : Path.of("../server/bin/balsa");
    cluster = LiveCluster.direct(program.toAbsolutePath(), directory, 3);
    cluster.start();
  }

  @AfterParameterizedClassInvocation
  void stopCluster() throws IOException {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void killedMembersCauseNoWrongEventNoLostLeaseAndNoSecondEffect(
      Intermediary via, @TempDir Path directory) throws Exception {
    acknowledged.clear();
    denied.clear();
    failures.clear();
    try (ProxyProcess proxy = via.start(directory, cluster.clientPorts());
        BalsaClient client = connect(via, proxy.ports());
        BalsaClient direct = connect(via, cluster.clientPorts())) {
      long first = direct.kv().put("start", "").await().revision() + 1;
      List<WatchIterator> watches = new ArrayList<>();
      List<KeyRangeCache> caches = new ArrayList<>();
      List<Lease> leases = new ArrayList<>();
      List<HeldLock> locks = new ArrayList<>();
      List<Leadership> leaderships = new ArrayList<>();
      for (int i = 0; i < OF_EACH; i++) {
        watches.add(client.watches().iterate(Watch.prefix(prefix(i)).fromRevision(first)));
        caches.add(KeyRangeCache.follow(client, KeyRange.prefix(prefix(i))));
      }
      for (int i = 0; i < OF_EACH; i++) {
        leases.add(client.leases().grant(TTL).await());
        locks.add(client.locks().acquire("lock" + i, TTL).await());
        leaderships.add(client.elections().campaign("election" + i, leases.get(i), "me").await());
      }
      var rivals =
          IntStream.range(0, OF_EACH)
              .mapToObj(i -> client.locks().acquire("lock" + i, TTL))
              .toList();

      try (WatchIterator queues =
          direct.watches().iterate(Watch.prefix("lock").fromRevision(first))) {
        // Without write IDs, a kill may rightly fail an acquisition whose key is still on its way.
        for (int keys = 0; keys < 2 * OF_EACH; ) {
          keys += queues.next().events().size();
        }
      }

      writeWhileMembersAreKilled(via, client);

      for (int i = 0; i < OF_EACH; i++) {
        assertSeesExactly(direct, prefix(i), watches.get(i), caches.get(i));
        for (var lost :
            List.of(leases.get(i).lost(), locks.get(i).lost(), leaderships.get(i).lost())) {
          assertFalse(lost.isDone(), () -> String.valueOf(lost.join()));
        }
        assertFalse(rivals.get(i).isDone(), "a rival no longer waits: " + rivals.get(i));
        locks.get(i).close();
        rivals.get(i).await(LONG_WAIT).close();
      }
      boolean hasIds = server.equals("balsa") && via != Intermediary.GRPC_PROXY;
      System.out.printf(
          "%s behind %s: %d writes, %d failed%n",
          server, via, acknowledged.size(), failures.size());
      assertTrue(!hasIds || failures.isEmpty(), failures::toString);
    }
  }

  private static String prefix(int number) {
    return "keys" + number % OF_EACH + "/";
  }

  private static BalsaClient connect(Intermediary via, List<Integer> ports) {
    String[] urls = ports.stream().map(Ports::url).toArray(String[]::new);
    return BalsaClient.builder()
        .endpoints(urls)
        .namespace(via + "/")
        .requestTimeout(LONG_WAIT)
        .build();
  }

  private void writeWhileMembersAreKilled(Intermediary via, BalsaClient client) throws Exception {
    AtomicBoolean stop = new AtomicBoolean();
    var writers = IntStream.range(0, WRITERS).mapToObj(any -> writeUntil(stop, client)).toList();
    try {
      for (int member = 0; member < cluster.size(); member++) {
        client.kv().get("start").await();
        MemberFault.KILL.begin(cluster, member);
        client.kv().get("start").await();
        MemberFault.KILL.end(cluster, member);
        try (BalsaClient near = connect(via, List.of(cluster.clientPort(member)))) {
          near.kv().get("start").await();
        }
      }
    } finally {
      stop.set(true);
      writers.forEach(CompletableFuture::join);
    }
  }

  /** Puts keys that no other write has. */
  private CompletableFuture<Void> writeUntil(AtomicBoolean stop, BalsaClient client) {
    Runnable writer =
        () -> {
          while (!stop.get()) {
            // Leaves a restarted member the CPU time to catch up.
            var pace =
                new CompletableFuture<Void>().completeOnTimeout(null, 50, TimeUnit.MILLISECONDS);
            int number = writes.incrementAndGet();
            String key = prefix(number) + number;
            Throwable failure = client.kv().put(key, "").handle((put, thrown) -> thrown).join();
            if (failure == null) {
              acknowledged.add(key);
            } else {
              failures.add(failure);
              if (!(failure instanceof OutcomeUnknownException)) {
                denied.add(key);
              }
            }
            pace.join();
          }
        };
    return CompletableFuture.runAsync(writer, task -> new Thread(task).start());
  }

  private void assertSeesExactly(
      BalsaClient direct, String prefix, WatchIterator watch, KeyRangeCache cache)
      throws Exception {
    CompletableFuture<Void> cached = new CompletableFuture<>();
    cache.listen(
        (key, before, after) -> {
          if (key.utf8().equals(prefix + "last")) {
            cached.complete(null);
          }
        });
    long last = direct.kv().put(prefix + "last", "").await().revision();
    List<KeyValue> stored =
        new ArrayList<>(direct.kv().get(Get.prefix(prefix).atRevision(last)).await().kvs());
    stored.sort(Comparator.comparingLong(KeyValue::modRevision));
    List<String> keys = stored.stream().map(KeyValue::keyText).toList();
    assertEquals(
        List.of(), stored.stream().filter(each -> each.version() > 1).toList(), "second effects");
    assertEquals(List.of(), keys.stream().filter(denied::contains).toList(), "denied effects");
    assertTrue(
        Set.copyOf(keys)
            .containsAll(acknowledged.stream().filter(each -> each.startsWith(prefix)).toList()),
        "a write is lost");
    List<KeyValue> seen = new ArrayList<>();
    while (seen.size() < stored.size()) {
      watch.next().events().forEach(event -> seen.add(event.kv()));
    }
    assertTrue(
        stored.equals(seen.subList(0, stored.size())),
        "the watch of " + prefix + " differs from the store");
    cached.get(1, TimeUnit.MINUTES);
    assertTrue(
        Set.copyOf(stored).equals(Set.copyOf(cache.snapshot().values())),
        "the cache of " + prefix + " differs from the store");
  }
}
