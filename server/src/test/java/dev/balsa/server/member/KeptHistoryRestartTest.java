package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.store.HeapShare;
import dev.balsa.wal.disk.MarkerFile;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that keeps its history, and has used little of its share, starts again. */
class KeptHistoryRestartTest {

  private static final long SHARE = 256 << 10;
  private static final HeapShare LIMITED = new HeapShare(SHARE, 16 * SHARE);

  private final SimulatedMember machine = new SimulatedMember(42);
  private int keys;

  @BeforeEach
  void start() throws Exception {
    var config = new MaintenanceConfig(0, 1_000, 0, false, 0, 0, 0, SpaceCompaction.NEVER, true);
    machine.nodeConfig = machine.nodeConfig.withMaintenance(new AutoCompaction.Off(), 0, config);
    start(LIMITED);
  }

  @Test
  void aCrashRightAfterABurstOfWritesIsNotTakenForAnUpgrade() throws Exception {
    addHistoryAtOnce(0.55);
    machine.restartMachine();
    start(LIMITED);
    assertFalse(addHistoryAtOnce(1));
  }

  @Test
  void aStoreThatHasOutgrownTheShareDuringARollbackAcceptsWrites() throws Exception {
    List<String> left = marker().values();
    machine.restartMachine();
    start(HeapShare.UNLIMITED);
    assertTrue(addHistoryAtOnce(1.1));
    machine.restartMachine();
    marker().set(left); // an earlier release ignores it
    start(LIMITED);
    assertTrue(addHistoryAtOnce(1.2));
    assertEquals(-1, machine.store.view().compactRevision());
  }

  private MarkerFile marker() {
    return DirectoryEntry.HEAP_SHARE.marker(machine.disk, SimulatedMember.WAL);
  }

  /** Returns false if a write is refused before this part of the share is taken. */
  private boolean addHistoryAtOnce(double part) throws Exception {
    machine.timeStandsStill = true;
    boolean accepted = true;
    while (accepted && machine.member.heap().totalBytes() < part * SHARE) {
      PutRequest put = SimulatedMember.put(keys++ + "x".repeat(4_000), "");
      accepted = !(machine.call(CommandKind.PUT, put) instanceof CommandOutcome.Failed);
      machine.call(
          CommandKind.DELETE_RANGE, DeleteRangeRequest.newBuilder().setKey(put.getKey()).build());
    }
    machine.timeStandsStill = false;
    return accepted;
  }

  private void start(HeapShare share) throws Exception {
    machine.heap = share;
    machine.start();
    long end = machine.environment.clock().nanoTime() + 1_000_000_000L;
    machine.turnUntil(() -> machine.environment.clock().nanoTime() > end, "time passes");
  }
}
