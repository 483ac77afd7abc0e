package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestIdsAfterRestartTest {

  @Test
  void aRestartWithTheClockSetBackGivesOtherNumbers() throws Exception {
    SimulatedMember machine = new SimulatedMember(42);
    Set<Long> seen = new HashSet<>();
    for (int life = 0; life < 5; life++) {
      machine.start();
      for (int i = 0; i < 1_000; i++) {
        assertTrue(seen.add(machine.member.api().writes().nextRequestId()), "life " + life);
      }
      machine.stop();
      machine.restartMachine();
      machine.environment = null; // its clock starts again from zero
    }
  }
}
