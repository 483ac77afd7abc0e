package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.PutRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RecursiveAction;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The client's operations on every kind of thread. Only the test moves the client's clock. */
class CallerThreadsTest {

  private static final Duration TTL = Duration.ofHours(1);

  /** One such value takes all room in flight, and a second one fills the queue. */
  private static final int FILLER_BYTES = 16 << 20;

  private static EmbeddedBalsa balsa;

  private final ManualClocks clocks =
      new ManualClocks() {
        // A busy machine must not end the wait of close().
        @Override
        public void await(CompletableFuture<?> future, long nanos) {
          super.await(future, outage ? 0 : TTL.toNanos());
        }
      };

  private final List<BalsaClient> clients = new ArrayList<>();
  private final List<Thread> callers = new CopyOnWriteArrayList<>();
  private volatile boolean outage;

  enum Caller {
    PLATFORM,
    COMMON_POOL,
    VIRTUAL,
    CALLBACK
  }

  private record Operation(String name, Function<BalsaClient, Reply<?>> call) {}

  /** Each leaves a key that begins with its name. */
  private static final List<Operation> WRITES =
      List.of(
          new Operation("put", client -> client.kv().put("put", "v")),
          new Operation("ttl", client -> client.kv().put("ttl", "v", TTL)),
          new Operation(
              "txn",
              client ->
                  client.kv().commit(Txn.when(Compare.absent("txn")).then(Put.of("txn", "v")))),
          new Operation("absent", client -> client.kv().putIfAbsent("absent", "v")),
          new Operation("claim", client -> client.kv().putIfAbsent("claim", "v", TTL)),
          new Operation("counter", client -> client.kv().counter("counter").incrementAndGet()));

  private static final List<Operation> ALL =
      Stream.concat(
              WRITES.stream(),
              Stream.of(
                  new Operation("get", client -> client.kv().get("k")),
                  new Operation("scan", client -> client.kv().scan(Get.prefix("k"))),
                  new Operation("delete", client -> client.kv().delete(Delete.key("k"))),
                  new Operation("grant", client -> client.leases().grant(TTL)),
                  new Operation(
                      "lock",
                      client ->
                          client
                              .locks()
                              .withLockAsync("lock", TTL, CompletableFuture::completedFuture))))
          .toList();

