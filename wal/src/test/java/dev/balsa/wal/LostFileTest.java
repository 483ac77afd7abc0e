package dev.balsa.wal;

import static dev.balsa.wal.Workload.DIR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.EncryptedDisk;
import dev.balsa.wal.disk.FileDisk;
import dev.balsa.wal.disk.ForwardingDisk;
import dev.balsa.wal.disk.ForwardingFile;
import dev.balsa.wal.disk.SimulatedDisk;
import dev.balsa.wal.disk.TestKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The loss of a file of the log either loses nothing that was acknowledged, or is damage. */
class LostFileTest {
  private static final WalConfig SMALL =
      WalConfig.DEFAULT.withSegmentBytes(3_000).withAllocateAheadBytes(1_000).withMaxSegments(2);
  private static final int STEPS = 30;
  private static final long ENCRYPTED = 100;

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  /** A workload that has done some steps. Seeds from {@link #ENCRYPTED} on encrypt. */
  private record Run(SimulatedDisk disk, Workload workload) {
    static Run of(long seed, int steps) throws IOException {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Disk used = seed < ENCRYPTED ? disk : new EncryptedDisk(disk, new TestKeys(1));
      Workload workload = new Workload(used, SMALL, new SplittableRandom(seed));
      workload.create();
      workload.run(steps);
      return new Run(disk, workload);
    }

