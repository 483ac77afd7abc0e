package dev.balsa.server.member;

/**
 * A member stops, because the other members continue another history than its committed entries.
 * The message names both histories and the ways out.
 */
public final class HistoryMismatchException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * @param evidence what shows the mismatch
   */
  HistoryMismatchException(long own, long committedIndex, long other, String evidence) {
    super(
        ("%s (%s): members were probably started with empty or restored data directories."
                + " This member's data are unchanged and may be the last copy. To continue with"
                + " them, stop the other members, start this one with --force-new-cluster, and add"
                + " the others again with empty directories. To give them up, run balsactl member"
                + " rebuild for this member")
            .formatted(sides(own, committedIndex, other), evidence),
        null,
        false,
        false);
  }

  /** Members whose old directories were put back have gone back in time within one history. */
  private static String sides(long own, long committedIndex, long other) {
    String self =
        "this member has history %s, committed up to index %d, but the cluster "
            .formatted(HistoryId.format(own), committedIndex);
    return own == other
        ? self + "lacks some of these entries and has continued without them"
        : self + "runs history " + HistoryId.format(other);
  }
}
