package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.MapCache;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client and its members go on while the application's virtual threads hold every carrier. */
@Timeout(300)
class OccupiedCarriersTest {

  private static void run(String occupant, int members) throws Exception {
    ChildJvm.Result application =
        ChildJvm.quick("-Djdk.virtualThreadScheduler.parallelism=1")
            .run(Application.class, occupant, members);
    assertEquals(0, application.exitCode(), application.output());
  }

  @Test
  void leasesLocksAndCachesWorkBesideAPinnedThread() throws Exception {
    run("pinned", 1);
  }

  @Test
  @Tag("extended")
  void theyOutlastTheLossOfTheLeaderBesideASpinningThread() throws Exception {
    run("spinning", 3);
  }

  static final class Application {
    private static final CompletableFuture<Void> OCCUPIED = new CompletableFuture<>();

    private Application() {}

    /** A virtual thread cannot leave its carrier while it initializes a class. */
    private static final class Pin {
      static {
        OCCUPIED.complete(null);
        new CompletableFuture<Void>().join();
      }

      private Pin() {}
    }

    private static void spin() {
      OCCUPIED.complete(null);
      while (true) {
        Thread.onSpinWait(); // the subject of the test
      }
    }

    static void occupy(String occupant) {
      Thread.startVirtualThread(occupant.equals("pinned") ? Pin::new : Application::spin);
      OCCUPIED.join();
    }

    public static void main(String[] arguments) {
      int members = Integer.parseInt(arguments[1]);
      Duration ttl = Duration.ofSeconds(15);
      occupy(arguments[0]);
      Thread starved = Thread.startVirtualThread(() -> {});
      try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(members).breakable().start()) {
        BalsaClient client = balsa.client();
        Lease lease = client.leases().grant(ttl).await();
        HeldLock lock = client.locks().acquire("lock", ttl).await();
        MapCache<Integer> cache = Stock.of(client).cache().await();
        if (members > 1) {
          balsa.faults().kill(balsa.leader().orElseThrow());
        }
        Stock.of(client).put("bolt", 1).await();
        Eventually.equal(Optional.of(1), () -> cache.get("bolt"));

        long end = System.nanoTime() + lease.remaining().plusSeconds(1).toNanos();
        Eventually.until("a renewal", () -> System.nanoTime() + lease.remaining().toNanos() > end);
        assertTrue(lock.isHeld());
        var lostOn = lock.lost().thenApply(_ -> Thread.currentThread());
        client.leases().revoke(lock.lease().id()).await();
        client.leases().revoke(lease.id()).await();
        assertFalse(lostOn.join().isVirtual());
        lease.lost().join();
        client.locks().acquire("lock", ttl).await().unlock().await();
      }
      assertTrue(starved.isAlive(), "a carrier was free");
    }
  }
}