    static Run withoutPower(long seed, int steps) throws IOException {
      Run run = of(seed, steps);
      run.disk.restart();
      return run;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 101})
  void aFileThatIsLostAfterAnyStepIsMissedOrWasNotNeeded(long seed) throws IOException {
    for (int steps = 0; steps <= STEPS; steps++) {
      for (String name : Run.withoutPower(seed, steps).disk.list(DIR)) {
        String what = "seed %d, %s after %d steps".formatted(seed, name, steps);
        Run run = Run.withoutPower(seed, steps);
        run.disk.delete(DIR.resolve(name));
        Disk used = run.workload.disk();
        assertTrue(Wal.exists(used, DIR), what);
        boolean readerRefuses = isDamage(() -> readAll(used), what);
        boolean startRefuses = isDamage(run.workload::reopen, what);
        assertEquals(startRefuses, readerRefuses, what);
        assertFalse(startRefuses && !name.endsWith(".wal"), what);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6, 102})
  void aLogInUseAcknowledgesNothingThatALostFileTakesWithIt(long seed) throws IOException {
    for (int steps = 0; steps <= STEPS; steps += 2) {
      List<String> names = Run.of(seed, steps).disk.list(DIR);
      for (String name : names) {
        String what = "seed %d, %s after %d steps".formatted(seed, name, steps);
        Run run = Run.of(seed, steps);
        run.disk.delete(DIR.resolve(name));
        if (name.equals(newestSegment(names))) {
          Executable append = () -> run.workload.wal().append(null, List.of(), true);
          assertThrows(WalDamagedException.class, append, what);
        } else {
          boolean refused = isDamage(() -> run.workload.run(STEPS / 2), what);
          assertFalse(refused && !name.endsWith(".wal"), what);
        }
      }
    }
  }

  private static String newestSegment(List<String> names) {
    return names.stream().filter(name -> name.endsWith(".wal")).max(String::compareTo).get();
  }

  @Test
  void theLossOfSeveralOfTheNewestSegmentsIsNoticed() throws IOException {
    logOfSegments(3).close();
    for (String name : segments().subList(1, 3)) {
      disk.delete(DIR.resolve(name));
    }
    WalDamagedException damage = assertThrows(WalDamagedException.class, this::open);
    assertTrue(damage.getMessage().contains("0000000000000002-"), damage.getMessage());
    assertThrows(WalDamagedException.class, () -> LogContents.read(disk, DIR, entry -> false));
  }

  @Test
  void aLogWithoutTheRecordOfItsNewestSegmentOpensAndIsProtectedFromThenOn() throws IOException {
    logOfSegments(2).close();
    deleteAllButSegments();
    Recovered log = open();
    assertEquals(List.of(), log.repairs());
    log.wal().close();
    disk.delete(DIR.resolve(segments().get(1)));
    assertThrows(WalDamagedException.class, this::open);
  }

  @Test
  void aLogWithoutThatRecordThatEndsInAFullSegmentOpensWithAWarning() throws IOException {
    logOfSegments(2).close();
    deleteAllButSegments();
    disk.delete(DIR.resolve(segments().get(1)));
    assertTrue(String.join("", open().repairs()).contains("may be lost"));
  }

  @Test
  void aLogThatWasClosedInAFullSegmentOnASlowDiskOpensWithoutAWarning() throws IOException {
    try (Wal wal = Wal.create(disk, DIR, SMALL, Workload.METADATA)) {
      wal.saveSyncsWhile(() -> true);
      Entry filling = new Entry(1, 1, EntryType.NORMAL, new byte[3_000]);
      wal.append(new HardState(1, 1, 0), List.of(filling), true);
    }
    assertEquals(1, segments().size());
    assertEquals(List.of(), open().repairs());
  }

  @Test
  void aRecordThatAnEarlierLogHasLeftInTheDirectoryIsNoLoss() throws IOException {
    logOfSegments(3).close();
    for (String name : segments()) {
      disk.delete(DIR.resolve(name));
    }
    Wal.create(disk, DIR.resolve("other"), SMALL, Workload.METADATA).close();
    String first = new SegmentName(0, 0).fileName();
    disk.rename(DIR.resolve("other").resolve(first), DIR.resolve(first));
    assertEquals(List.of(), open().repairs());
  }

  @Test
  void aFileSystemThatDerivesInodeNumbersFromNamesStopsALogOnlyIfItsSegmentIsGone()
      throws IOException {
    Disk byName =
        new ForwardingDisk(disk) {
          @Override
          public DiskFile open(Path opened, Access access) throws IOException {
            return new ForwardingFile(super.open(opened, access)) {
              @Override
              public boolean isNamed(Path name) throws IOException {
                return name.equals(opened) && disk.exists(name);
              }
            };
          }
        };
    logOfSegments(byName, 3);
    disk.restart(); // the next start replaces the last segment by a copy
    Wal wal = Wal.openPreallocated(byName, DIR, SMALL).wal();
    wal.append(new HardState(2, 1, 0), List.of(), true);

    disk.delete(DIR.resolve(segments().get(2)));
    assertThrows(
        WalDamagedException.class, () -> wal.append(new HardState(3, 1, 0), List.of(), true));
  }

  @Test
  void anErrorNamesASegmentAndNotTheTemporaryFileThatItWas(@TempDir Path directory)
      throws IOException {
    try (Wal wal = Wal.create(new FileDisk(), directory, SMALL, Workload.METADATA)) {
      Entry filling = new Entry(1, 1, EntryType.NORMAL, new byte[3_000]);
      wal.append(new HardState(1, 1, 0), List.of(filling), true);

      Thread.currentThread().interrupt(); // fails the next write
      IOException failure =
          assertThrows(
              IOException.class, () -> wal.append(new HardState(2, 1, 0), List.of(), true));

      assertTrue(Thread.interrupted());
      String segment = directory.resolve(new SegmentName(1, 2).fileName()).toString();
      assertTrue(String.valueOf(failure.getMessage()).contains(segment), failure::toString);
    }
  }

  private Recovered open() throws IOException {
    return Wal.openPreallocated(disk, DIR, SMALL);
  }

  private Wal logOfSegments(int count) throws IOException {
    return logOfSegments(disk, count);
  }

  private static Wal logOfSegments(Disk disk, int count) throws IOException {
    Wal wal = Wal.create(disk, DIR, SMALL, Workload.METADATA);
    for (int index = 1; wal.segments().count() < count; index++) {
      Entry entry = new Entry(1, index, EntryType.NORMAL, new byte[400]);
      wal.append(new HardState(1, 1, 0), List.of(entry), true);
    }
    return wal;
  }

  private List<String> segments() throws IOException {
    return disk.list(DIR).stream().filter(name -> name.endsWith(".wal")).toList();
  }

  private void deleteAllButSegments() throws IOException {
    for (String name : disk.list(DIR)) {
      if (!name.endsWith(".wal")) {
        disk.delete(DIR.resolve(name));
      }
    }
  }

  private static void readAll(Disk disk) throws IOException {
    try (WalReader reader = WalReader.openPreallocated(disk, DIR, SMALL)) {
      while (reader.next() != null) {
        // until the end, where a loss shows
      }
    }
  }

  private static boolean isDamage(Executable action, String what) {
    try {
      action.execute();
      return false;
    } catch (WalDamagedException noticed) {
      return true;
    } catch (Throwable other) {
      throw new AssertionError(what, other);
    }
  }
}
