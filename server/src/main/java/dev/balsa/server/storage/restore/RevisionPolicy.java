package dev.balsa.server.storage.restore;

import dev.balsa.server.state.apply.RevisionClock;
import dev.balsa.server.state.apply.RevisionRaise;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;

/**
 * Decides the revision with which a restored store begins. If it is higher than the restored one,
 * the history counts as compacted.
 *
 * @param target gives the new revision from the restored one
 * @param dueAtStart present if the new cluster raises it again before it serves; see {@link
 *     RevisionRaise.Due#gained}
 */
public record RevisionPolicy(LongUnaryOperator target, OptionalLong dueAtStart) {

  /** Keeps the revision and the history. */
  public static final RevisionPolicy KEEP =
      new RevisionPolicy(revision -> revision, OptionalLong.empty());

  /**
   * Goes beyond the lost cluster and beyond earlier restores; see {@link RevisionClock}. Several
   * members must begin with equal stores, so their clocks play no part until they have a leader.
   *
   * @param issued the highest revision that is known to have been issued; 0 for none
   * @param minGain the least that is added to the restored revision
   */
  public static RevisionPolicy raise(int members, long wallMicros, long issued, long minGain) {
    return members > 1
        ? new RevisionPolicy(
            revision ->
                Math.addExact(
                    revision, minGain > 0 ? minGain : RevisionClock.gainWithoutClock(revision)),
            OptionalLong.of(minGain))
        : new RevisionPolicy(
            revision -> RevisionClock.target(Math.max(revision, issued), minGain, wallMicros),
            OptionalLong.empty());
  }
}
