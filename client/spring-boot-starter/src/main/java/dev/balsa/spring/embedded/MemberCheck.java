package dev.balsa.spring.embedded;

import dev.balsa.embedded.ClusterReport;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.EmbeddedState;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Health of the application's own member. It stays up without a quorum, which a restart of this
 * instance would not bring back; the indicator {@code balsa} checks that.
 *
 * @param status one of Spring Boot's status codes
 */
record MemberCheck(String status, Map<String, Object> details) {

  static MemberCheck of(EmbeddedMember member) {
    EmbeddedState state = member.state();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("name", member.name());
    details.put("state", state.name());
    if (state == EmbeddedState.RUNNING) {
      details.put("id", Long.toHexString(member.id()));
      details.put("role", member.isLeader() ? "leader" : member.isVoter() ? "voter" : "observer");
    }
    member.monitor().status().ifPresent(cluster -> describe(cluster, details));
    member.failure().ifPresent(cause -> details.put("error", cause.toString()));
    String status =
        switch (state) {
          case RUNNING -> "UP";
          case STARTING -> "UNKNOWN";
          case STOPPED -> "OUT_OF_SERVICE";
          case FAILED, REMOVED -> "DOWN";
        };
    return new MemberCheck(status, details);
  }

  /** None of this affects the status: all instances would fail their probes at the same time. */
  private static void describe(ClusterReport cluster, Map<String, Object> details) {
    details.put("failuresTolerated", cluster.failuresTolerated());
    details.put("alarms", cluster.alarms());
    details.put("notices", cluster.notices());
    details.put(
        "unhealthyMembers",
        cluster.members().stream()
            .filter(each -> !each.health().equals("healthy"))
            .map(each -> each.name() + ": " + each.health())
            .toList());
  }
}
