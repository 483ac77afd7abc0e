package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.embedded.EmbeddedPhase.Event;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What can and cannot happen to an embedded member. */
class EmbeddedPhaseTest {

  /** Applies events, given by their names, to a new member. */
  private static EmbeddedPhase after(String events) {
    EmbeddedPhase phase = EmbeddedPhase.STARTING;
    for (String event : events.split(" ", -1)) {
      phase = phase.after(Event.valueOf(event));
    }
    return phase;
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "READY STOP START READY, RUNNING, the application restarts it",
    "STOP, STOPPED, a stop cancels its first start",
    "READY FAIL RESTART FAIL RESTART READY_AGAIN, RUNNING, the second restart succeeds",
    "READY FAIL RESTART WITHDRAW STOP, STOPPED, a stop cancels a restart",
    "READY DAMAGE RESTART READY_AGAIN, RUNNING, it is rebuilt",
    "READY EVICT RESTART, REMOVED, it asks whether it may join again",
    "READY EVICT RESTART READY_AGAIN, RUNNING, it joins again",
    "READY REMOVE START READY, RUNNING, the application starts it after a removal"
  })
  void theApplicationSeesWhatHasHappened(String events, EmbeddedState seen, String story) {
    assertEquals(seen, after(events).state, story);
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "READY STOP, READY, a stopped member serves without a start",
    "READY FAIL, READY_AGAIN, a failed member serves without a restart",
    "READY, READY, a start ends twice",
    "READY STOP, FAIL, a stopped member fails",
    "READY STOP, EVICT, a stopped member asks to join again",
    "READY STOP, RESTART, the supervisor undoes a stop",
    "READY, RESTART, the supervisor restarts a member that serves",
    "READY REMOVE, RESTART, the supervisor undoes an operator's removal",
    "READY EVICT RESTART WITHDRAW, READY_AGAIN, a refused member serves"
  })
  void anImpossibleEventIsRejected(String events, Event impossible, String story) {
    EmbeddedPhase phase = after(events);
    assertThrows(IllegalStateException.class, () -> phase.after(impossible), story);
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheApplicationsStartEndsAStop(Event event) {
    EmbeddedPhase stopped = EmbeddedPhase.STOPPED;
    assertEquals(event == Event.START, stopped.allows(event) && stopped.after(event) != stopped);
  }

  @ParameterizedTest
  @EnumSource
  void aStoppedMemberNeitherRunsNorRejoinsAndKeepsItsCause(EmbeddedPhase phase) {
    EmbeddedPhase stopped = phase.after(Event.WITHDRAW).after(Event.STOP);
    assertEquals(phase.hasCause() ? phase.state : EmbeddedState.STOPPED, stopped.state);
    assertFalse(stopped.restartsAtOnce());
  }

  /** So that event needs no announcement, and no memory. */
  @ParameterizedTest
  @EnumSource
  void theApplicationDoesNotSeeTheSupervisorWithdraw(EmbeddedPhase phase) {
    assertEquals(phase.state, phase.after(Event.WITHDRAW).state);
  }

  /** So the phase needs no flags for "rejoins" and "has restarted" beside it. */
  @ParameterizedTest
  @EnumSource
  void onlyAMemberWithACauseRejoinsAndOnlyOneStartIsOvertaken(EmbeddedPhase phase) {
    assertFalse(phase.restartsAtOnce() && !phase.hasCause());
    assertNotEquals(EmbeddedPhase.RESTARTED, phase.after(Event.WITHDRAW));
  }

  @Test
  void aDamagedMemberThatAnOperatorHasRemovedDoesNotStayStarting() {
    EmbeddedPhase restarting = EmbeddedPhase.DAMAGED.after(Event.RESTART);
    assertFalse(restarting.restartsAtOnce(), "only a rejoining member ignores its removal");
    assertEquals(EmbeddedState.REMOVED, restarting.after(Event.REMOVE).state);
  }
}
