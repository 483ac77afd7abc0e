package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.member.space.HeapAlarm;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.storage.store.HeapShare;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapAlarmTest {

  private static final long SEED = 42;

  /** With {@code -Xmx64m}, the parallel collector reports 57 MiB. */
  @ParameterizedTest
  @CsvSource({"48, 1", "57, 0"})
  void aMemberWarnsAtItsStartIfItsHeapIsBelowTheMinimum(long mebibytes, long warnings)
      throws Exception {
    SimulatedMember machine = new SimulatedMember(SEED);
    machine.heap = HeapShare.of(MemoryPlan.ofServer(mebibytes << 20));
    try (LogTap log = new LogTap(HeapAlarm.class.getName())) {
      machine.start();
      long found = log.lines.stream().filter(line -> line.contains("raise -Xmx to 64m")).count();
      assertEquals(warnings, found, log.lines::toString);
    }
  }
}
