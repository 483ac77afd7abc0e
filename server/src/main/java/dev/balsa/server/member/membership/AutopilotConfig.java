package dev.balsa.server.member.membership;

import java.util.function.UnaryOperator;

/**
 * A member's settings for a cluster that manages its own membership.
 *
 * @param enabled whether the member runs with {@code --balsa-join}
 * @param voters the number of voters with which the autopilot is switched on; afterwards the number
 *     in the log counts
 * @param voterTimeoutNanos how long a voter may be lost before an observer takes its vote
 * @param ephemeral whether the member's data end with its process
 * @param leaderPriority its {@code --balsa-leader-priority}, which counts in every cluster
 * @param policy decides while this member leads
 */
public record AutopilotConfig(
    boolean enabled,
    int voters,
    long voterTimeoutNanos,
    boolean ephemeral,
    int leaderPriority,
    AutopilotPolicy policy) {

  /** The settings of a member without {@code --balsa-join}. */
  public static final AutopilotConfig OFF = new AutopilotConfig(false, 3, 30_000_000_000L, false);

  /** Settings with the {@link VoterPolicy}. */
  public AutopilotConfig(boolean enabled, int voters, long voterTimeoutNanos, boolean ephemeral) {
    this(
        enabled,
        voters,
        voterTimeoutNanos,
        ephemeral,
        Candidacy.DEFAULT_PRIORITY,
        VoterPolicy.INSTANCE);
  }

  /** Returns a copy with another leader priority. */
  public AutopilotConfig withLeaderPriority(int priority) {
    return new AutopilotConfig(enabled, voters, voterTimeoutNanos, ephemeral, priority, policy);
  }

  /** Returns a copy with another policy; the simulator plants bugs with it. */
  public AutopilotConfig withPolicy(UnaryOperator<AutopilotPolicy> change) {
    return new AutopilotConfig(
        enabled, voters, voterTimeoutNanos, ephemeral, leaderPriority, change.apply(policy));
  }
}
