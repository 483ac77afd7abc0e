package dev.balsa.server.member.membership;

import java.util.List;

/** A decision of the {@link AutopilotPolicy}. */
public sealed interface Step {

  /** The step of a cluster that is as it should be. */
  Step NONE = new Wait("");

  /** Why the step is taken, for the operator. */
  String reason();

  /**
   * Nothing can be done now.
   *
   * @param reason what the autopilot waits for; logged whenever it changes
   */
  record Wait(String reason) implements Step {}

  /** An observer becomes a voter. */
  record Promote(long memberId, String reason) implements Step {}

  /** A voter becomes an observer. */
  record Demote(long memberId, String reason) implements Step {}

  /** An observer and a voter swap roles, in one change of Raft's configuration. */
  record Swap(long promoted, long demoted, String reason) implements Step {}

  /** An observer is removed. */
  record Remove(long memberId, String reason) implements Step {}

  /** Another voter becomes the leader. */
  record TransferLeadership(long memberId, String reason) implements Step {}

  /** Stopping members may end. */
  record Release(List<Long> memberIds, String reason) implements Step {
    public Release {
      memberIds = List.copyOf(memberIds);
    }
  }

  /** The autopilot is switched on, with a number of voters. */
  record Enable(int voters, String reason) implements Step {}

  /** The number of voters follows the members' settings. */
  record Raise(int voters, String reason) implements Step {}

  /** The autopilot is switched off. */
  record Disable(String reason) implements Step {}
}
