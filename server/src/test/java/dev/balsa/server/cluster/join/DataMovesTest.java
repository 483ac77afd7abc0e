package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DataMovesTest {

  private static final Path DATA = Path.of("/data");
  private static final Path LOG = Path.of("/log");

  private static void create(Disk disk, Path path) throws IOException {
    Directories.createDurably(disk, path.getParent());
    try (DiskFile file = disk.open(path, Disk.Access.CREATE)) {
      file.write(ByteBuffer.allocate(7), 0);
      file.sync();
    }
    disk.syncDirectory(path.getParent());
  }

  /** Kills the process at one step of the move and starts it again; false if there is none. */
  private static boolean finishWithKill(SimulatedDisk disk, int step) throws IOException {
    disk.failAt(step);
    try {
      DataMoves.finish(disk, DATA, LOG);
      return false;
    } catch (IOException interrupted) {
      DataMoves.finish(disk, DATA, LOG);
      return true;
    }
  }

  @Test
  void theDataOfARemovedMemberAreSetAsideWhereverTheMoveIsInterrupted() throws IOException {
    boolean interrupted = true;
    for (int step = 1; interrupted; step++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(step));
      create(disk, DATA.resolve("member/store/CURRENT"));
      create(disk, DATA.resolve("member/balsa.lock"));
      create(disk, LOG.resolve("0.wal"));
      create(disk, LOG.resolve("join"));
      new DataMoves(disk, DATA, LOG).orderSetAside(0xab);
      interrupted = finishWithKill(disk, step);
      assertTrue(interrupted || step > 5);
      assertEquals(List.of("balsa.lock"), disk.list(DATA.resolve("member")), "step " + step);
      assertEquals(List.of("removed-ab"), disk.list(LOG), "step " + step);
      assertTrue(disk.exists(DATA.resolve("removed-ab/member/store/CURRENT")), "step " + step);
      assertTrue(disk.exists(LOG.resolve("removed-ab/0.wal")), "step " + step);
    }
  }

  @Test
  void restoredDataReplaceTheEmptyMemberWhereverTheMoveIsInterrupted() throws IOException {
    boolean interrupted = true;
    for (int step = 1; interrupted; step++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(step));
      create(disk, DATA.resolve("member/keys"));
      create(disk, LOG.resolve("join"));
      DataMoves moves = new DataMoves(disk, DATA, LOG);
      Path restored = moves.prepareRestore();
      create(disk, restored.resolve("member/store/CURRENT"));
      create(disk, restored.resolve("member/wal/0.wal"));
      moves.orderMoveIn();
      interrupted = finishWithKill(disk, step);
      assertEquals(List.of("member"), disk.list(DATA), "step " + step);
      assertEquals(List.of("0.wal"), disk.list(LOG), "step " + step);
      assertTrue(disk.exists(DATA.resolve("member/store/CURRENT")), "step " + step);
      assertFalse(disk.exists(DATA.resolve("member/keys")), "step " + step);
      try (DiskFile log = disk.open(LOG.resolve("0.wal"), Disk.Access.READ)) {
        assertEquals(7, log.sizeBytes());
      }
    }
  }
}
