package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.Faults;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that clients reach, but not the other members, disturbs clients only once. */
@BalsaTest(members = 3)
class IsolatedMemberTest {

  /** Several times as long as a member is avoided before the client asks for its state. */
  private static final Duration A_WHILE = Duration.ofSeconds(4);

  private static void put(BalsaClient client) {
    client.kv().put("k", "v").await();
  }

  @Test
  @Tag("extended")
  void afterTheFirstFailureWritesGoToTheOtherMembers(
      BalsaClient client, EmbeddedBalsa balsa, Faults faults) {
    EmbeddedMember follower =
        balsa.members().stream().filter(each -> !each.isLeader()).findFirst().orElseThrow();
    faults.isolate(follower);
    for (int i = 0; i < balsa.members().size(); i++) { // one of them goes to the follower
      try {
        put(client);
      } catch (OutcomeUnknownException e) {
        // The follower took it before it noticed that it is isolated.
      }
    }
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < A_WHILE.toNanos()) {
      assertDoesNotThrow(() -> put(client));
    }
  }
}
