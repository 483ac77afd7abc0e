package dev.balsa.raft;

import java.util.function.Predicate;

/**
 * Makes the one of two voters that stays commit the removal of the other. A leader that finds its
 * own removal in its log, also after a later election, transfers leadership instead. If it
 * committed the entry and stopped, the last voter could miss the commit, and wait for ever for its
 * vote.
 */
public final class RemovalHandover {

  private RemovalHandover() {}

  /**
   * Switches the rule on, before the core's first event. The core cannot read entries itself.
   *
   * @param removesSelf whether a configuration change asks to remove the core's member
   */
  public static void enable(RaftCore core, Predicate<Entry> removesSelf) {
    core.member.removesSelf = removesSelf;
  }

  /** Whether a leader has to leave the commit of a configuration change to the other voter. */
  static boolean appliesTo(Entry change, MemberState member) {
    return member.membership.otherVoters().count() == 1 && member.removesSelf.test(change);
  }
}
