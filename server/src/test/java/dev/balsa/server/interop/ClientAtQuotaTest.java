package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd executes the writes that cross its quota together, and then reports that it is full. */
@Tag("extended")
@Timeout(60)
class ClientAtQuotaTest {

  private static final long QUOTA_BYTES = 1 << 20;
  private static final int WRITES = 60;
  private static final Duration TTL = Duration.ofMinutes(10);

  private final Random random = new Random(1);

  private static Subject start(String server) {
    return server.equals("etcd")
        ? Subjects.etcdWithQuota(QUOTA_BYTES)
        : Subjects.balsaWithQuota(QUOTA_BYTES, false);
  }

  private Bytes large() {
    byte[] value = new byte[50_000];
    random.nextBytes(value);
    return Bytes.of(value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "balsa"})
  @Needs(value = Program.ETCD, variant = "etcd")
  void aWriteThatIsSaidToHaveHadNoEffectHadNone(String server) {
    try (Subject subject = start(server);
        BalsaClient client = BalsaClient.connect(subject.endpoint())) {
      List<Reply<?>> writes = new ArrayList<>();
      for (int i = 0; i < WRITES; i++) {
        writes.add(client.kv().put(Bytes.of("key" + i), large()));
      }
      for (int i = 0; i < WRITES; i++) {
        Throwable failure = writes.get(i).handle((done, thrown) -> thrown).join();
        if (failure instanceof RetryLaterException) {
          assertTrue(client.kv().get("key" + i).await().isEmpty(), "key" + i);
        }
      }
      Throwable full = assertThrows(BalsaException.class, client.kv().put("a", "")::await);
      assertEquals(server.equals("balsa"), full instanceof RetryLaterException);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "balsa"})
  @Needs(value = Program.ETCD, variant = "etcd")
  void aFullStoreKeepsNoKeyOfARefusedCandidateOrAReleasedLock(String server) {
    try (Subject subject = start(server);
        BalsaClient client = BalsaClient.connect(subject.endpoint())) {
      Lease lease = client.leases().grant(TTL).await();
      HeldLock held = client.locks().acquire("held", lease).await();
      List<Reply<Leadership>> campaigns = new ArrayList<>();
      for (int i = 0; i < WRITES; i++) {
        campaigns.add(client.elections().campaign("boss" + i, lease, large()));
      }
      int won = 0;
      for (Reply<Leadership> each : campaigns) {
        try {
          each.await();
          won++;
        } catch (BalsaException e) {
          assertInstanceOf(RetryLaterException.class, e);
        }
      }
      assertTrue(won < WRITES);
      held.close();
      Eventually.equal(
          (long) won, () -> client.kv().get(Get.prefix("").countOnly()).await().count());
    }
  }
}
