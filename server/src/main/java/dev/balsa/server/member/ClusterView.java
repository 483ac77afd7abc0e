package dev.balsa.server.member;

import dev.balsa.api.WriteId;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Optional;

/** This member's identity and what it knows about its cluster. Thread-safe; never blocks. */
public interface ClusterView {

  /** This member's id. */
  long memberId();

  /** Whether this member's state says that the member with that ID was removed. */
  default boolean wasRemoved(long memberId) {
    return false;
  }

  /** The id of this member's cluster. */
  long clusterId();

  /**
   * The ID of this founding of the cluster, see {@link HistoryId}; 0 while this member lacks it.
   */
  default long foundingId() {
    return HistoryId.UNKNOWN;
  }

  /** The current state of consensus; immutable. */
  ConsensusStatus status();

  /** The members of the cluster, sorted by id (unsigned). */
  List<MemberInfo> members();

  /** The alarms in force, sorted by member id, then type. */
  List<Alarm> alarms();

  /** The cluster version as {@code major.minor.0}, or null while it is not decided. */
  String clusterVersion();

  /** Whether a downgrade of the cluster is under way, and to which version. */
  Downgrade downgrade();

  /** The {@link ClusterFormat}, as far as this member has applied the log. */
  default int format() {
    return ClusterFormat.FIRST;
  }

  /** Whether a feature may be used. Once true, it stays so. */
  default boolean has(ClusterFeature feature) {
    return format() >= feature.format();
  }

  /** A ticket for exactly-once writes; empty if the cluster does not record them. */
  default Optional<WriteId> ticket() {
    return Optional.empty();
  }

  /** This member's election timeout. */
  default long electionMillis() {
    return 1_000;
  }

  /** The label of the zone where this member runs; empty if it has none. */
  default String zone() {
    return "";
  }

  /** Where the parts of this member report problems and add notices to the cluster's status. */
  default HealthBoard health() {
    return new HealthBoard();
  }

  /** The record of a cluster that manages its own membership. */
  default AutopilotState autopilot() {
    return AutopilotState.OFF;
  }

  /** Whether the members' settings may raise the number of voters. */
  default boolean votersFollowSettings() {
    return false;
  }

  /** Whether the cluster may have etcd members, and what follows from that. */
  default EtcdMode etcdMode() {
    return EtcdMode.OFF;
  }

  /** Whether entries have to be in a form that etcd members can apply. */
  default boolean isEtcdLog() {
    return etcdMode().isOn();
  }
}
