package dev.balsa.server.storage.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.ForwardingDisk;
import dev.balsa.wal.disk.SimulatedCrash;
import dev.balsa.wal.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves in every layout that a start accepts, with a power failure at each step. */
class DataMovesTest {

  private static final Path DATA = Path.of("/data");
  private static final String SEGMENT = "0000000000000000-0000000000000000.wal";
  private static final String LAYOUTS =
      """
      /data/member/wal, /nothing,         /data/removed-ab/member,  /data/removed-ab/member/wal
      /data/member/wal, /data,            /data/removed-ab/member,  /data/removed-ab/member/wal
      /data/member/wal, /data/member,     /data/member/removed-ab,  /data/member/removed-ab/wal
      /data/member/wal, /data/member/wal, /data/removed-ab/member,  /data/member/wal/removed-ab
      /log,             /log,             /data/removed-ab/member,  /log/removed-ab
      /log,             /data/member,     /data/member/removed-ab,  /log/removed-ab
      /data,            /nothing,         /data/removed-ab/member,  /data/removed-ab
      """;

  /** Refuses what Linux refuses at a mount point. */
  private static Disk mounted(Disk disk, Path mount) {
    return new ForwardingDisk(disk) {
      @Override
      public void rename(Path from, Path to) throws IOException {
        requireNoMountPoint(from);
        if (from.startsWith(mount) != to.startsWith(mount)) {
          throw new AtomicMoveNotSupportedException(from.toString(), to.toString(), "cross-device");
        }
        super.rename(from, to);
      }

      @Override
      public void delete(Path path) throws IOException {
        requireNoMountPoint(path);
        super.delete(path);
      }

      private void requireNoMountPoint(Path path) {
        assertFalse(mount.startsWith(path), path + " is busy");
      }
    };
  }

  private static void create(Disk disk, Path path) throws IOException {
    Directories.createDurably(disk, path.getParent());
    Directories.replaceFile(disk, path, path.resolveSibling("written"), new byte[7]);
  }

  private static void assertIntact(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Access.READ)) {
      assertEquals(7, file.sizeBytes(), path.toString());
    }
  }

  /** Cuts the power at one step of the move, and starts again; false if there is no such step. */
  private static boolean finishWithCrash(SimulatedDisk disk, DataMoves moves, int step)
      throws IOException {
    disk.crashAt(step);
    try {
      moves.finish();
      return false;
    } catch (SimulatedCrash crash) {
      disk.restart();
      moves.finish();
      return true;
    } finally {
      disk.restart();
      assertFalse(moves.areOrdered());
    }
  }

  @ParameterizedTest
  @CsvSource(textBlock = LAYOUTS)
  void dataAreSetAsideAndOtherFilesStay(Path log, Path mount, Path memberCopy, Path logCopy)
      throws IOException {
    boolean crashed = true;
    for (int step = 1; crashed; step++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(step));
      MemberFiles files = new MemberFiles(mounted(disk, mount), DATA, log);
      List<Path> others = List.of(DATA.resolve("member/balsa.lock"), log.resolve("notes.txt"));
      for (Path file :
          List.of(
              others.get(0),
              others.get(1),
              DATA.resolve("member/store/CURRENT"),
              log.resolve(SEGMENT),
              log.resolve("join"))) {
        create(disk, file);
      }
      DataMoves moves = new DataMoves(files);
      moves.orderSetAside(0xab);
      crashed = finishWithCrash(disk, moves, step);

      assertEquals(List.of(), files.memberFiles(), "step " + step);
      assertEquals(List.of(), files.logFiles(), "step " + step);
      // A log in the data directory itself has taken the first name.
      Path member = log.equals(DATA) ? DATA.resolve("removed-ab+/member") : memberCopy;
      for (Path file :
          List.of(
              others.get(0),
              others.get(1),
              member.resolve("store/CURRENT"),
              logCopy.resolve(SEGMENT),
              logCopy.resolve("join"))) {
        assertIntact(disk, file);
      }
      for (Path copy : files.setAside()) {
        assertTrue(member.startsWith(copy) || logCopy.startsWith(copy), copy + " at step " + step);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(textBlock = LAYOUTS)
  void restoredDataReplaceTheEmptyMember(Path log, Path mount) throws IOException {
    boolean crashed = true;
    for (int step = 1; crashed; step++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(step));
      MemberFiles files = new MemberFiles(mounted(disk, mount), DATA, log);
      create(disk, DATA.resolve("member/encryption-keys"));
      create(disk, log.resolve("join"));
      DataMoves moves = orderRestore(files);
      crashed = finishWithCrash(disk, moves, step);

      assertEquals(List.of(DATA.resolve("member/store")), files.memberFiles(), "step " + step);
      assertEquals(List.of(log.resolve(SEGMENT)), files.logFiles(), "step " + step);
      assertEquals(List.of(), files.setAside(), "step " + step);
      assertIntact(disk, DATA.resolve("member/store/CURRENT"));
      assertIntact(disk, log.resolve(SEGMENT));
    }
  }

  private static DataMoves orderRestore(MemberFiles files) throws IOException {
    DataMoves moves = new DataMoves(files);
    Path restored = moves.prepareRestore();
    create(files.disk(), restored.resolve("member/store/CURRENT"));
    create(files.disk(), restored.resolve("member/wal/" + SEGMENT));
    moves.orderMoveIn();
    return moves;
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal/" + SEGMENT, "store/CURRENT", "snap/db"})
  void aRestoreKeepsDataThatWereMountedAfterItsOrder(String file) throws IOException {
    MemberFiles files = MemberFiles.of(new SimulatedDisk(new SplittableRandom(1)), DATA);
    DataMoves moves = orderRestore(files);
    create(files.disk(), files.memberDir().resolve(file));
    moves.finish();
    assertIntact(files.disk(), DATA.resolve("removed-0/member/" + file));
  }

  @Test
  void anUnfinishedRestoreIsDroppedAndEtcdsFilesStay() throws IOException {
    MemberFiles files = MemberFiles.of(new SimulatedDisk(new SplittableRandom(1)), DATA);
    DataMoves moves = new DataMoves(files);
    create(files.disk(), moves.prepareRestore().resolve("member/store/CURRENT"));
    create(files.disk(), DATA.resolve("member/snap/db"));
    moves.finish();
    assertEquals(List.of("member"), files.disk().list(DATA));
    assertEquals(List.of(DATA.resolve("member/snap")), files.memberFiles());
  }

  @Test
  void onlyTheLatestDamagedCopyIsKept() throws IOException {
    Path member = DATA.resolve("member");
    MemberFiles files =
        MemberFiles.of(mounted(new SimulatedDisk(new SplittableRandom(1)), member), DATA);
    for (String name : List.of("first", "second")) {
      create(files.disk(), member.resolve("store/" + name));
      new DataMoves(files).orderSetAsideDamaged();
      new DataMoves(files).finish();
    }
    assertEquals(List.of(member.resolve("removed-damaged")), files.setAside());
    assertEquals(List.of("second"), files.disk().list(member.resolve("removed-damaged/store")));
  }
}
