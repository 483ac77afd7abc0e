package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.StmScope;
import dev.balsa.client.env.TestControl;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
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

  /** A call that reaches no server, and hands out its listener when it starts. */
  private static final class StubbedCall<Q, A> extends ClientCall<Q, A> {
    private final Consumer<Listener<A>> onStart;

    private StubbedCall(Consumer<Listener<A>> onStart) {
      this.onStart = onStart;
    }

    static <Q, A> StubbedCall<Q, A> refused(Status status) {
      return new StubbedCall<>(listener -> listener.onClose(status, new Metadata()));
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      onStart.accept(listener);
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

  private static Kv kvOf(Engine engine) {
    KeyPrefix keys = new KeyPrefix(Bytes.EMPTY);
    return new Kv(
        new Calls(engine),
        keys,
        new Watches(new WatchStreamPool(engine), keys),
        new StmScope(),
        new KeyClaims(),
        new TestControl());
  }

  @Test
  void aLeaseGrantedAfterCancellationIsNotKeptAlive() throws Exception {
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    Engine engine = new Engine(settings(held::add));
    LeaseRenewer keeper = new LeaseRenewer(engine);
    KeyPrefix keys = new KeyPrefix(Bytes.EMPTY);
    Leases leases = new Leases(new Calls(engine), keys, kvOf(engine), keeper);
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
      engine.close();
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
      Eventually.until(
          "a renewal", () -> !lease.isAlive() || lease.remaining().compareTo(left) > 0);
      assertTrue(lease.isAlive());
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
        Tls.system().forEngine(),
        Optional.empty(),
        Optional.empty(),
        "",
        ByteString.EMPTY,
        LONG,
        LONG,
        LONG,
        new Backoff(Duration.ofMillis(10), Duration.ofMillis(10)),
        Duration.ZERO,
        true,
        Optional.of(executor),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        "",
        false,
        ClientEnvironment.system());
  }

  @Test
  void cancellingWhileTheNextAttemptStartsCancelsThatAttempt() throws Exception {
    AtomicReference<Reply<?>> asked = new AtomicReference<>();
    BlockingQueue<ClientCall.Listener<?>> started = new LinkedBlockingQueue<>();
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
            // No server gets it, because a quick response would leave nothing to cancel.
            ClientCall<Q, A> unanswered = new StubbedCall<>(started::add);
            if (attempts.incrementAndGet() == 1) {
              return unanswered;
            }
            try {
              assertTrue(asked.get().cancel(true));
            } catch (RuntimeException | Error e) {
              ends.add(e);
            }
            return noting(unanswered, ends);
          }
        };
    try (BalsaClient client = through(way).build()) {
      asked.set(client.kv().get(KEY));
      started.take().onClose(Status.UNAVAILABLE, new Metadata());
      assertEquals("cancelled by the caller", ends.take());
      assertTrue(asked.get().isCancelled());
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
                ? StubbedCall.refused(Status.PERMISSION_DENIED.withDescription("not today"))
                : next.newCall(method, options);
          }
        };
    try (BalsaClient client = through(way).user("root", "secret").executor(Runnable::run).build()) {
      assertThrows(NotAllowedException.class, () -> client.kv().get(KEY).await());
      assertFalse(client.kv().get(KEY).await().isPresent());
      assertEquals(2, logIns.get());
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
}
