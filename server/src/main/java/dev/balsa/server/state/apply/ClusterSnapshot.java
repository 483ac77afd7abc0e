package dev.balsa.server.state.apply;

import dev.balsa.server.platform.logging.JsonText;
import java.util.List;

/**
 * The replicated state of the cluster itself at one applied index.
 *
 * @param members sorted by id, unsigned
 * @param removed ids of removed members, which can never return
 * @param alarms sorted by member id, then type
 * @param version the cluster version as {@code major.minor.0}, or null if it is not set yet
 * @param downgrade whether a downgrade to an older version is under way
 * @param moveFinished whether the cluster came from etcd and has left {@link EtcdMode}
 * @param autopilot the record of a cluster that manages its own membership
 * @param format the {@link ClusterFormat}
 */
public record ClusterSnapshot(
    List<MemberInfo> members,
    List<Long> removed,
    List<Alarm> alarms,
    String version,
    Downgrade downgrade,
    boolean moveFinished,
    AutopilotState autopilot,
    int format) {

  /** The state of a cluster that has not finished a move from etcd, without an autopilot. */
  public ClusterSnapshot(
      List<MemberInfo> members,
      List<Long> removed,
      List<Alarm> alarms,
      String version,
      Downgrade downgrade) {
    this(
        members,
        removed,
        alarms,
        version,
        downgrade,
        false,
        AutopilotState.OFF,
        ClusterFormat.FIRST);
  }

  /** The state of a cluster without a downgrade. */
  public ClusterSnapshot(
      List<MemberInfo> members, List<Long> removed, List<Alarm> alarms, String version) {
    this(members, removed, alarms, version, Downgrade.NONE);
  }

  public ClusterSnapshot {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
    alarms = List.copyOf(alarms);
  }

  /**
   * The content of the page {@code /version}.
   *
   * @param release the release that the member reports
   * @param cluster the cluster version; null if it is not set yet
   */
  public static String versions(String release, String cluster, Downgrade downgrade) {
    return "{\"etcdserver\":"
        + JsonText.quoted(release)
        + ",\"etcdcluster\":"
        + JsonText.quoted(cluster == null ? "not_decided" : cluster)
        + ",\"storage\":"
        + JsonText.quoted(downgrade.enabled() ? downgrade.targetVersion() : release)
        + "}";
  }

  /** Whether a feature may be used. Once true, it stays so. */
  public boolean has(ClusterFeature feature) {
    return format >= feature.format();
  }

  /** Whether any member raised this alarm. */
  public boolean hasAlarm(int type) {
    for (Alarm alarm : alarms) {
      if (alarm.type() == type) {
        return true;
      }
    }
    return false;
  }
}
