package dev.balsa.programs;

import java.util.Random;

/**
 * The budget and the seed of long searches and repetitions. They are exhaustive unless {@code
 * -Dtest.depth=short} is given, as {@code tools/dist/all-tests} does. A short search takes its
 * cases from {@code -Dfuzz.seed}, so that successive runs cover different ones.
 *
 * <p>Only the interleavings of locks are the same in every run. The searches of applications and
 * interleavings must find their planted bugs within the short budget, while the simulated cluster
 * may take up to 300 seeds for each. The sweep, the transfers, the requests and the ordinary days
 * have no planted bugs.
 */
public final class Depth {
  private static final long SEED = Long.getLong("fuzz.seed", new Random().nextInt(1 << 30));

  private Depth() {}

  /** Whether searches are short. */
  public static boolean isShort() {
    String depth = System.getProperty("test.depth", "exhaustive");
    return switch (depth) {
      case "short" -> true;
      case "exhaustive" -> false;
      default ->
          throw new IllegalArgumentException("test.depth must be short or exhaustive: " + depth);
    };
  }

  /** Returns the number of cases, rounds or seconds for this run. */
  public static int budget(int ifShort, int ifExhaustive) {
    return isShort() ? ifShort : ifExhaustive;
  }

  /** Returns the seed for this run, and prints how to repeat a short one. */
  public static long seed(long ifExhaustive) {
    if (!isShort()) {
      return ifExhaustive;
    }
    System.out.println("-Pextended -Dtest.depth=short -Dfuzz.seed=" + SEED);
    return SEED;
  }
}