  @BeforeAll
  static void start() {
    balsa = EmbeddedBalsa.builder().listen().start();
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  @AfterEach
  void clear() {
    outage = true;
    clients.forEach(BalsaClient::close);
    balsa.client().kv().delete(Delete.prefix("t/")).await();
  }

  @ParameterizedTest
  @EnumSource
  void everyOperationSucceeds(Caller caller) {
    for (BalsaClient client : List.of(remote(), embedded())) {
      on(
              caller,
              client,
              () -> {
                ALL.forEach(each -> each.call().apply(client).await());
                client.watches().listen(Watch.key("k"), batch -> {}).started().await();
                client
                    .elections()
                    .campaign("boss", client.leases().grant(TTL).await(), "me")
                    .await()
                    .resign()
                    .await();
                FencedLock lock = client.locks().reentrant("lock", TTL);
                lock.lock();
                try {
                  assertTrue(lock.fence() > 0);
                } finally {
                  lock.unlock();
                }
              })
          .join();
    }
    WRITES.forEach(each -> assertTrue(has(each.name()), each.name()));
  }

  @ParameterizedTest
  @EnumSource
  void everyOperationSucceedsWhenAFullQueueHasRoomAgain(Caller caller) {
    BalsaClient client = embedded();
    Put filler = filler();
    for (Operation each : ALL) {
      CompletableFuture<List<Reply<?>>> fillers = new CompletableFuture<>();
      CompletableFuture<?> done =
          on(
              caller,
              client,
              () -> {
                fillers.complete(fill(client, filler));
                each.call().apply(client).await();
              });
      fillers.join();
      Eventually.until(
          each.name() + " waits",
          () -> done.isDone() || isWaiting(callers.get(callers.size() - 1)));
      fillers.join().forEach(put -> put.cancel(false));
      done.join();
    }
    WRITES.forEach(each -> assertTrue(has(each.name()), each.name()));
  }

  @ParameterizedTest
  @EnumSource
  void duringAnOutageEveryOperationFailsAndItsHandlerMayWait(Caller caller) {
    BalsaClient client = connect(balsa.clientBuilder().requestTimeout(Duration.ofMillis(200)));
    CompletableFuture<?> done =
        on(
            caller,
            client,
            () -> {
              outage = true;
              List<Reply<?>> replies = new ArrayList<>();
              for (int i = 0; i < 20; i++) { // more than have room
                replies.add(client.kv().put("large", "x".repeat(1 << 16), TTL));
              }
              ALL.forEach(each -> replies.add(each.call().apply(client)));
              var handled =
                  replies.stream()
                      .map(
                          each ->
                              each.handle(
                                  (result, failure) ->
                                      assertThrows(
                                          BalsaException.class, client.kv().put("k", "v")::await)))
                      .toList();
              replies.forEach(each -> assertThrows(BalsaException.class, each::await));
              handled.forEach(CompletableFuture::join);
            });
    Eventually.until("the outage", () -> outage);
    Eventually.until(
        "all have failed",
        () -> {
          clocks.advance(Duration.ofMillis(100));
          return done.isDone();
        });
    done.join();
  }

  @ParameterizedTest
  @EnumSource
  void aWriteThatIsNotAwaitedTakesEffectBeforeCloseReturns(Caller caller) {
    for (Operation each : WRITES) {
      BalsaClient client = each.name().equals("put") ? remote() : embedded();
      on(
              caller,
              client,
              () -> {
                Reply<?> write = each.call().apply(client);
                client.close();
                write.await();
              })
          .join();
      assertTrue(has(each.name()), each.name());
    }
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptedThreadReleasesItsLockAndCloses(Caller caller) {
    BalsaClient client = remote();
    HeldLock lock = client.locks().acquire("lock", TTL).await();
    clocks.pause(Duration.ofMinutes(1)); // the release needs a new ticket
    on(
            caller,
            client,
            () -> {
              Thread.currentThread().interrupt();
              lock.close();
              client.close();
              assertTrue(Thread.interrupted());
            })
        .join();
    assertFalse(has("lock"));
  }

  static Stream<Named<ThrowingConsumer<BalsaClient>>> waits() {
    return Stream.of(
        Named.of("await", client -> client.kv().put("k", "v").await()),
        Named.of("timed await", client -> client.kv().put("k", "v").await(TTL)),
        Named.of("get", client -> client.kv().put("k", "v").get()),
        Named.of("timed get", client -> client.kv().put("k", "v").get(1, TimeUnit.HOURS)),
        Named.of("join", client -> client.kv().put("k", "v").join()),
        Named.of("lock", client -> client.locks().reentrant("lock", TTL).lock()),
        Named.of(
            "full queue",
            client -> {
              fill(client, filler());
              client.kv().put("k", "v").await();
            }));
  }

  @ParameterizedTest
  @MethodSource("waits")
  void aWorkerRunsNoOtherTaskWhileItWaits(ThrowingConsumer<BalsaClient> wait) {
    BalsaClient client = embedded();
    outage = true;
    AtomicBoolean waiting = new AtomicBoolean(true);
    AtomicBoolean nested = new AtomicBoolean();
    CompletableFuture<?> done =
        on(
            Caller.COMMON_POOL,
            client,
            () -> {
              Thread worker = Thread.currentThread();
              for (int i = 0; i < 100; i++) {
                ForkJoinPool.commonPool()
                    .execute(
                        new Async(
                            () ->
                                nested.compareAndSet(
                                    false,
                                    waiting.get() && worker.equals(Thread.currentThread()))));
              }
              assertThrows(Exception.class, () -> wait.accept(client));
              waiting.set(false);
            });
    Eventually.until("the worker waits", () -> !callers.isEmpty() && isWaiting(callers.get(0)));
    String stack = List.of(callers.get(0).getStackTrace()).toString();
    client.close();
    done.join();
    assertFalse(nested.get());
    // On two processors, a future may run no other task, so only the stack shows the risk.
    assertFalse(stack.contains("CompletableFuture$Signaller"), stack);
  }

  @Test
  void aWorkerWaitsAlsoIfItsPoolHasNoSpareThread() {
    BalsaClient client = embedded();
    outage = true;
    ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            null,
            1,
            TimeUnit.MINUTES);
    try {
      Reply<?> put = client.kv().put("k", "v");
      pool.submit(
              () -> assertThrows(TimeoutException.class, () -> put.get(1, TimeUnit.MILLISECONDS)))
          .join();
      assertEquals(0, put.getNumberOfDependents());
    } finally {
      pool.shutdown();
    }
  }

  @Test
  @Tag("extended")
  void aWorkerFansOutThirtyThousandPuts() {
    BalsaClient client = remote();
    ForkJoinPool pool = new ForkJoinPool(3);
    try {
      CompletableFuture.supplyAsync(
              () ->
                  IntStream.range(0, 30_000)
                      .mapToObj(
                          i ->
                              CompletableFuture.completedFuture("k" + i)
                                  .thenComposeAsync(key -> client.kv().put(key, "v"), pool))
                      .toList(),
              pool)
          .join()
          .forEach(CompletableFuture::join);
      assertEquals(30_000, client.kv().get(Get.prefix("k").countOnly()).await().count());
    } finally {
      pool.shutdown();
    }
  }

  /** What {@code runAsync} gives to a pool. It avoids the common pool on a small machine. */
  private static final class Async extends RecursiveAction
      implements CompletableFuture.AsynchronousCompletionTask {
    private static final long serialVersionUID = 1;
    private final transient Runnable task;

    Async(Runnable task) {
      this.task = task;
    }

    @Override
    protected void compute() {
      task.run();
    }
  }

  private static boolean isWaiting(Thread thread) {
    return Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(thread.getState());
  }

  private static Put filler() {
    return Put.of("filler", "x".repeat(FILLER_BYTES));
  }

  private static List<Reply<?>> fill(BalsaClient client, Put filler) {
    return List.of(client.kv().put(filler), client.kv().put(filler));
  }

  private static boolean has(String prefix) {
    return balsa.client().kv().get(Get.prefix("t/" + prefix).countOnly()).await().count() > 0;
  }

  private BalsaClient remote() {
    return connect(BalsaClient.builder().endpoints(balsa.endpoints().get(0)).connectTimeout(TTL));
  }

  private BalsaClient embedded() {
    return connect(balsa.clientBuilder());
  }

  private BalsaClient connect(BalsaClient.Builder builder) {
    clocks.applyTo(builder);
    BalsaClient client = builder.namespace("t/").interceptors(new Network()).build();
    clients.add(client);
    client.kv().get("connected").await();
    return client;
  }

  private CompletableFuture<?> on(Caller caller, BalsaClient client, Runnable work) {
    Executor executor =
        switch (caller) {
          case PLATFORM -> task -> new Thread(task).start();
          case COMMON_POOL -> task -> ForkJoinPool.commonPool().execute(new Async(task));
          case VIRTUAL -> Thread::startVirtualThread;
          case CALLBACK -> task -> inCallback(client, task);
        };
    return CompletableFuture.runAsync(
        () -> {
          callers.add(Thread.currentThread());
          work.run();
        },
        executor);
  }

  private void inCallback(BalsaClient client, Runnable task) {
    String key = "trigger" + callers.size();
    client.watches().listen(Watch.key(key), batch -> task.run()).started().await();
    balsa.client().kv().put("t/" + key, "").await();
  }

  /** Drops the fillers, and during an outage all requests. */
  private final class Network implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        private volatile boolean dropped;

        @Override
        public void sendMessage(Q message) {
          dropped =
              outage
                  || (message instanceof PutRequest put && put.getValue().size() == FILLER_BYTES);
          if (!dropped) {
            super.sendMessage(message);
          }
        }

        @Override
        public void halfClose() {
          if (!dropped) {
            super.halfClose();
          }
        }
      };
    }
  }
}
