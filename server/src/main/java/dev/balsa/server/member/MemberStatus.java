package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;

/**
 * Builds a member's status for other members: the fields of {@code Maintenance.Status}, without a
 * header, and the zone of a member that serves clients.
 */
public final class MemberStatus {

  private MemberStatus() {}

  /**
   * Returns the status of a member.
   *
   * @param version the version that it runs; null if unknown
   */
  public static StatusResponse of(ClusterView cluster, MaintenanceApi maintenance, String version) {
    ConsensusStatus status = cluster.status();
    StatusResponse.Builder answer =
        StatusResponse.newBuilder()
            .setDbSize(maintenance.storeSizeBytes())
            .setDbSizeInUse(maintenance.storeSizeInUseBytes())
            .setLeader(status.leaderId())
            .setRaftTerm(status.term())
            .setRaftIndex(status.committedIndex())
            .setRaftAppliedIndex(status.appliedIndex())
            .setIsLearner(status.learner());
    if (version != null) {
      answer.setVersion(version);
    }
    if (status.servesClients()) {
      ZoneLabel.add(answer, cluster.zone());
    }
    return answer.build();
  }
}
