package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.storage.store.HeapShare;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a batch of the store takes of the heap is bounded, however little log causes it. */
class ApplyBatchSizeTest {

  private static final long SEED = 42;
  private static final int KEYS = 2_000;

  private final SimulatedMember machine = new SimulatedMember(SEED);
  private final List<CommandOutcome> outcomes = new ArrayList<>();

  /** The heap is checked between batches, so a member that is full shows where the first ends. */
  @Test
  void aBatchOfScatteredLongKeysEndsBeforeItHasCopiedTheWholeIndex() throws Exception {
    machine.start();
    for (int i = 0; i < KEYS; i++) {
      put("%04d".formatted(i));
    }
    machine.turnUntil(() -> outcomes.size() == KEYS, "all answers");
    machine.shutDown();
    machine.restartMachine();
    machine.start();
    long full = machine.member.heap().totalBytes() + 10_000;
    machine.shutDown();
    machine.restartMachine();
    machine.heap = new HeapShare(full / 2, full);
    machine.start();
    long copiedBefore = machine.store.copiedIndexBytes();
    for (int i = 0; i < KEYS; i += 10) {
      put("%04d+".formatted(i));
    }
    assertThrows(HeapShare.TooSmallException.class, () -> machine.turnUntil(() -> false, "a stop"));
    long copied = machine.store.copiedIndexBytes() - copiedBefore;
    assertTrue(copied > 0 && copied < full / 3, () -> copied + " of " + full + " bytes");
  }

  private void put(String prefix) {
    byte[] put = SimulatedMember.put(prefix + "x".repeat(1_000), "").toByteArray();
    machine.member.api().writes().propose(CommandKind.PUT, put, Caller.SERVER, outcomes::add);
  }
}
