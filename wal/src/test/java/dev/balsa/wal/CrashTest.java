package dev.balsa.wal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.EncryptedDisk;
import dev.balsa.wal.disk.SimulatedCrash;
import dev.balsa.wal.disk.SimulatedDisk;
import dev.balsa.wal.disk.TestKeys;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Everything acknowledged survives any failure of the machine or the disk. */
class CrashTest {

  private static final WalConfig SMALL =
      WalConfig.DEFAULT.withSegmentBytes(5000).withAllocateAheadBytes(2000).withMaxSegments(2);
  private static final int STEPS = 60;
  private static final long ENCRYPTED = 100;
  private static final long SLOW = 60;

  /** The gate takes every third seed. */
  static LongStream seeds() {
    return Stream.of(
            LongStream.rangeClosed(1, 10),
            LongStream.rangeClosed(31, 48),
            LongStream.rangeClosed(61, 66),
            LongStream.rangeClosed(101, 106),
            LongStream.rangeClosed(161, 166))
        .flatMapToLong(range -> range)
        .filter(seed -> Boolean.getBoolean("test.all.variants") || seed % 3 == 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aCrashAtAnyOperationLosesNothingAcknowledged(long seed) throws IOException {
    long operations = count(seed);
    assertTrue(operations > 100, () -> "only " + operations + " operations");
    for (long at = 1; at <= operations; at++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed * 1000 + at));
      Workload workload = workload(disk, seed);
      disk.crashAt(at);
      crash(disk, workload, "seed " + seed + ", crash at operation " + at);
      // Crashes again, starting from the result of the first recovery.
      long again = 1 + (at * 7) % 40;
      disk.crashAt(again);
      crash(
          disk, workload, "seed " + seed + ", crash at operation " + at + " and then at " + again);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {11, 12, 13, 71, 111, 171})
  void aFailedOperationStopsTheLogAndLosesNothingAcknowledged(long seed) throws IOException {
    long operations = count(seed);
    for (long at = 1; at <= operations; at++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed * 1000 + at));
      Workload workload = workload(disk, seed);
      disk.failAt(at);
      fail(disk, workload, "seed " + seed + ", failure at operation " + at);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {21, 22, 23, 81, 121, 181})
  void aFullDiskStopsTheLogAndLosesNothingAcknowledged(long seed) throws IOException {
    for (long capacity = 0; capacity < 20_000; capacity += 512) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed * 1000 + capacity));
      Workload workload = workload(disk, seed);
      disk.capacityBytes(capacity);
      fail(disk, workload, "seed " + seed + ", capacity " + capacity);
    }
  }

  /**
   * A failed sync leaves clean pages: the next process reads them, syncing them again writes
   * nothing, and a power failure loses them.
   */
  @ParameterizedTest
  @ValueSource(longs = {51, 52, 53, 54, 55, 56, 57, 58, 91, 151, 152, 153, 191})
  void aRestartAfterAFailedOperationTreatsOnlySyncedDataAsDurable(long seed) throws IOException {
    long operations = count(seed);
    for (long at = 1; at <= operations; at++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed * 1000 + at));
      Workload workload = workload(disk, seed);
      String what = "seed " + seed + ", failure at operation " + at;
      disk.failAt(at);
      runUntilItFails(workload, STEPS);
      disk.kill();
      disk.failAt(1 + (at * 5) % 23); // often during the next process's recovery, or soon after
      runUntilItFails(workload, (int) (at % 7));
      disk.kill();
      disk.failAt(Long.MAX_VALUE / 2);
      runUntilItFails(workload, (int) (at % 5));
      disk.restart();
      verify(workload, disk, what);
    }
  }

  private static void runUntilItFails(Workload workload, int steps) {
    try {
      if (Wal.exists(workload.disk(), Workload.DIR)) {
        workload.reopen();
      } else {
        workload.create();
      }
      workload.run(steps);
    } catch (IOException expected) {
      // the process ends, as it does after its log has failed
    }
  }

  /**
   * Seeds from {@link #ENCRYPTED} on write an encrypted log. Those that end in {@link #SLOW} or
   * more have a slow disk.
   */
  private static Workload workload(SimulatedDisk disk, long seed) {
    Disk used = seed < ENCRYPTED ? disk : new EncryptedDisk(disk, new TestKeys(1));
    Workload workload = new Workload(used, SMALL, new SplittableRandom(seed));
    return seed % ENCRYPTED < SLOW ? workload : workload.onSlowDisk();
  }

  private static long count(long seed) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
    Workload workload = workload(disk, seed);
    workload.create();
    workload.run(STEPS);
    workload.wal().close();
    return disk.operations();
  }

  private static void crash(SimulatedDisk disk, Workload workload, String what) throws IOException {
    try {
      if (workload.created()) {
        workload.reopen();
      } else {
        workload.create();
      }
      workload.run(STEPS);
    } catch (SimulatedCrash expected) {
      assertTrue(disk.crashed());
    }
    disk.restart();
    verify(workload, disk, what);
  }

  private static void fail(SimulatedDisk disk, Workload workload, String what) throws IOException {
    try {
      workload.create();
      workload.run(STEPS);
    } catch (IOException expected) {
      if (workload.created() && workload.inUse()) {
        Wal wal = workload.wal();
        assertThrows(IOException.class, wal::doWork, what);
        assertThrows(IOException.class, () -> wal.release(0), what);
        long operations = disk.operations();
        wal.close();
        assertTrue(disk.operations() == operations, () -> what + ": close wrote to the disk");
      }
    }
    disk.capacityBytes(Long.MAX_VALUE);
    disk.restart();
    verify(workload, disk, what);
  }

  private static void verify(Workload workload, SimulatedDisk disk, String what)
      throws IOException {
    if (!Wal.exists(disk, Workload.DIR)) {
      assertTrue(!workload.created(), () -> what + ": the log is gone");
      return;
    }
    try {
      workload.reopen();
      workload.wal().close();
    } catch (IOException | AssertionError e) {
      throw new AssertionError(what, e);
    }
  }
}
