package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.client.env.ClientEnvironment;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Requests that are cancelled at critical moments, that fail before they are sent, or that get no
 * response.
 */
@Timeout(60)
class GivenUpRequestTest {

  private static final Duration LONG = Duration.ofMinutes(10);
  private static final String KEY = "a";

  private ScriptedServer server;

  @BeforeEach
  void start() throws Exception {
    server = new ScriptedServer(3_600);
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  private BalsaClient.Builder through(ClientInterceptor way) {
    return BalsaClient.builder()
        .endpoints(server.endpoint())
        .requestTimeout(LONG)
        .channels(
            endpoint ->
                NettyChannelBuilder.forTarget(endpoint.substring("http://".length()))
                    .usePlaintext()
                    .intercept(way));
  }

  /** A call that ends with this status as soon as it starts. */
  private static final class Refused<Q, A> extends ClientCall<Q, A> {
    private final Status status;

    private Refused(Status status) {
      this.status = status;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      listener.onClose(status, new Metadata());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(String message, Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  private static Kv kvOf(ClientRuntime calls) {
    KeyPrefix keys = new KeyPrefix(Bytes.EMPTY);
    return new Kv(calls, keys, new Watches(new WatchStreamPool(calls), keys));
  }

  @Test
  void aLeaseGrantedAfterCancellationIsNotKeptAlive() throws Exception {
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    ClientRuntime calls = new ClientRuntime(settings(held::add));
    LeaseRenewer keeper = new LeaseRenewer(calls);
    KeyPrefix keys = new KeyPrefix(Bytes.EMPTY);
    Leases leases = new Leases(calls, keys, kvOf(calls), keeper);
    try {
      Reply<Lease> first = leases.grant(LONG);
      cancelAndRespond(first, held);
      Reply<Lease> second = leases.grant(LONG);
      held.take().run();
      cancelAndRespond(second.join().regrant(), held);
      Reply<Lease> third = leases.grant(LONG);
      held.take().run();
      keeper.renew(third.join()); // with all other leases that are kept alive, in order
      assertEquals(second.join().id(), server.renewed.take());
      assertEquals(third.join().id(), server.renewed.take());
    } finally {
      keeper.close();
      calls.close();
    }
  }

  @Test
  void aServerThatRenewsALeaseAndAnswersLateDoesNotMakeTheClientLoseIt() throws Exception {
    ScriptedServer slow = new ScriptedServer(3);
    try (BalsaClient client = BalsaClient.connect(slow.endpoint())) {
      Lease lease = client.leases().grant(Duration.ofSeconds(3)).await();
      assertEquals(lease.id(), slow.renewed.take());
      Duration left = lease.remaining();
      assertEquals(lease.id(), slow.renewed.take()); // again, because there was no answer
      while (lease.remaining().compareTo(left) <= 0) {
        assertTrue(lease.isAlive());
        Thread.onSpinWait();
      }
    } finally {
      slow.close();
    }
  }

  private static void cancelAndRespond(Reply<?> reply, BlockingQueue<Runnable> held)
      throws InterruptedException {
    Runnable response = held.take();
    assertTrue(reply.cancel(true));
    response.run();
  }

  private ClientSettings settings(Executor executor) {
    return settings(server.endpoint(), executor);
  }

  private static ClientSettings settings(String endpoint, Executor executor) {
    return new ClientSettings(
        List.of(endpoint),
        Tls.system(),
        Optional.empty(),
        Optional.empty(),
        "",
        Bytes.EMPTY,
        LONG,
        LONG,
        LONG,
        new Backoff(Duration.ofMillis(10), Duration.ofMillis(10)),
        Duration.ZERO,
        true,
        Optional.of(executor),
        Optional.empty(),
        List.of(),
        "",
        false,
        ClientEnvironment.system());
  }

  @Test
  void cancellingWhileTheNextAttemptStartsCancelsThatAttempt() throws Exception {
    AtomicReference<Reply<?>> asked = new AtomicReference<>();
    CountDownLatch handedOut = new CountDownLatch(1);
    AtomicInteger attempts = new AtomicInteger();
    BlockingQueue<Object> ends = new LinkedBlockingQueue<>();
    ClientInterceptor way =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (method != KVGrpc.getRangeMethod()) {
              return next.newCall(method, options);
            }
            if (attempts.incrementAndGet() == 1) {
              return new Refused<>(Status.UNAVAILABLE);
            }
            awaitQuietly(handedOut);
            try {
              assertTrue(asked.get().cancel(true));
            } catch (RuntimeException | Error e) {
              ends.add(e);
            }
            return noting(next.newCall(method, options), ends);
          }
        };
    try (BalsaClient client = through(way).build()) {
      asked.set(client.kv().get(KEY));
      handedOut.countDown();
      assertEquals("cancelled by the caller", ends.take());
      assertTrue(asked.get().isCancelled());
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      assertTrue(latch.await(1, TimeUnit.MINUTES));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static <Q, A> ClientCall<Q, A> noting(ClientCall<Q, A> call, BlockingQueue<Object> ends) {
    return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
      @Override
      public void cancel(String message, Throwable cause) {
        ends.add(message);
        super.cancel(message, cause);
      }
    };
  }

  @Test
  void aLoginThatFailsImmediatelyIsRetriedByTheNextRequest() {
    AtomicInteger logIns = new AtomicInteger();
    ClientInterceptor way =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            boolean first =
                method == AuthGrpc.getAuthenticateMethod() && logIns.incrementAndGet() == 1;
            return first
                ? new Refused<>(Status.PERMISSION_DENIED.withDescription("not today"))
                : next.newCall(method, options);
          }
        };
    try (BalsaClient client = through(way).user("root", "secret").executor(Runnable::run).build()) {
      assertThrows(NotAllowedException.class, () -> client.kv().get(KEY).await());
      assertFalse(client.kv().get(KEY).await().isPresent());
      assertEquals(2, logIns.get());
    }
  }

  /** Waits in the queue until all others have left, and records from when its timeout runs. */
  private record Late(BlockingQueue<Long> since) implements RequestQueue.QueuedRequest {
    @Override
    public int bytes() {
      return Integer.MAX_VALUE;
    }

    @Override
    public void send(long sinceNanos) {
      since.add(sinceNanos);
    }
  }

  @Test
  void aSilentServerIsProbedAgainIfAnInterceptorFailsTheFirstProbe() throws Exception {
    BlockingQueue<String> asked = new LinkedBlockingQueue<>();
    ClientInterceptor way =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (method == MaintenanceGrpc.getStatusMethod()) {
              asked.add("status");
              throw new IllegalStateException("not today");
            }
            return next.newCall(method, options);
          }
        };
    try (BalsaClient client = through(way).silenceLimit(Duration.ofMillis(100)).build()) {
      Reply<PutResult> unanswered = client.kv().put(KEY, "1");
      assertEquals("status", asked.take());
      assertEquals("status", asked.take());
      assertFalse(unanswered.isDone());
    }
  }

  @Test
  void aSilentServerDoesNotExtendTheDeadlinesOfQueuedRequests() throws Exception {
    ClientRuntime calls = new ClientRuntime(settings(Runnable::run));
    RequestQueue line = new RequestQueue(false, ClientEnvironment.system());
    Late late = new Late(new LinkedBlockingQueue<>());
    try {
      GetResult connected = kvOf(calls).get(Get.key(KEY)).await();
      assertEquals(0, connected.count());
      Reply<PutResponse> unanswered =
          new RetryingCall<>(
                  calls,
                  KVGrpc.getPutMethod(),
                  PutRequest.getDefaultInstance(),
                  RetrySafety.ONCE,
                  response -> response,
                  Duration.ofMillis(500),
                  null,
                  true)
              .begin(line);
      assertTrue(line.enter(late));
      long entered = System.nanoTime();
      assertThrows(BalsaException.class, unanswered::await);
      assertTrue(late.since().take() - entered <= 0);
    } finally {
      calls.close();
    }
  }

  @Test
  void aRequestThatStillFindsNoConnectionIsNotRepeatedUntilItsDeadline() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ClientRuntime calls =
          new ClientRuntime(settings("127.0.0.1:" + silent.getLocalPort(), Runnable::run));
      AtomicInteger attempts = new AtomicInteger();
      try {
        waitAgainAndAgain(calls.endpoints(), attempts);
        calls.endpoints().wakeAll();
        assertEquals(1, attempts.get());
      } finally {
        calls.close();
      }
    }
  }

  private static void waitAgainAndAgain(EndpointPool pool, AtomicInteger attempts) {
    Runnable attempt =
        () -> {
          if (attempts.incrementAndGet() < 10) {
            waitAgainAndAgain(pool, attempts);
          }
        };
    assertTrue(pool.whenReady(LONG.toNanos(), attempt, () -> {}));
  }
}
