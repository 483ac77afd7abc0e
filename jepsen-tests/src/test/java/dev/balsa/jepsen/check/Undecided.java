package dev.balsa.jepsen.check;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

/**
 * Limits the search in tests, because histories with unknown outcomes and unobserved lease expiries
 * can take too long. Tests report undecided histories and allow a few of them; among tens of
 * thousands of random ones none came near the limit.
 */
final class Undecided {

  /** Two million executions, some seconds of one core. */
  static final CheckOptions OPTIONS = CheckOptions.DEFAULT.withMaxExecutions(2_000_000);

  private static final double MAX_SHARE = 0.05;

  private final int runs;
  private final List<String> which = new ArrayList<>();

  Undecided(int runs) {
    this.runs = runs;
  }

  void count(boolean undecided, String about) {
    if (undecided) {
      which.add(about);
    }
  }

  void assertFew() {
    System.out.println("undecided: " + which.size() + " of " + runs + " " + which);
    assertTrue(which.size() <= MAX_SHARE * runs, () -> which.size() + " undecided: " + which);
  }
}
