package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.embedded.EmbeddedPhase.Event;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Enumerates every event in every phase of an embedded member. */
class EmbeddedPhaseTest {

  /** A row for each phase, and a column for each event; a dot leaves the phase as it is. */
  private static final String TRANSITIONS =
      """
                START    RESTART  READY   READY_AGAIN STOP    FAIL   REMOVE  DAMAGE  EVICT     WITHDRAW
      STARTING  .        .        RUNNING RESTARTED   STOPPED FAILED REMOVED DAMAGED REJOINING .
      RUNNING   STARTING STARTING .       RESTARTED   STOPPED FAILED REMOVED DAMAGED REJOINING .
      RESTARTED STARTING STARTING RUNNING .           STOPPED FAILED REMOVED DAMAGED REJOINING RUNNING
      STOPPED   STARTING STARTING RUNNING RESTARTED   .       FAILED REMOVED DAMAGED REJOINING .
      FAILED    STARTING STARTING RUNNING RESTARTED   .       .      REMOVED DAMAGED REJOINING .
      DAMAGED   STARTING STARTING RUNNING RESTARTED   .       FAILED REMOVED .       REJOINING FAILED
      REJOINING STARTING .        RUNNING RESTARTED   .       FAILED REMOVED DAMAGED .         REMOVED
      REMOVED   STARTING STARTING RUNNING RESTARTED   .       FAILED .       DAMAGED REJOINING .
      """;

  @Test
  void everyEventLeadsWhereTheTableSays() {
    List<List<String>> rows =
        TRANSITIONS.lines().map(line -> List.of(line.strip().split(" +"))).toList();
    assertEquals(Stream.of(Event.values()).map(Event::name).toList(), rows.get(0));
    Set<EmbeddedPhase> listed = EnumSet.noneOf(EmbeddedPhase.class);
    for (List<String> row : rows.subList(1, rows.size())) {
      EmbeddedPhase from = EmbeddedPhase.valueOf(row.get(0));
      listed.add(from);
      for (Event event : Event.values()) {
        String cell = row.get(1 + rows.get(0).indexOf(event.name()));
        EmbeddedPhase expected = cell.equals(".") ? from : EmbeddedPhase.valueOf(cell);
        assertEquals(expected, from.after(event), event + " in " + from);
      }
    }
    assertEquals(EnumSet.allOf(EmbeddedPhase.class), listed);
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
