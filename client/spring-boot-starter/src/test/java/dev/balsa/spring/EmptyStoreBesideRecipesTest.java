package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.MapCache;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.test.WithBalsa;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

/** Each repetition leaves a leadership, a lock, a cached record and a stored property behind. */
@SpringBootTest(
    classes = EmptyStoreBesideRecipesTest.Application.class,
    properties = {"balsa.leader.election=billing", "spring.config.import=balsa:config/shop/"})
@WithBalsa(emptyStore = true)
@DirtiesContext
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EmptyStoreBesideRecipesTest {

  private static final Duration TTL = Duration.ofMinutes(10);

  @StarterOnly
  @EnableConfigurationProperties(Limits.class)
  static class Application {}

  @ConfigurationProperties("limits")
  static class Limits {
    private volatile int size = 1;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }
  }

  @Autowired private BalsaClient client;
  @Autowired private LeaderElection election;
  @Autowired private Environment environment;
  @Autowired private Limits limits;
  private MapCache<String> cache;
  private HeldLock left;

  @BeforeAll
  void startTheRecipes() {
    cache = client.kv().map("orders/", ValueCodec.text()).cache().await();
    left = client.locks().acquire("lock", TTL).await();
    Eventually.until("the leadership", election::isLeader);
  }

  @RepeatedTest(5)
  void aTestFindsAWorkingApplicationWithoutTheStateOfTheTestBefore() {
    assertEquals(1, limits.getSize());
    assertNull(environment.getProperty("limits.size"));
    Txn bill = Txn.when(election.leadership().orElseThrow().held()).then(Put.of("bills/1", ""));
    assertTrue(client.kv().commit(bill).await().succeeded());

    HeldLock lock =
        client.locks().tryAcquire("lock", TTL, Duration.ofSeconds(20)).await().orElseThrow();
    left.lost().await();
    assertFalse(left.isHeld());
    left = lock;

    String id = "order-" + lock.fence();
    client.kv().map("orders/", ValueCodec.text()).put(id, "", TTL).await();
    cache.awaitOwnWrites().await();
    assertEquals(Map.of(id, ""), cache.snapshot());

    client.kv().put("config/shop/limits/size", "9").await();
    Eventually.equal(9, limits::getSize);
  }
}
