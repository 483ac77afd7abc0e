package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.WatchRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What ordinary calls cost in requests and log entries. Only the test moves the client's clock. */
class OrdinaryCostTest {

  /** So long that no lease is renewed or expires. Keys with this TTL share a lease for 2.5 s. */
  private static final Duration TTL = Duration.ofMinutes(5);

  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * The most that one call may cost, with all that the client sends in the pause before it.
   *
   * @param elsewhere the requests that an interceptor sees on another thread than the caller's
   */
  private record Cost(int requests, long entries, int elsewhere) {
    boolean allows(Cost actual) {
      return actual.requests == requests
          && actual.entries == entries
          && actual.elsewhere <= elsewhere;
    }
  }

  private record Row(String name, Cost busy, Cost idle, BiConsumer<BalsaClient, String> call) {}

  private static final Cost READ = new Cost(1, 0, 0);
  private static final Cost WRITE = new Cost(1, 1, 0);
  private static final Cost TWO_WRITES = new Cost(2, 2, 0);
  private static final Cost READ_AND_WRITE = new Cost(2, 1, 1);
  private static final Cost GRANT_AND_WRITE = new Cost(2, 2, 1);

  private static final List<Row> TABLE =
      List.of(
          new Row("get", READ, READ, (client, key) -> client.kv().get(key).await()),
          new Row("put", WRITE, WRITE, (client, key) -> client.kv().put(key, "v").await()),
          new Row(
              "put with a TTL",
              WRITE,
              GRANT_AND_WRITE,
              (client, key) -> client.kv().put(key, "v", TTL).await()),
          new Row(
              "transaction",
              WRITE,
              WRITE,
              (client, key) ->
                  client.kv().commit(Txn.when(Compare.absent(key)).then(Put.of(key, "v"))).await()),
          new Row(
              "putIfAbsent",
              WRITE,
              WRITE,
              (client, key) -> client.kv().putIfAbsent(key, "v").await()),
          new Row("map: put", WRITE, WRITE, (client, key) -> Stock.of(client).put(key, 1).await()),
          new Row(
              "map: putIfAbsent",
              WRITE,
              WRITE,
              (client, key) -> Stock.of(client).putIfAbsent(key, 1).await()),
          new Row(
              "map: compute",
              READ_AND_WRITE,
              READ_AND_WRITE,
              (client, key) -> Stock.of(client).compute("bolt", Stock::plusOne).await()),
          new Row(
              "counter",
              WRITE,
              WRITE,
              (client, key) -> client.kv().counter("counter").incrementAndGet().await()),
          new Row(
              "lock and unlock",
              TWO_WRITES,
              TWO_WRITES,
              (client, key) -> client.locks().acquire("lock", TTL).await().unlock().await()),
          new Row("new watch", READ, READ, OrdinaryCostTest::watch));

  private final List<String> worse = new ArrayList<>();
  private int keys;

  private static void watch(BalsaClient client, String key) {
    try (Watcher watcher = client.watches().listen(Watch.key(key), batch -> {})) {
      watcher.started().await();
    }
  }

  @ParameterizedTest(name = "with a user: {0}")
  @ValueSource(booleans = {false, true})
  void anOrdinaryCallCostsWhatTheTableSays(boolean user) {
    // The member's own clock runs, and must add no entries for leases or tokens.
    try (EmbeddedBalsa balsa =
            EmbeddedBalsa.builder()
                .listen()
                .flag("bcrypt-cost", "4")
                .flag("auth-token-ttl", "86400")
                .flag("feature-gates", "LeaseCheckpoint=false")
                .start();
        BalsaClient root =
            balsa.clientBuilder().user("root", "secret").requestTimeout(TTL).build()) {
      root.auth().addUser("root", "secret").await();
      root.auth().addRole("root").await();
      root.auth().grantRole("root", "root").await();
      if (user) {
        root.auth().enable().await();
      }
      root.kv().put("logged in", "").await();
      BalsaClient.Builder remote =
          BalsaClient.builder().endpoints(balsa.endpoints().get(0)).connectTimeout(TTL);
      BalsaClient.Builder embedded = balsa.clientBuilder();
      for (Row row : TABLE) {
        check(row, "remote", user ? remote.user("root", "secret") : remote, root);
        check(row, "embedded", user ? embedded.user("root", "secret") : embedded, root);
      }
    }
    assertEquals("", String.join("\n", worse));
  }

  private void check(Row row, String place, BalsaClient.Builder builder, BalsaClient root) {
    ManualClocks clocks = new ManualClocks();
    clocks.applyTo(builder);
    Meter meter = new Meter();
    try (BalsaClient client = builder.interceptors(meter).executor(meter).build()) {
      row.call().accept(client, "key" + keys++);
      for (int ticks : new int[] {0, 1, 1, 1, 1, 1, 1, 20, 100}) {
        meter.awaitQuiet(clocks);
        meter.reset();
        long before = lastIndex(root);
        for (int i = 0; i < ticks; i++) {
          clocks.advance(TICK);
          meter.awaitQuiet(clocks);
        }
        row.call().accept(client, "key" + keys++);
        meter.awaitQuiet(clocks);
        Cost cost =
            new Cost(meter.requests.size(), lastIndex(root) - before, meter.elsewhere.get());
        String cell =
            "%s, %s, after %d ms: %s %s"
                .formatted(row.name(), place, ticks * TICK.toMillis(), cost, meter.requests);
        System.out.println(cell);
        if (ticks > 0 && !(ticks == 1 ? row.busy() : row.idle()).allows(cost)) { // 0 warms up
          worse.add(cell);
        }
      }
    }
  }

  private static long lastIndex(BalsaClient root) {
    root.kv().get("applied").await();
    return root.maintenance().status(root.endpoints().get(0)).await().raftAppliedIndex();
  }

  /** Counts a client's requests, and knows when their responses and callbacks have been handled. */
  private static final class Meter implements ClientInterceptor, Executor {
    private final Thread caller = Thread.currentThread();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger elsewhere = new AtomicInteger();
    private final AtomicInteger unfinished = new AtomicInteger();

    void reset() {
      requests.clear();
      elsewhere.set(0);
    }

    void awaitQuiet(ManualClocks clocks) {
      Eventually.until("a quiet client", () -> unfinished.get() == 0 && clocks.isIdle());
    }

    @Override
    public void execute(Runnable callback) {
      unfinished.incrementAndGet();
      var unused = CompletableFuture.runAsync(callback).thenRun(unfinished::decrementAndGet);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      // A closed watch's stream ends on another thread. Until then, its silence would cause a ping.
      boolean isWatch = "Watch".equals(method.getBareMethodName());
      int brief = isWatch || method.getType() == MethodDescriptor.MethodType.UNARY ? 1 : 0;
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          unfinished.addAndGet(brief);
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                  unfinished.incrementAndGet();
                  super.onMessage(message);
                  unfinished.decrementAndGet();
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                  super.onClose(status, trailers);
                  unfinished.addAndGet(-brief);
                }
              },
              headers);
        }

        @Override
        public void sendMessage(Q message) {
          if (!(message instanceof WatchRequest watch && watch.hasCancelRequest())) {
            requests.add(method.getBareMethodName());
            elsewhere.addAndGet(Thread.currentThread().equals(caller) ? 0 : 1);
          }
          super.sendMessage(message);
        }
      };
    }
  }
}
