package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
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
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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
  void aLeaseOutlastsAMonitorThatGoesToAVirtualThreadWithoutACarrier() throws Exception {
    run(Application.class, "monitor");
  }

  @Test
  @Tag("extended")
  void aLeaseOutlastsAReentrantLockThatGoesToAVirtualThreadWithoutACarrier() throws Exception {
    run(Application.class, "reentrant");
  }

  @Test
  @Tag("extended")
  void blockedListenersNeitherHideALossNorGetSpareCarriers() throws Exception {
    run(WithBlockedListeners.class);
  }

  @Test
  @Tag("extended")
  void moreLossesThanThreadsAreAllReported() throws Exception {
    run(WithManyLeases.class);
  }

  static final class WithManyLeases {
    private WithManyLeases() {}

    public static void main(String[] arguments) {
      Renewals renewals = new Renewals();
      BalsaClient client = EmbeddedBalsa.start().clientBuilder().interceptors(renewals).build();
      List<Lease> leases =
          Stream.generate(() -> client.leases().grant(Duration.ofSeconds(9)))
              .limit(300)
              .toList()
              .stream()
              .map(Reply::await)
              .toList();
      CompletableFuture<Void> released = new CompletableFuture<>();
      List<?> unused = leases.stream().map(each -> each.lost().thenRun(released::join)).toList();
      renewals.before = new CompletableFuture<Void>()::join;
      OccupiedCarriersTest.Application.occupy("pinned");
      Eventually.until("the expiry", () -> leases.stream().noneMatch(Lease::isAlive));
      Callable<Long> reported = () -> leases.stream().filter(it -> it.lost().isDone()).count();
      Eventually.until("a loss on each thread", () -> reported.call() >= 256);
      released.complete(null);
      Eventually.equal((long) leases.size(), reported);
      System.exit(0);
    }
  }

  static final class WithBlockedListeners {
    /** More than there are platform threads to stand in. */
    private static final int LISTENERS = 260;

    private WithBlockedListeners() {}

    public static void main(String[] arguments) {
      OccupiedCarriersTest.Application.occupy("pinned");
      Thread starved = Thread.startVirtualThread(() -> {});
      Renewals renewals = new Renewals();
      BalsaClient client = EmbeddedBalsa.start().clientBuilder().interceptors(renewals).build();
      Lease lease = client.leases().grant(Duration.ofSeconds(6)).await();
      Object monitor = new Object();
      AtomicInteger called = new AtomicInteger();
      synchronized (monitor) {
        for (int i = 0; i < LISTENERS; i++) {
          client.watches().listen(Watch.key("key").fromRevision(1), _ -> enter(monitor, called));
        }
        client.kv().put("key", "value").await();
        Eventually.equal(LISTENERS, called::get);
        renewals.before = new CompletableFuture<Void>()::join;
        Eventually.until("the loss", lease.lost()::isDone);
        assertTrue(starved.isAlive(), "a carrier was added");
        System.exit(0); // a stalled client cannot be closed
      }
    }

    private static void enter(Object monitor, AtomicInteger called) {
      called.incrementAndGet();
      synchronized (monitor) {
        called.decrementAndGet();
      }
    }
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
      Duration ttl = Duration.ofSeconds(6);
      try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
          BalsaClient client = balsa.clientBuilder().interceptors(renewals).build()) {
        Lease lease = client.leases().grant(ttl).await();
        locked.accept(() -> stall(locked, renewals));

        long end = System.nanoTime() + ttl.toNanos(); // only a later renewal reaches beyond it
        Eventually.until(
            "a renewal",
            () -> !lease.isAlive() || System.nanoTime() + lease.remaining().toNanos() > end);
        if (!lease.isAlive()) {
          System.out.println("the lease was lost");
          System.exit(1); // a stalled client cannot be closed
        }
      }
    }
  }
}
