package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Reply;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Expiring keys of users with few permissions. A put needs them for all keys of its lease. */
@Tag("extended")
@Timeout(180)
class NarrowExpiryTest {

  private static final Duration DAY = Duration.ofDays(1);

  @ParameterizedTest
  @EnumSource(names = {"BALSA", "ETCD"})
  @Needs(value = Program.ETCD, variant = "ETCD")
  void sharingALeaseCostsNobodyAWrite(Server kind) {
    try (var server = kind.start()) {
      BalsaClient.Builder builder =
          BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(Duration.ofMinutes(1));
      addUsers(builder);
      try (BalsaClient root = builder.copy().user("root", "secret").build();
          BalsaClient ada = builder.copy().user("ada", "secret").build();
          BalsaClient bob = builder.copy().user("bob", "secret").build()) {
        assertForbiddenWritesFailAlone(ada);
        assertCountTogether(ada, bob);
        assertWritesAfterAWithdrawal(root, ada);
      }
    }
  }

  private static void addUsers(BalsaClient.Builder builder) {
    try (BalsaClient open = builder.build()) {
      for (String name : List.of("root", "ada", "bob")) {
        open.auth().addUser(name, "secret").await();
        open.auth().addRole(name).await();
        open.auth().grantRole(name, name).await();
        for (String prefix : List.of(name + "/", "shared/")) {
          Auth.Grant grant = new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix(prefix));
          open.auth().allow(name, grant).await();
        }
      }
      open.auth().enable().await();
    }
  }

  private static void assertForbiddenWritesFailAlone(BalsaClient ada) {
    Reply<?> forbidden = ada.kv().put("bob/note", "", DAY);
    Reply<Boolean> forbiddenClaim = ada.kv().putIfAbsent("bob/seen", "", DAY);
    Reply<?> allowed = ada.kv().put("ada/note", "", DAY);
    Reply<Boolean> allowedClaim = ada.kv().putIfAbsent("ada/seen", "", DAY);
    assertThrows(NotAllowedException.class, forbidden::await);
    assertThrows(NotAllowedException.class, forbiddenClaim::await);
    allowed.await();
    assertTrue(allowedClaim.await());
    assertTrue(ada.kv().putIfAbsent("ada/name", "").await());
    assertFalse(ada.kv().putIfAbsent("ada/name", "").await());
    assertEquals(3, ada.kv().get(Get.prefix("ada/")).await().kvs().size());
  }

  /** The counter's lease also holds a key that the second user must not write. */
  private static void assertCountTogether(BalsaClient ada, BalsaClient bob) {
    ada.kv().put("ada/other", "", DAY).await();
    List<Reply<Long>> results = new ArrayList<>();
    results.add(ada.kv().counter("shared/calls", DAY).incrementAndGet());
    for (int round = 0; round < 20; round++) {
      results.forEach(Reply::await);
      results.add(ada.kv().counter("shared/calls", DAY).incrementAndGet());
      results.add(bob.kv().counter("shared/calls", DAY).incrementAndGet());
    }
    assertEquals(
        LongStream.rangeClosed(1, 41).boxed().toList(),
        results.stream().map(Reply::await).sorted().toList());
    List<KeyValue> cells = bob.kv().get(Get.prefix("shared/calls")).await().kvs();
    assertEquals(1, cells.stream().map(KeyValue::lease).distinct().count());
  }

  private static void assertWritesAfterAWithdrawal(BalsaClient root, BalsaClient ada) {
    Duration hour = Duration.ofHours(1);
    ada.kv().put("shared/a", "", hour.minusSeconds(5)).await();
    ada.kv().put("shared/b", "", hour.minusSeconds(10)).await();
    root.auth().forbid("ada", KeyRange.prefix("shared/")).await();
    ada.kv().put("ada/later", "", hour).await();
    assertTrue(root.kv().get("shared/a").await().isPresent());
  }
}
