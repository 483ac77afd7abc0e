package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class IdleTicksTest {

  private static final int HEARTBEAT_TICKS = 4;

  private final Group group =
      Group.of(3, settings -> settings.electionTicks(40).heartbeatTicks(HEARTBEAT_TICKS));

  /** The number of ticks that a member took without having anything to do. */
  private static int idle(RaftCore core) {
    int ticks = core.idleTicks();
    for (int i = 0; i < ticks; i++) {
      core.tick();
      assertFalse(core.hasReady());
    }
    core.tick();
    assertTrue(core.hasReady());
    return ticks;
  }

  @Test
  void idleTicksHaveNoEffectButTheNextTickDoes() {
    assertEquals(0, group.core(2).idleTicks());
    group.elect(1);
    group.tickAll(2 * HEARTBEAT_TICKS);
    group.settle();
    assertEquals(HEARTBEAT_TICKS - 1, idle(group.core(1)));
    assertTrue(idle(group.core(2)) > HEARTBEAT_TICKS);
  }
}
