package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.NamedLock;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Reply;
import dev.balsa.client.Tls;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.platform.tls.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Locks and elections are handed over with TLS and users, however the waiter is connected. */
@Tag("extended")
@Timeout(120)
@ParameterizedClass
@EnumSource(SecuredLocksTest.Route.class)
@SuppressWarnings("LockNotBeforeTry") // closing the cluster ends the locks
class SecuredLocksTest {

  enum Route {
    PORT,
    VOTER,
    OBSERVER
  }

  /** Longer than a test may take, so that no lock is freed by the expiry of its lease. */
  private static final Duration TTL = Duration.ofMinutes(10);

  @TempDir private static Path directory;

  private static EmbeddedBalsa voter;
  private static EmbeddedBalsa observer;
  private static BalsaClient.Builder overTls;

  @Parameter private Route route;

  private BalsaClient holder;
  private BalsaClient waiter;

  @BeforeAll
  static void startCluster() throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "authority");
    var own = authority.issue("app", TestAuthority.Wish.of("app", "127.0.0.1"));
    voter =
        EmbeddedBalsa.builder()
            .join("127.0.0.1")
            .port(Ports.free(1)[0])
            .voters(1)
            .directory(directory.resolve("voter"))
            .tls(own.certificate(), own.key(), authority.certificate())
            .flag("bcrypt-cost", "4")
            .flag("root-password", "secret")
            .user("root", "secret")
            .log(new Said())
            .start();
    Auth auth = voter.client().auth();
    auth.addUser("ada", "secret").await();
    auth.addRole("jobs").await();
    auth.allow("jobs", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("job/"))).await();
    auth.grantRole("ada", "jobs").await();
    overTls =
        BalsaClient.builder()
            .endpoints(voter.endpoints().get(0))
            .tls(Tls.trusting(authority.certificate()).identity(own.certificate(), own.key()));
    observer =
        EmbeddedBalsa.builder()
            .observerOf(overTls.copy().user("root", "secret"))
            .tls(own.certificate(), own.key(), authority.certificate())
            .log(new Said())
            .start();
  }

  @AfterAll
  static void stopCluster() {
    observer.close();
    voter.close();
  }

  @BeforeEach
  void connect() {
    holder = asAda(overTls.copy());
    waiter =
        asAda(
            switch (route) {
              case PORT -> overTls.copy();
              case VOTER -> voter.clientBuilder();
              case OBSERVER -> observer.clientBuilder();
            });
  }

  private static BalsaClient asAda(BalsaClient.Builder builder) {
    return builder.user("ada", "secret").requestTimeout(Duration.ofMinutes(1)).build();
  }

  @AfterEach
  void disconnect() {
    holder.close();
    waiter.close();
    for (long lease : voter.client().leases().list().await()) {
      // A closing client may still be revoking it.
      var unused = voter.client().leases().revoke(lease).exceptionally(gone -> null).join();
    }
  }

  private <T extends CompletableFuture<?>> T queued(T acquisition, int length) {
    Eventually.until(
        length + " keys in the queue",
        () ->
            acquisition.isDone()
                || holder.kv().get(Get.prefix("job/").countOnly()).await().count() >= length);
    assertFalse(acquisition.isDone(), acquisition::toString);
    return acquisition;
  }

  @Test
  void aReentrantLockIsHandedOverWithAGreaterFence() {
    HeldLock held = holder.locks().acquire("job", TTL).await();
    FencedLock lock = waiter.locks().reentrant("job", TTL);
    assertFalse(lock.tryLock());
    CompletableFuture<Long> fence =
        CompletableFuture.supplyAsync(
            () -> {
              lock.lock();
              try {
                return lock.fence();
              } finally {
                lock.unlock();
              }
            },
            task -> new Thread(task).start());
    var unused = queued(fence, 2);
    Reply<HeldLock> last = queued(holder.locks().acquire("job", TTL), 3);
    held.unlock().await();
    assertTrue(held.fence() < fence.join());
    assertTrue(fence.join() < last.await().fence());
  }

  @Test
  void aPermitIsHandedOver() {
    NamedLock permits = waiter.locks().semaphore("job", 2);
    HeldLock first = holder.locks().semaphore("job", 2).acquire(TTL).await();
    HeldLock second = permits.acquire(TTL).await();
    Reply<HeldLock> third = queued(permits.acquire(TTL), 3);
    first.unlock().await();
    assertTrue(third.await().fence() > second.fence());
  }

  @Test
  void readersShareTheLockBetweenTwoWriters() {
    HeldLock writer = holder.locks().write("job").acquire(TTL).await();
    List<Reply<HeldLock>> readers =
        List.of(
            queued(waiter.locks().read("job").acquire(TTL), 2),
            queued(waiter.locks().read("job").acquire(TTL), 3));
    Reply<HeldLock> next = queued(holder.locks().write("job").acquire(TTL), 4);
    writer.unlock().await();
    readers.forEach(Reply::await);
    assertFalse(next.isDone());
    readers.forEach(each -> each.await().unlock().await());
    assertTrue(next.await().fence() > readers.get(1).await().fence());
  }

  @Test
  void aCandidateLeadsWhenTheLeadersLeaseEnds() {
    Lease first = holder.leases().grant(TTL).await();
    Leadership leader = holder.elections().campaign("job", first, "first").await();
    Lease second = waiter.leases().grant(TTL).await();
    Reply<Leadership> next = queued(waiter.elections().campaign("job", second, "second"), 2);
    first.revoke().await();
    assertTrue(next.await().fence() > leader.fence());
    assertEquals("second", holder.elections().leader("job").await().orElseThrow().valueText());
  }

  @Test
  void aWaiterLearnsThatItsLeaseWasRevoked() {
    HeldLock unused = holder.locks().acquire("job", TTL).await();
    Lease lease = waiter.leases().grant(TTL).await();
    Reply<HeldLock> waiting = queued(waiter.locks().acquire("job", lease), 2);
    voter.client().leases().revoke(lease.id()).await();
    assertThrows(LeaseLostException.class, waiting::await);
  }

  @Test
  void aLockWithoutPermissionIsRefused() {
    assertThrows(NotAllowedException.class, waiter.locks().reentrant("theirs", TTL)::lock);
  }
}
