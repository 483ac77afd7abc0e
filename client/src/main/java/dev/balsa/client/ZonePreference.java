package dev.balsa.client;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;
import java.util.concurrent.TimeUnit;

/**
 * Finds the members that are in the client's zone and know a leader, so that reads and watches go
 * there, and moves watches back when such a member returns.
 */
final class ZonePreference {

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How often a member in the zone is asked whether it knows a leader. */
  private static final long RECHECK_MILLIS = 1_000;

  /** What is known about the zone of a connection's member. */
  static final class Location {
    private volatile boolean near;
    private volatile long nextQueryAt;

    /** Whether the member is in the client's zone and able to serve reads. */
    boolean isNear() {
      return near;
    }
  }

  private final ClientRuntime calls;
  private final WatchStreamPool watches;
  private final String zone;

  ZonePreference(ClientRuntime calls, WatchStreamPool watches) {
    this.calls = calls;
    this.watches = watches;
    zone = calls.settings().zone();
  }

  void begin() {
    if (!zone.isEmpty()) {
      ClientTimer.Alarm ignored = calls.timer().every(TICK_NANOS, this::refresh);
    }
  }

  private void refresh() {
    long now = calls.endpoints().clock().now();
    for (Connection each : calls.endpoints().ready()) {
      Location location = each.location();
      if (now >= location.nextQueryAt) {
        location.nextQueryAt = now + RECHECK_MILLIS;
        var unused =
            calls
                .status(each.endpoint())
                .whenComplete((status, failure) -> locate(location, status));
      }
    }
    if (calls.endpoints().hasServerInClientZone()) {
      watches.moveToOwnZone();
    }
  }

  /**
   * Evaluates the status of a member.
   *
   * @param status null if it did not respond
   */
  private void locate(Location member, StatusResponse status) {
    String label = status == null ? "" : ZoneLabel.of(status).strip();
    boolean inZone = zone.equalsIgnoreCase(label);
    // A learner that does not serve clients reports its zone only when it is promoted.
    boolean mayReportLater = status == null || (status.getIsLearner() && label.isEmpty());
    // Linearizable reads would hang on a member that has lost its leader.
    member.near = inZone && status.getLeader() != 0;
    if (!inZone && !mayReportLater) {
      member.nextQueryAt = Long.MAX_VALUE;
    }
  }
}
