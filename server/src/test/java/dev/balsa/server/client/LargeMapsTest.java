package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.CacheSize;
import dev.balsa.client.Get;
import dev.balsa.client.MapCache;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watcher;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps that are large, and caches and listeners that have to load them again. */
@Timeout(120)
@Tag("extended")
class LargeMapsTest extends OnEachServer {

  private final List<Integer> pageBytes = new CopyOnWriteArrayList<>();
  private SharedMap<String> map;

  @BeforeEach
  void open() {
    map = mapOf(client);
    pageBytes.clear();
  }

  private static SharedMap<String> mapOf(BalsaClient owner) {
    return owner.kv().map("m/", ValueCodec.text());
  }

  static Map<String, String> records(String prefix, int count, String value) {
    return IntStream.range(0, count).boxed().collect(toMap(i -> prefix + i, i -> value));
  }

  private static BalsaClient.Builder clientAt(String... endpoints) {
    return BalsaClient.builder().endpoints(endpoints).requestTimeout(MAX_REQUEST);
  }

  /** Notes the sizes of pages, and refuses to delete the whole map, as a small member does. */
  private final class SmallMember implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        private volatile boolean refused;

        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                  if (message instanceof RangeResponse page) {
                    pageBytes.add(page.getSerializedSize());
                  }
                  super.onMessage(message);
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                  String text = ServerError.DELETION_TOO_LARGE.text();
                  super.onClose(
                      refused ? Status.INVALID_ARGUMENT.withDescription(text) : status, trailers);
                }
              },
              headers);
        }

        @Override
        public void sendMessage(Q message) {
          refused =
              message instanceof DeleteRangeRequest delete
                  && delete.getRangeEnd().toStringUtf8().equals("m0");
          if (!refused) {
            super.sendMessage(message);
          }
        }
      };
    }
  }

  @Test
  void pagesStaySmallWhereLargeRecordsFollowSmallOnes() {
    map.putAll(records("a", 20, "")).await();
    map.putAll(records("b", 80, "x".repeat(250_000))).await();
    try (BalsaClient reader = clientAt(server.endpoints()).interceptors(new SmallMember()).build();
        MapCache<String> cache = mapOf(reader).cache().await()) {
      assertEquals(100, cache.snapshot().size());
      assertEquals(100, mapOf(reader).asMap().entrySet().stream().toList().size());
      assertEquals(100, reader.kv().scan(Get.prefix("m/")).await().stream().toList().size());
      assertTrue(Collections.max(pageBytes) < 16 << 20, pageBytes.toString());
    }
  }

  @Test
  void aReadOfManyLargePagesCrossesTheGapsBetweenIds() {
    String value = "x".repeat(250_000);
    try (BalsaClient reader =
        clientAt(server.endpoints()).namespace("tenant/").interceptors(new SmallMember()).build()) {
      mapOf(reader).putAll(records("a/far/from/the/next/", 100, value)).await();
      mapOf(reader).putAll(records("z", 40, value)).await();
      reader.kv().put("m0", "outside").await();
      assertEquals(140, mapOf(reader).asMap().values().stream().filter(value::equals).count());
      assertTrue(Collections.min(pageBytes) < value.length(), "a page was empty: " + pageBytes);
      assertEquals(141, reader.kv().scan(Get.prefix("")).await().stream().count());
      try (MapCache<String> cache = mapOf(reader).cache().await()) {
        assertEquals(140, cache.snapshot().size());
      }
    }
  }

  @Test
  void aMapThatIsTooLargeForOneDeleteIsClearedInParts() {
    map.putAll(records("", 1_000, "")).await();
    client.kv().put("m0", "outside").await();
    try (BalsaClient own = clientAt(server.endpoints()).interceptors(new SmallMember()).build();
        MapCache<String> cache = mapOf(own).cache().await()) {
      mapOf(own).asMap().clear();
      cache.awaitOwnWrites().await();
      assertEquals(Map.of(), cache.snapshot());
      assertEquals(1, client.kv().get(Get.prefix("m")).await().count());
    }
  }

  private long changeAndCompact() {
    map.remove("removed").await();
    long last = map.put("changed", "new").await();
    client.kv().compact(last).await();
    return last;
  }

  @Test
  void aListenerGetsTheDifferencesAfterACompaction() {
    map.putAll(Map.of("changed", "old", "removed", "", "same", "")).await();
    List<String> heard = new CopyOnWriteArrayList<>();
    try (Relay relay = new Relay(server.clientPort());
        BalsaClient far = clientAt(relay.endpoint()).build();
        Watcher watcher =
            mapOf(far)
                .listenSkippingUnreadable((id, now) -> heard.add(id + "=" + now.orElse(null)))) {
      watcher.started().await();
      relay.cut();
      changeAndCompact();
      relay.restore();
      Eventually.until("news", () -> heard.size() == 2 || watcher.ended().isDone());
      assertEquals(List.of("removed=null", "changed=new"), heard);
      long later = map.put("later", "1").await();
      Eventually.equal(later + 1, watcher::nextRevision);
      Eventually.equal(List.of("removed=null", "changed=new", "later=1"), () -> heard);
    }
  }

  @Test
  void aCacheThatLoadsAgainOutlastsAMissingRouteAndKeepsTheValuesThatAreTheSame() {
    map.putAll(Map.of("changed", "old", "removed", "", "same", "kept")).await();
    RequestTap tap = new RequestTap();
    try (Relay relay = new Relay(server.clientPort());
        BalsaClient far = clientAt(relay.endpoint()).interceptors(tap).build();
        MapCache<String> cache = mapOf(far).cache().await()) {
      Object same = cache.get("same").orElseThrow();
      relay.cut();
      long last = changeAndCompact();
      tap.failNextRead(Status.UNIMPLEMENTED.withDescription("unknown service etcdserverpb.KV"));
      relay.restore();
      cache.awaitRevision(last).await();
      assertEquals(Map.of("changed", "new", "same", "kept"), cache.snapshot());
      assertSame(same, cache.get("same").orElseThrow());
    }
  }

  @Test
  void aCacheKeepsItsOldRecordsThroughALargeReloadThatFailsHalfway() {
    map.putAll(records("", 30, "old")).await();
    RequestTap tap = new RequestTap();
    AtomicInteger decoded = new AtomicInteger();
    CompletableFuture<Void> again = new CompletableFuture<>();
    CompletableFuture<String> resumed = new CompletableFuture<>();
    ValueCodec<String> failing =
        ValueCodec.ofText(
            text -> text,
            text -> {
              int count = text.equals("old") ? 0 : decoded.incrementAndGet();
              if (count == 16) { // the end of the first page, which has nearly 5 MB
                String service = "unknown service etcdserverpb.KV"; // no other member is tried
                tap.failNextRead(Status.UNIMPLEMENTED.withDescription(service));
              }
              return count > 16 && again.complete(null) ? resumed.join() : text.strip();
            });
    try (Relay relay = new Relay(server.clientPort());
        BalsaClient far = clientAt(relay.endpoint()).interceptors(tap).build();
        MapCache<String> cache = far.kv().map("m/", failing).cache().await()) {
      List<CacheSize> sizes = new ArrayList<>();
      far.onCache(sizes::add);
      long bytes = sizes.getFirst().bytes();
      relay.cut();
      map.putAll(records("", 30, "new" + " ".repeat(300_000))).await();
      long last = map.put("z", "new").await();
      client.kv().compact(last).await();
      relay.restore();
      again.join();
      assertEquals(records("", 30, "old"), cache.snapshot());
      assertEquals(Optional.of("old"), cache.get("0"));
      assertEquals(bytes, sizes.getFirst().bytes(), "the first attempt's records are gone");
      resumed.complete("new");
      cache.awaitRevision(last).await();
      assertEquals(Collections.nCopies(31, "new"), List.copyOf(cache.snapshot().values()));
    } finally {
      resumed.complete("new");
    }
  }

  @Test
  void aTaskOnTheClientsOnlyThreadReadsTheOldRecordsDuringALargeReload() throws Exception {
    map.putAll(records("", 30, "old")).await();
    ExecutorService thread = Executors.newSingleThreadExecutor();
    CompletableFuture<Void> reloading = new CompletableFuture<>();
    ValueCodec<String> noting =
        ValueCodec.ofText(
            text -> text, text -> !text.equals("old") && reloading.complete(null) ? "new" : text);
    try (Relay relay = new Relay(server.clientPort());
        BalsaClient far = clientAt(relay.endpoint()).executor(thread).build();
        MapCache<String> cache = far.kv().map("m/", noting).cache().await()) {
      var betweenPages = reloading.thenApplyAsync(begun -> cache.snapshot(), thread);
      relay.cut();
      map.putAll(records("", 30, "x".repeat(300_000))).await();
      long last = map.put("z", "last").await();
      client.kv().compact(last).await();
      relay.restore();
      assertEquals(records("", 30, "old"), betweenPages.get(TIMEOUT.toSeconds(), SECONDS));
      cache.awaitRevision(last).await();
      assertEquals(31, cache.snapshot().size());
    } finally {
      thread.shutdownNow();
    }
  }

  @Test
  void aCacheWaitsForTheClearingOfAMapThatContainsItsOwn() {
    CompletableFuture<String> decoded = new CompletableFuture<>();
    ValueCodec<String> slow = ValueCodec.ofText(text -> text, text -> decoded.join());
    try (MapCache<String> inner = client.kv().map("n/inner/", slow).cache().await()) {
      client.kv().put("n/inner/a", "").await();
      client.kv().map("n/", slow).asMap().clear();
      Reply<Void> caughtUp = inner.awaitOwnWrites();
      boolean early = caughtUp.isDone();
      decoded.complete("");
      assertFalse(early);
      caughtUp.await();
      assertEquals(Map.of(), inner.snapshot());
    }
  }

  @Test
  void anIdleClientThatRefusesWhenBusyStoresAllRecords() {
    try (BalsaClient hasty = clientAt(server.endpoints()).refuseWhenBusy().build()) {
      mapOf(hasty).putAll(records("", 20_000, "")).await();
    }
    assertEquals(20_000, map.asMap().size());
  }

  @Test
  @Tag("extended")
  void aCacheThatTakesHalfOfTheHeapLoadsAgainAfterAllRecordsHaveChanged() throws Exception {
    ChildJvm.Result result =
        ChildJvm.quick("-Xmx96m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError")
            .run(ReloadingCache.class, server.clientPort());
    assertEquals(0, result.exitCode(), result.output());
  }

  @Test
  @Tag("extended")
  void theClientNamesACacheBeforeItsLoadFillsTheHeap() throws Exception {
    map.putAll(records("", 30_000, "x".repeat(400))).await();
    for (String collector : List.of("-XX:+UseSerialGC", "-XX:+UseG1GC")) {
      ChildJvm.Result result =
          ChildJvm.quick("-Xmx96m", "-XX:-UseSerialGC", collector, "-XX:+ExitOnOutOfMemoryError")
              .run(OverflowingCache.class, server.clientPort());
      assertTrue(result.output().contains("OutOfMemoryError"), result.output());
      assertTrue(result.output().contains("The largest: m/ with"), result.output());
    }
  }
}
