package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The thread that renews leases waits for a lock. An interceptor's stands for any other. */
@Timeout(300)
class StalledRenewalsTest {

  private static final class Renewals implements ClientInterceptor {
    private volatile Runnable before = () -> {};

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void sendMessage(Q message) {
          if (message instanceof LeaseKeepAliveRequest) {
            before.run();
          }
          super.sendMessage(message);
        }
      };
    }
  }

  @Test
  void ownersLearnOfTheirLossWhileTheRenewalsAreStillStalled() {
    Renewals renewals = new Renewals();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
        BalsaClient client = balsa.clientBuilder().interceptors(renewals).build()) {
      Lease lease = client.leases().grant(Duration.ofSeconds(3)).await();
      HeldLock lock = client.locks().acquire("lock", Duration.ofSeconds(3)).await();
      renewals.before = resumed::join;
      try {
        Eventually.until("both losses", () -> lease.lost().isDone() && lock.lost().isDone());
        assertFalse(lock.isHeld());
        assertTrue(lease.lost().join().getMessage().endsWith("could not be renewed in time"));
      } finally {
        resumed.complete(null);
      }
      assertTrue(client.locks().acquire("lock", Duration.ofSeconds(30)).await().isHeld());
    }
  }

  private static void run(Class<?> main, Object... arguments) throws Exception {
    ChildJvm.Result application =
        ChildJvm.quick("-Djdk.virtualThreadScheduler.parallelism=1").run(main, arguments);
    assertEquals(0, application.exitCode(), application.output());
  }

  @Test
  @Tag("extended")
  void aLossIsReportedIfAMonitorGoesToAVirtualThreadWithoutACarrier() throws Exception {
    run(Application.class, "monitor");
  }

  @Test
  @Tag("extended")
  void aLossIsReportedIfAReentrantLockGoesToAVirtualThreadWithoutACarrier() throws Exception {
    run(Application.class, "reentrant");
  }

  static final class Application {
    private Application() {}

    private static Consumer<Runnable> monitor() {
      Object monitor = new Object();
      return step -> {
        synchronized (monitor) {
          step.run();
        }
      };
    }

    private static Consumer<Runnable> reentrant() {
      Lock lock = new ReentrantLock();
      return step -> {
        lock.lock();
        try {
          step.run();
        } finally {
          lock.unlock();
        }
      };
    }

    private static void awaitWaiting(Thread thread) {
      Eventually.until(thread + " to wait", () -> thread.getState() != Thread.State.RUNNABLE);
    }

    /** Queues a virtual thread for the lock, takes its carrier, and queues a renewal behind it. */
    private static void stall(Consumer<Runnable> locked, Renewals renewals) {
      awaitWaiting(Thread.startVirtualThread(() -> locked.accept(() -> {})));
      OccupiedCarriersTest.Application.occupy("pinned");
      CompletableFuture<Thread> renewer = new CompletableFuture<>();
      renewals.before =
          () -> {
            renewer.complete(Thread.currentThread());
            locked.accept(() -> {});
          };
      awaitWaiting(renewer.join());
    }

    public static void main(String[] arguments) {
      Consumer<Runnable> locked = arguments[0].equals("monitor") ? monitor() : reentrant();
      Renewals renewals = new Renewals();
      BalsaClient client = EmbeddedBalsa.start().clientBuilder().interceptors(renewals).build();
      List<Lease> leases =
          Stream.generate(() -> client.leases().grant(Duration.ofSeconds(9)))
              .limit(300)
              .toList()
              .stream()
              .map(Reply::await)
              .toList();
      CompletableFuture<Void> never = new CompletableFuture<>();
      List<?> unused = leases.stream().map(each -> each.lost().thenRun(never::join)).toList();
      locked.accept(() -> stall(locked, renewals));

      Eventually.until("all losses", () -> leases.stream().allMatch(it -> it.lost().isDone()));
      System.exit(0); // a stalled client cannot be closed
    }
  }
}
