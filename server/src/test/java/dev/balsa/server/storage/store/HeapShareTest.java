package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.HeapUsage;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.platform.memory.MemoryPlan;
import org.junit.jupiter.api.Test;

class HeapShareTest {

  private static final long MIB = 1 << 20;

  @Test
  void aFullShareCanBeLoadedAgainAndBeReplacedByASnapshotOfItsSize() {
    for (long heap = 32 * MIB; heap <= 65_536 * MIB; heap += heap / 4) {
      HeapShare share = HeapShare.of(MemoryPlan.ofServer(heap));
      HeapUsage full = new HeapUsage(share.bytes(), 0, 0);
      assertDoesNotThrow(() -> share.loadCheck(0).accept(full));
      assertDoesNotThrow(() -> share.loadCheck(share.bytes()).accept(full));
      assertTrue(share.ceilingBytes() <= heap / 4 * 3, share + " of " + heap);
      HeapUsage huge = new HeapUsage(heap + 1, 0, 0);
      assertThrows(HeapShare.TooSmallException.class, () -> share.loadCheck(0).accept(huge));
    }
  }

  @Test
  void aStoreBeyondTheCeilingIsKeptUntilItGrowsInAFullHeap() {
    HeapShare share = HeapShare.of(MemoryPlan.ofServer(256 * MIB));
    assertTrue(new HeapHeadroom(share, 0, bytes -> true).holds(220 * MIB, 0, false));
    assertTrue(new HeapHeadroom(share, 0, bytes -> false).holds(share.ceilingBytes(), 0, false));
    HeapHeadroom full = new HeapHeadroom(share, 220 * MIB, bytes -> false);
    assertTrue(full.holds(221 * MIB, 0, false));
    assertFalse(full.holds(225 * MIB, 0, false));
  }

  @Test
  void aStoreThatGrowsFastNeedsRoomForTheEntriesUnderWay() {
    HeapHeadroom headroom =
        new HeapHeadroom(
            HeapShare.of(MemoryPlan.ofServer(256 * MIB)), 0, bytes -> bytes < 50 * MIB);
    assertTrue(headroom.holds(150 * MIB, 40 * MIB, false));
    assertFalse(headroom.holds(160 * MIB, 100 * MIB, false));
  }

  @Test
  void aLowerShareDoesNotKeepAStoreFromOpening() {
    assertEquals(
        1_024 * MIB,
        HeapShare.of(MemoryPlan.of(new MemoryPlan.Input(2_048 * MIB, 0, 0, MIB, 1)))
            .ceilingBytes());
  }

  @Test
  void aNegativeShareIsNoLimit() {
    assertEquals(
        HeapShare.UNLIMITED,
        HeapShare.of(BalsaConfig.builder().set(LimitSettings.HEAP_SHARE_BYTES, -1L).build()));
  }

  @Test
  void aMemberWithPeersNeedsRoomForWhatTheySendBeforeItAppliesAnything() {
    HeapShare share = HeapShare.of(MemoryPlan.ofServer(64 * MIB));
    HeapHeadroom restarted = new HeapHeadroom(share, 30 * MIB, bytes -> bytes < 10 * MIB);
    assertFalse(restarted.holds(30 * MIB, 0, true));
    assertTrue(restarted.holds(32 * MIB, 0, false), "alone, it refuses the writes itself");
  }
}
