package dev.balsa.server.api.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Enumerates the states of the {@link LockModel}, so a failure shows a shortest way to it. */
class LockModelTest {

  /** C holds the lock, and A waits for it. */
  private static final List<String> QUEUED = List.of("C calls", "A calls", "A writes", "A reads");

  @Test
  @Tag("extended")
  void aRepeatedCallInAQueueGivesNoSecondHolderAndLeavesNoKeyThatCanGoSafely() {
    explore(
        false,
        false,
        QUEUED,
        event -> !event.equals(LockModel.WRITE) && !event.contains("withdraws"));
  }

  @ParameterizedTest
  @ValueSource(strings = {LockModel.UNLOCK, LockModel.RESIGN, LockModel.DELETE})
  void aWaiterThatHasWithdrawnDoesNotComeBack(String withdrawal) {
    explore(
        withdrawal.equals(LockModel.RESIGN),
        false,
        followedBy(QUEUED, "B calls", "B writes", "B reads"),
        event ->
            event.equals(withdrawal)
                || event.matches(".*(reads|writes|deletes|unlocks)|A is cancelled"));
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({"false, false", "true, true"})
  void noOrderOfEventsGivesASecondHolderOrLeavesAKeyThatCanGoSafely(
      boolean campaigns, boolean oneMember) {
    explore(campaigns, oneMember, List.of(), event -> !event.contains("withdraws"));
  }

  /** A lost member only stops a call's steps, and the three ways to withdraw have one effect. */
  @Test
  @Tag("extended")
  void noMomentOfAWithdrawalGivesASecondHolderOrBringsTheWaiterBack() {
    Set<String> others = Set.of(LockModel.WRITE, LockModel.RESIGN, LockModel.DELETE);
    explore(false, true, List.of(), event -> !others.contains(event) && !event.contains("loses"));
  }

  /**
   * A grant leaves no trace in the store, and no trace could show that its response has arrived. So
   * the delete for A meets the same keys in both histories, and must spare B's lock in the second.
   */
  @Test
  void aSharedKeyThatHasBecomeFirstStaysBecauseItMayHaveBeenGranted() {
    List<String> raced =
        followedBy(QUEUED, "B calls", "B writes", "A is cancelled", "lease 2 unlocks");
    try (LockModel lost = replay(false, false, followedBy(raced, "B loses its member"));
        LockModel granted = replay(false, false, followedBy(raced, "B reads", "B reads"))) {
      assertEquals(lost.stored(), granted.stored());

      lost.run("A deletes");
      granted.run("A deletes");

      assertTrue(lost.hasOrphan());
      assertFalse(granted.hasOrphan());
      assertEquals(List.of(), granted.faults());
    }
  }

  private static void explore(
      boolean campaigns, boolean oneMember, List<String> start, Predicate<String> happens) {
    Set<String> known = new HashSet<>();
    Queue<List<String>> histories = new ArrayDeque<>(List.of(start));
    while (!histories.isEmpty()) {
      List<String> history = histories.remove();
      try (LockModel model = replay(campaigns, oneMember, history)) {
        assertEquals(List.of(), model.faults(), () -> String.join(", ", history));
        if (known.add(model.fingerprint())) {
          model.events().keySet().stream()
              .filter(happens)
              .forEach(event -> histories.add(followedBy(history, event)));
        }
      }
    }
    System.out.println(known.size() + " states");
  }

  private static LockModel replay(boolean campaigns, boolean oneMember, List<String> history) {
    LockModel model = new LockModel(campaigns, oneMember);
    history.forEach(model::run);
    return model;
  }

  private static List<String> followedBy(List<String> history, String... events) {
    return Stream.concat(history.stream(), Stream.of(events)).toList();
  }
}
