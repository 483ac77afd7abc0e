package dev.balsa.server.member.membership;

/** The end of one attempt to shrink a cluster to one member. */
public sealed interface ShrinkOutcome {

  /** That member is the only one. */
  record Done(long memberId) implements ShrinkOutcome {}

  /** The operator has to act first. */
  record Refused(String reason) implements ShrinkOutcome {}

  /** The time is up; another attempt continues from where the cluster is then. */
  record Unfinished(String waitingFor) implements ShrinkOutcome {}
}
