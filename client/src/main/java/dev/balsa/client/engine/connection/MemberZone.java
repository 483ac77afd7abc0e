package dev.balsa.client.engine.connection;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;

/** What is known about the zone of a connection's member. Thread-safe. */
public final class MemberZone {

  /** How often a member in the zone is asked whether it knows a leader. */
  private static final long RECHECK_MILLIS = 1_000;

  private volatile boolean near;
  private volatile long nextQueryAt;

  /** Whether the member is in the client's zone and able to serve reads. */
  public boolean isNear() {
    return near;
  }

  /** Returns whether to ask for the member's status at this tick. */
  public boolean takeQuery(FailoverClock clock) {
    boolean due = clock.now() >= nextQueryAt;
    if (due) {
      nextQueryAt = clock.now() + RECHECK_MILLIS;
    }
    clock.wakeAt(nextQueryAt);
    return due;
  }

  /**
   * Evaluates the status of the member.
   *
   * @param zone that of the client
   * @param status null if it did not respond
   */
  public void locate(String zone, StatusResponse status) {
    String label = status == null ? "" : ZoneLabel.of(status).strip();
    boolean inZone = zone.equalsIgnoreCase(label);
    // A learner that does not serve clients reports its zone only when it is promoted.
    boolean mayReportLater = status == null || (status.getIsLearner() && label.isEmpty());
    // Linearizable reads would hang on a member that has lost its leader.
    near = inZone && status.getLeader() != 0;
    if (!inZone && !mayReportLater) {
      nextQueryAt = Long.MAX_VALUE;
    }
  }
}
