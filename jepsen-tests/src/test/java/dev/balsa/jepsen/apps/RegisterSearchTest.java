package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.RegisterSearch.NEVER;
import static dev.balsa.jepsen.apps.RegisterSearch.NO_PREDECESSOR;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.jepsen.apps.RegisterSearch.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Small histories of a key whose value is "0" at first. */
class RegisterSearchTest {

  @Test
  void overlappingWritesMayTakeEffectInEitherOrder() {
    assertExplained(put(1, 4, "a"), put(2, 3, "b"), read(5, 6, "a"));
    assertExplained(put(1, 4, "a"), put(2, 3, "b"), read(5, 6, "b"));
  }

  @Test
  void aReadMayNotMissAWriteThatHasReturned() {
    assertExplained(put(1, 3, "a"), read(2, 4, "0"));
    assertLastUnexplained(put(1, 2, "a"), read(3, 4, "0"));
  }

  @Test
  void aReadMayNotGoBehindAnEarlierRead() {
    assertLastUnexplained(put(1, 9, "a"), read(2, 3, "a"), read(4, 5, "0"));
  }

  @Test
  void twoUpdatesMayNotStartFromTheSameValue() {
    assertExplained(update(1, 3, "a", "b"), update(2, 4, "0", "a"));
    assertLastUnexplained(update(1, 3, "0", "a"), update(2, 4, "0", "b"));
  }

  @Test
  void aWriteOfUnknownOutcomeTakesEffectLateOrNeverButNotEarly() {
    assertExplained(put(1, NEVER, "a"), read(2, 3, "0"));
    assertExplained(put(1, NEVER, "a"), read(2, 3, "0"), read(4, 5, "a"));
    assertLastUnexplained(put(3, NEVER, "a"), read(1, 2, "a"));
  }

  @Test
  void aWriteOfUnknownOutcomeTakesEffectAtMostOnce() {
    Step unknown = put(1, NEVER, "a");
    assertLastUnexplained(unknown, read(2, 3, "a"), put(4, 5, "b"), read(6, 7, "a"));
    assertExplained(unknown, unknown, read(2, 3, "a"), put(4, 5, "b"), read(6, 7, "a"));
  }

  @Test
  void aWriteMayNotOvertakeItsPredecessor() {
    Step second = new Step(2, 4, any -> "b", false, 0);
    assertExplained(put(1, 3, "a"), second, read(5, 6, "b"));
    assertLastUnexplained(put(1, 3, "a"), second, read(5, 6, "a"));
  }

  @Test
  void manyWritesOfUnknownOutcomeDoNotStopTheSearch() {
    // Any 15 of the 30 unknown writes explain the reads: 155 million ways.
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      steps.add(put(1, NEVER, "a"));
    }
    for (long time = 2; time < 62; time += 4) {
      steps.add(read(time, time + 1, "a"));
      steps.add(put(time + 2, time + 3, "b"));
    }
    assertExplained(steps.toArray(Step[]::new));
  }

  @Test
  void anOrderThatANarrowSearchDropsIsStillFound() {
    // Only the last of ten unknown updates can be spared for the first read.
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String second = i < 9 ? "b" : "none";
      UnaryOperator<String> effect = old -> old.equals("0") || old.equals(second) ? "a" : null;
      steps.add(new Step(1, NEVER, effect, false, NO_PREDECESSOR));
    }
    steps.add(read(2, 3, "a"));
    for (long time = 4; time < 40; time += 4) {
      steps.add(put(time, time + 1, "b"));
      steps.add(read(time + 2, time + 3, "a"));
    }
    assertExplained(steps.toArray(Step[]::new));
    steps.addAll(List.of(put(50, 51, "b"), read(52, 53, "a")));
    assertLastUnexplained(steps.toArray(Step[]::new));
  }

  private static Step put(long called, long returned, String value) {
    return new Step(called, returned, any -> value, false, NO_PREDECESSOR);
  }

  private static Step read(long called, long returned, String value) {
    return update(called, returned, value, value);
  }

  private static Step update(long called, long returned, String from, String to) {
    return new Step(
        called, returned, old -> old.equals(from) ? to : null, from.equals(to), NO_PREDECESSOR);
  }

  private static void assertExplained(Step... steps) {
    assertEquals(OptionalInt.empty(), RegisterSearch.firstUnexplained("0", List.of(steps)));
  }

  private static void assertLastUnexplained(Step... steps) {
    assertEquals(
        OptionalInt.of(steps.length - 1), RegisterSearch.firstUnexplained("0", List.of(steps)));
  }
}
