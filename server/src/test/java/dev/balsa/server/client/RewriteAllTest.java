package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.annotations.SerializedName;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Kv;
import dev.balsa.client.SharedMap;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@link SharedMap#rewriteAll} migrates a map. */
@BalsaTest
class RewriteAllTest {

  record Before(String mail, int logins, String webhookSecret) {}

  record After(@SerializedName(value = "email", alternate = "mail") String email, int logins) {}

  private Kv kv;
  private SharedMap<Before> old;
  private SharedMap<After> users;

  @BeforeEach
  void open(BalsaClient client) {
    kv = client.kv();
    old = kv.map("users/", Before.class);
    users = kv.map("users/", After.class);
  }

  private void fill(int count) {
    Map<String, Before> all = new HashMap<>();
    for (int i = 0; i < count; i++) {
      all.put("u" + i, new Before("m" + i, 0, "secret"));
    }
    old.putAll(all).await();
  }

  private KeyValue stored(String id) {
    return kv.get(users.key(id)).await().orElseThrow();
  }

  @Test
  void itDropsRemovedFieldsAndFormerNamesAndCountsWhatItChanged() {
    assertEquals(0, users.rewriteAll((_, user) -> user).await());
    fill(908);
    users.put("new", new After("n", 1)).await();
    assertEquals(908, users.rewriteAll((_, user) -> user).await());
    assertEquals("{\"email\":\"m7\",\"logins\":0}", stored("u7").valueText());
    assertEquals(0, users.rewriteAll((_, user) -> user).await());
  }

  @Test
  void itKeepsTimesToLiveEvenInAMapThatSetsThem() {
    fill(1);
    old.put("brief", new Before("b", 0, "secret"), Duration.ofMinutes(5)).await();
    long lease = stored("brief").lease();
    assertEquals(2, users.expiringAfter(Duration.ofHours(9)).rewriteAll((_, it) -> it).await());
    assertEquals(lease, stored("brief").lease());
    assertEquals(0, stored("u0").lease());
  }

  @Test
  void itLosesNoConcurrentUpdateAndRevivesNoRecord(EmbeddedBalsa balsa) {
    fill(3);
    old.put("u1", new Before("m1", 0, "secret"), Duration.ofMinutes(5)).await();
    long lease = stored("u1").lease();
    AtomicBoolean first = new AtomicBoolean(true);
    try (BalsaClient other = balsa.clientBuilder().build()) {
      SharedMap<After> same = other.kv().map("users/", After.class);
      long changed =
          users
              .rewriteAll(
                  (_, user) -> {
                    if (first.getAndSet(false)) {
                      Elsewhere.run(
                          () -> same.compute("u1", (_, it) -> new After(it.email, 10)).await());
                      Elsewhere.run(() -> same.remove("u2").await());
                    }
                    return new After(user.email, user.logins + 1);
                  })
              .await();
      assertEquals(2, changed);
    }
    assertEquals(Map.of("u0", new After("m0", 1), "u1", new After("m1", 11)), users.asMap());
    assertEquals("{\"email\":\"m1\",\"logins\":11}", stored("u1").valueText());
    assertEquals(lease, stored("u1").lease());
  }

  @Test
  void itStopsAtAFailureAndCanBeRepeated() {
    fill(100);
    kv.put("users/z", "[").await();
    String message =
        assertThrows(InvalidRequestException.class, () -> users.rewriteAll((_, it) -> it).await())
            .getMessage();
    assertTrue(message.contains("users/z"), message);
    users.remove("z").await();
    assertThrows(NullPointerException.class, () -> users.rewriteAll((_, _) -> null).await());
    assertTrue(users.rewriteAll((_, it) -> it).await() > 0);
    assertEquals(100, old.asMap().values().stream().filter(it -> it.webhookSecret == null).count());
  }
}
