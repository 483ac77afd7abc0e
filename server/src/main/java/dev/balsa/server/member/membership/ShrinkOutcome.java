package dev.balsa.server.member.membership;

import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;

/** The end of one attempt to shrink a cluster to one member. */
public sealed interface ShrinkOutcome {

  /** The kept member is the only one, as this status shows. */
  record Done(ClusterStatus status) implements ShrinkOutcome {}

  /** The operator has to act first. */
  record Refused(String reason) implements ShrinkOutcome {}

  /** The time is up; another attempt continues from where the cluster is then. */
  record Unfinished(String waitingFor) implements ShrinkOutcome {}
}
