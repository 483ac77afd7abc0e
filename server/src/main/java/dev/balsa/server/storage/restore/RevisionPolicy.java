package dev.balsa.server.storage.restore;

import dev.balsa.server.state.apply.RevisionRaise;
import java.util.function.LongUnaryOperator;

/**
 * Decides the revision with which a restored store begins. If it is higher than the restored one,
 * the history counts as compacted.
 *
 * @param target gives the new revision from the restored one
 * @param raisedAtStart whether the new cluster raises it again before it serves
 */
public record RevisionPolicy(LongUnaryOperator target, boolean raisedAtStart) {

  /** Keeps the revision and the history. */
  public static final RevisionPolicy KEEP = bumpBy(0);

  /** Adds a number, as etcd's {@code --bump-revision} does. */
  public static RevisionPolicy bumpBy(long amount) {
    return new RevisionPolicy(revision -> Math.addExact(revision, amount), false);
  }

  /**
   * Goes beyond the lost cluster and beyond earlier restores; see {@link RevisionRaise}. Several
   * members must begin with equal stores, so their clocks play no part until they have a leader.
   *
   * @param issued the highest revision that is known to have been issued; 0 for none
   */
  public static RevisionPolicy raise(int members, long wallMicros, long issued) {
    return members > 1
        ? new RevisionPolicy(RevisionRaise::beforeJump, true)
        : new RevisionPolicy(
            revision -> RevisionRaise.target(Math.max(revision, issued), wallMicros), false);
  }
}
