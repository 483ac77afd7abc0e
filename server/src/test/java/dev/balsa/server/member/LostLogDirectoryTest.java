package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.wal.disk.Directories;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LostLogDirectoryTest {

  /** A new member marks its format at the first tick after it has become ready. */
  @Test
  void aMarkThatFindsTheDirectoryGoneDoesNotStopTheMemberWithTheLastCopy() throws Exception {
    SimulatedMember only = new SimulatedMember(1);
    only.timeStandsStill = true;
    only.start();
    Directories.deleteTree(only.disk, SimulatedMember.WAL);

    only.timeStandsStill = false;
    long end = only.environment.clock().nanoTime() + Duration.ofSeconds(5).toNanos();
    only.turnUntil(() -> only.environment.clock().nanoTime() > end, "five seconds pass");
    assertTrue(only.member.api().maintenance().damage().hasLostFiles());
    assertFalse(only.member.failure().isDone());
  }
}
