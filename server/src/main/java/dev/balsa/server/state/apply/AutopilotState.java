package dev.balsa.server.state.apply;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replicated record of a cluster that manages its own membership.
 *
 * @param enabled whether the log has switched the autopilot on. Until then no other entry of the
 *     autopilot may be proposed, because etcd and older releases stop at them
 * @param voters the configured number of voters; 0 if there is none. A restored cluster has the
 *     number of its backup before it is switched on
 * @param source where that number comes from
 * @param paused whether an operator has suspended promotions, demotions and removals
 * @param profiles by member id
 * @param swap the swap in progress, or {@link Swap#NONE}
 * @param removedAutomatically the ids of removed members that may join again under a new id
 */
public record AutopilotState(
    boolean enabled,
    int voters,
    VoterSource source,
    boolean paused,
    SortedMap<Long, MemberProfile> profiles,
    Swap swap,
    Set<Long> removedAutomatically) {

  /** The most voters that can be configured. */
  public static final int MAX_VOTERS = 9;

  /** The record of a cluster that an operator manages. */
  public static final AutopilotState OFF =
      new AutopilotState(
          false, 0, VoterSource.UNKNOWN, false, new TreeMap<>(), Swap.NONE, Set.of());

  /**
   * Two members that swap roles. The member list has their new roles already, while Raft's
   * configuration is joint and still needs a majority of the old voters, too.
   */
  public record Swap(long promoted, long demoted) {
    /** No swap is in progress. */
    public static final Swap NONE = new Swap(0, 0);
  }

  public AutopilotState {
    source = voters == 1 || voters == 2 ? source : VoterSource.UNKNOWN;
    profiles = Collections.unmodifiableSortedMap(new TreeMap<>(profiles));
    removedAutomatically = Set.copyOf(removedAutomatically);
  }

  /** The profile of a member; {@link MemberProfile#NONE} if it has none. */
  public MemberProfile profile(long id) {
    return profiles.getOrDefault(id, MemberProfile.NONE);
  }

  /** Whether a member is a learner that serves clients and does not count as one of etcd's. */
  public boolean isObserver(MemberInfo member) {
    return member.learner()
        && (MemberIds.isObserver(member.id()) || profile(member.id()).managed());
  }

  /** Whether the cluster itself has removed a member, and not an operator. */
  public boolean wasRemovedAutomatically(long id) {
    return removedAutomatically.contains(id);
  }

  /** Whether Raft's configuration is joint. */
  public boolean isSwapping() {
    return !swap.equals(Swap.NONE);
  }

  AutopilotState withSettings(boolean on, int number, boolean suspended) {
    return new AutopilotState(
        on, number, source, suspended, on ? profiles : OFF.profiles, swap, removedAutomatically);
  }

  AutopilotState withSource(VoterSource next) {
    return new AutopilotState(enabled, voters, next, paused, profiles, swap, removedAutomatically);
  }

  AutopilotState withProfile(long id, MemberProfile profile) {
    TreeMap<Long, MemberProfile> next = new TreeMap<>(profiles);
    next.put(id, profile);
    return new AutopilotState(enabled, voters, source, paused, next, swap, removedAutomatically);
  }

  AutopilotState withoutProfile(long id) {
    TreeMap<Long, MemberProfile> next = new TreeMap<>(profiles);
    next.remove(id);
    return new AutopilotState(enabled, voters, source, paused, next, swap, removedAutomatically);
  }

  AutopilotState withSwap(Swap next) {
    return new AutopilotState(
        enabled, voters, source, paused, profiles, next, removedAutomatically);
  }

  AutopilotState withRemoved(Set<Long> ids) {
    Set<Long> all = new TreeSet<>(removedAutomatically);
    all.addAll(ids);
    return new AutopilotState(enabled, voters, source, paused, profiles, swap, all);
  }

  /** What a cluster that is restored from a backup keeps: its members are new ones. */
  AutopilotState restored() {
    return OFF.withSettings(false, voters, false).withSource(source);
  }
}
