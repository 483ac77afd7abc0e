package dev.balsa.server.member.damage;

import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AutopilotState;
import java.util.List;
import java.util.function.Predicate;

/**
 * A cluster as one member sees it, for {@link DamagePolicy}.
 *
 * @param members with that member itself, if it is still listed
 * @param swapping whether former voters still count for the quorum
 */
public record Situation(List<Seen> members, List<Alarm> alarms, Mode mode, boolean swapping) {

  public Situation {
    members = List.copyOf(members);
    alarms = List.copyOf(alarms);
  }

  /** What changes the membership. */
  public enum Mode {
    /** An operator. */
    MANUAL,
    /** The cluster itself. */
    SELF_MANAGING,
    /** The cluster itself, but an operator has paused that. */
    PAUSED;

    public static Mode of(AutopilotState state) {
      if (!state.enabled()) {
        return MANUAL;
      }
      return state.paused() ? PAUSED : SELF_MANAGING;
    }
  }

  /** How a member appears. */
  public enum State {
    /** It answers, keeps up with the log, and knows of no damage. */
    SOUND,
    /** It does not answer, or does not keep up. */
    ABSENT,
    /** It knows of damage, but still votes and acknowledges. */
    DAMAGED,
    /** It has stopped with damage, and waits to be rebuilt. */
    STOPPED
  }

  /**
   * A member.
   *
   * @param index how far it has got in the log
   */
  public record Seen(long id, String name, boolean voter, State state, long index) {}

  List<Seen> where(Predicate<Seen> test) {
    return members.stream().filter(test).toList();
  }

  /** The voters that are in one of these states. */
  List<Seen> voters(State... states) {
    return where(each -> each.voter() && List.of(states).contains(each.state()));
  }

  /** Whether the voters in these states are a majority. */
  boolean isQuorum(State... states) {
    return voters(states).size() > where(Seen::voter).size() / 2;
  }
}
