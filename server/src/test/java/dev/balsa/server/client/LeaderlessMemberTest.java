package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.Faults;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import org.junit.jupiter.api.Test;

/** A member that has lost its leader rejects requests at once, and the client asks another one. */
@BalsaTest(members = 3)
class LeaderlessMemberTest {

  private static final int CLIENTS = 5;

  /** Enough to reach each member. */
  private static final int WRITES = 9;

  @Test
  void everyWriteIsExecutedOnceThoughItsFirstMemberHasNoLeader(
      BalsaClient client, EmbeddedBalsa balsa, Faults faults) {
    EmbeddedMember follower =
        balsa.members().stream().filter(each -> !each.isLeader()).findFirst().orElseThrow();
    faults.isolate(follower);
    Eventually.until(
        "a member without a leader",
        () ->
            client.endpoints().stream()
                .anyMatch(each -> client.maintenance().status(each).await().leaderId() == 0));
    for (int i = 0; i < CLIENTS; i++) {
      try (BalsaClient unaware = balsa.clientBuilder().build()) {
        for (int j = 0; j < WRITES; j++) {
          unaware.kv().put("k", "v").await();
          assertEquals(1, unaware.kv().get(Get.key("k")).await().count());
        }
      }
    }
    assertEquals(CLIENTS * WRITES, client.kv().get("k").await().get().version());
  }
}
