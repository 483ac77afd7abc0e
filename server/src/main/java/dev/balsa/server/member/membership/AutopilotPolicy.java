package dev.balsa.server.member.membership;

/** Decides on the next membership change of a self-managing cluster. A pure function. */
@FunctionalInterface
public interface AutopilotPolicy {

  /** The next step; the leader asks again when it has ended. */
  Step next(ClusterObservation cluster);
}
