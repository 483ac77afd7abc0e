package dev.balsa.server.member.health;

import dev.balsa.raft.Members;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** The health of all members, merged from their reports. Immutable. */
public final class ClusterHealth {

  private final ClusterSnapshot cluster;
  private final Map<Long, HealthReport> reports;
  private final Map<Long, MemberHealth> members = new TreeMap<>();

  /**
   * @param reports by the ID of the member that made them
   * @param isReachable whether this member is, or is connected to, the one with that ID
   */
  public ClusterHealth(
      ClusterSnapshot cluster, Map<Long, HealthReport> reports, LongPredicate isReachable) {
    this.cluster = cluster;
    this.reports = new TreeMap<>(reports);
    for (MemberInfo member : cluster.members()) {
      long id = member.id();
      // A member knows best why it is in a condition, so its own words come first.
      MemberHealth health =
          foundIn(reports.getOrDefault(id, HealthReport.getDefaultInstance()), id);
      for (HealthReport report : this.reports.values()) {
        health = health.orWorse(foundIn(report, id));
      }
      if (!isReachable.test(id)) {
        health = health.orWorse(new MemberHealth(Condition.UNREACHABLE, ""));
      }
      if (cluster.alarms().contains(new Alarm(id, Alarm.CORRUPT))) {
        health = health.orWorse(new MemberHealth(Condition.DAMAGED, "a CORRUPT alarm names it"));
      }
      members.put(id, health);
    }
  }

  /** The worst that one report says about a member. */
  public static MemberHealth foundIn(HealthReport report, long memberId) {
    MemberHealth worst = MemberHealth.HEALTHY;
    for (HealthReport.Finding finding : report.getFindingsList()) {
      if (finding.getMember() == memberId) {
        Condition condition = Condition.of(finding.getCondition()).orElse(Condition.HEALTHY);
        worst = worst.orWorse(new MemberHealth(condition, finding.getDetail()));
      }
    }
    return worst;
  }

  /** The health of a member; unreachable if there is no such member. */
  public MemberHealth of(long memberId) {
    return members.getOrDefault(memberId, new MemberHealth(Condition.UNREACHABLE, ""));
  }

  /**
   * How many more voters may fail before writes stop. It is negative only without a quorum: lost
   * voters that still acknowledge writes bring it down to 0 at most.
   */
  public int failuresTolerated() {
    return Math.max(spare(each -> !each.isLost()), Math.min(0, spare(Condition::canAcknowledge)));
  }

  /** How many voters in such a condition there are beyond a majority. */
  private int spare(Predicate<Condition> counts) {
    Members raft = MemberRegistry.of(cluster).configuration();
    int spare = spare(raft.voters(), counts);
    return raft.isJoint() ? Math.min(spare, spare(raft.votersOutgoing(), counts)) : spare;
  }

  private int spare(List<Long> voters, Predicate<Condition> counts) {
    long counted = voters.stream().filter(id -> counts.test(of(id).condition())).count();
    return (int) counted - (voters.size() / 2 + 1);
  }

  /** The alarms in the log, then the alarms and notices of the members. */
  public List<Notice> notices() {
    List<Notice> all = new ArrayList<>();
    cluster.alarms().forEach(alarm -> all.add(noticeOf(alarm)));
    reports.values().forEach(report -> all.addAll(report.getNoticesList()));
    return all.stream()
        .distinct()
        .sorted((a, b) -> Boolean.compare(b.getAlarm(), a.getAlarm()))
        .toList();
  }

  private Notice noticeOf(Alarm alarm) {
    String member =
        cluster.members().stream()
            .filter(each -> each.id() == alarm.memberId())
            .map(MemberInfo::label)
            .findFirst()
            .orElse(Long.toHexString(alarm.memberId()));
    String text =
        switch (alarm.type()) {
          case Alarm.NOSPACE ->
              "the store of member %s has reached its quota, and writes that add data are refused";
          case Alarm.CORRUPT ->
              alarm.memberId() == 0
                  ? "the members' data differ, and writes are refused"
                  : "the data of member %s differ from the others', and writes are refused";
          default -> "raised for member %s";
        };
    return Notice.newBuilder()
        .setKind(alarm.typeName())
        .setText(alarm.typeName() + ": " + text.formatted(member))
        .setAlarm(true)
        .build();
  }
}
