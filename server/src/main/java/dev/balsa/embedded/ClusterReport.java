package dev.balsa.embedded;

import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.List;

/**
 * The status of a cluster as one member sees it, as in {@code balsactl cluster status}.
 *
 * @param failuresTolerated how many more voters may fail before writes stop; negative without a
 *     quorum
 * @param configuredVoters the number of voters that the cluster keeps; 0 unless it manages itself
 * @param paused whether an operator has paused automatic membership changes
 * @param waitingFor what automatic membership changes wait for; empty for nothing
 * @param alarms problems that need an operator
 * @param notices what else an operator should know
 */
public record ClusterReport(
    int failuresTolerated,
    int configuredVoters,
    boolean paused,
    String waitingFor,
    List<String> alarms,
    List<String> notices,
    List<MemberReport> members) {

  /**
   * One member of the cluster.
   *
   * @param id in hexadecimal, as the commands take it
   * @param role {@code leader}, {@code voter}, {@code observer} or {@code learner}
   * @param health "healthy", or a condition such as "unreachable" or "lagging"
   * @param healthDetail the evidence or the remedy; may be empty
   * @param appliedIndex the last log entry that it has applied; 0 if unknown
   */
  public record MemberReport(
      String id,
      String name,
      String role,
      String zone,
      String health,
      String healthDetail,
      long appliedIndex) {}

  /** Copies the lists. */
  public ClusterReport {
    alarms = List.copyOf(alarms);
    notices = List.copyOf(notices);
    members = List.copyOf(members);
  }

  static ClusterReport of(ClusterStatus status, SettingNames names) {
    return new ClusterReport(
        status.getFailuresTolerated(),
        status.getConfiguredVoters(),
        status.getPaused(),
        names.in(status.getWaitingFor()),
        notices(status, true, names),
        notices(status, false, names),
        status.getMembersList().stream()
            .map(each -> member(each, status.getLeader(), names))
            .toList());
  }

  private static List<String> notices(ClusterStatus status, boolean alarms, SettingNames names) {
    return status.getNoticesList().stream()
        .filter(notice -> notice.getAlarm() == alarms)
        .map(ClusterReport::withKind)
        .map(names::in)
        .toList();
  }

  /** The texts of etcd's alarms begin with their kind already. */
  private static String withKind(ClusterStatus.Notice notice) {
    String kind = notice.getKind() + ": ";
    return notice.getText().startsWith(kind) ? notice.getText() : kind + notice.getText();
  }

  private static MemberReport member(ClusterStatus.Member member, long leader, SettingNames names) {
    return new MemberReport(
        Long.toHexString(member.getId()),
        member.getName(),
        member.getId() == leader ? "leader" : member.getRole(),
        member.getZone(),
        member.getHealth(),
        names.in(member.getHealthDetail()),
        member.getAppliedIndex());
  }
}
