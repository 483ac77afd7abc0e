package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;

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
    return brief(cluster, version)
        .setDbSize(maintenance.storeSizeBytes())
        .setDbSizeInUse(maintenance.storeSizeInUseBytes())
        .build();
  }

  /** Leaves out the sizes, whose cost grows with the number of the store's files. */
  public static StatusResponse.Builder brief(ClusterView cluster, String version) {
    ConsensusStatus status = cluster.status();
    StatusResponse.Builder answer =
        StatusResponse.newBuilder()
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
    return answer;
  }

  /**
   * Asks all other members for their status.
   *
   * @param whenKnown called once, on any thread, with the responses by member id
   */
  public static void ofOthers(
      ClusterView cluster,
      LongFunction<PeerQueryService> queries,
      Consumer<Map<Long, StatusResponse>> whenKnown) {
    List<MemberInfo> others =
        cluster.members().stream().filter(member -> member.id() != cluster.memberId()).toList();
    Map<Long, StatusResponse> responses = new ConcurrentSkipListMap<>();
    AtomicInteger missing = new AtomicInteger(others.size());
    if (others.isEmpty()) {
      whenKnown.accept(responses);
    }
    for (MemberInfo other : others) {
      queries
          .apply(other.id())
          .status(
              status -> {
                if (status != null) {
                  responses.put(other.id(), status);
                }
                if (missing.decrementAndGet() == 0) {
                  whenKnown.accept(responses);
                }
              });
    }
  }
}
