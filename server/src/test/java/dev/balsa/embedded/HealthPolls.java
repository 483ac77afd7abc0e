package dev.balsa.embedded;

import dev.balsa.programs.Eventually;

/** Lets tests wait for the periodic health checks of a member. */
public final class HealthPolls {

  private HealthPolls() {}

  /** Waits until the leader's health checks have found another member connected. */
  public static void awaitFirst(EmbeddedMember leader, EmbeddedMember other) {
    // The local status sends no requests, so it has a member's priority only from a poll.
    Eventually.until(
        "the leader has polled " + other.name(),
        () ->
            leader.monitor().localStatus().orElseThrow().getMembersList().stream()
                .anyMatch(each -> each.getName().equals(other.name()) && each.hasLeaderPriority()));
  }
}
