package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.HeapShare;
import org.junit.jupiter.api.Test;

class RolesInHeapShareTest {
  private static final long SHARE = 256 << 10;

  private final SimulatedMember machine = new SimulatedMember(42);

  @Test
  void rolesFillTheShareButAFullMemberStillTakesOrdinaryOnes() throws Exception {
    machine.heap = new HeapShare(SHARE, 16 * SHARE);
    machine.start();
    EtcdError refusal = null;
    for (int i = 0; i < 100 && refusal == null; i++) {
      refusal = addRole(i + "-".repeat(10_000));
    }
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, refusal);
    assertEquals(SHARE * 7.0 / 8, (double) machine.member.heap().totalBytes(), SHARE / 8.0);
    for (int i = 0; i < 30; i++) {
      assertNull(addRole(i + "+".repeat(500)));
    }
  }

  private EtcdError addRole(String name) throws Exception {
    AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder().setName(name).build();
    return machine.call(CommandKind.AUTH_ROLE_ADD, request) instanceof CommandOutcome.Failed failed
        ? failed.error()
        : null;
  }
}
