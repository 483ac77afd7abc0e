package dev.balsa.server.member.health;

import dev.balsa.raft.Members;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.Situation;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/** The health of all members, merged from their reports. Immutable. */
public final class ClusterHealth {

  /** The kind of the alarm of a member that refuses the snapshot of a disputed leader. */
  public static final String REFUSAL = "disputed-snapshot";

  private final ClusterSnapshot cluster;
  private final Map<Long, HealthReport> reports;
  private final Map<Long, MemberHealth> members = new TreeMap<>();
  private final Set<Long> acknowledging = new TreeSet<>();
  private final Set<Long> cannotReconnect;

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
      if (isReachable.test(id) && canAcknowledge(id)) {
        acknowledging.add(id);
      }
    }
    cannotReconnect = blameRefusals();
  }

  /**
   * Of two members that cannot open a new connection, blames the one that has this problem with
   * more voters, or else both. The voters that remain can all connect to each other.
   */
  private Set<Long> blameRefusals() {
    Map<Long, Set<Long>> refusals = new TreeMap<>();
    reports.forEach(
        (id, report) -> {
          for (long peer : report.getRefusedPeersList()) {
            refusals.computeIfAbsent(id, none -> new TreeSet<>()).add(peer);
            refusals.computeIfAbsent(peer, none -> new TreeSet<>()).add(id);
          }
        });
    List<Long> voters =
        cluster.members().stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
    refusals.values().forEach(peers -> peers.retainAll(voters));
    Set<Long> blamed = new TreeSet<>();
    refusals.forEach(
        (id, peers) -> {
          if (peers.stream().anyMatch(peer -> refusals.get(peer).size() <= peers.size())) {
            blamed.add(id);
          }
        });
    return blamed;
  }

  /** Damage hides every other condition, but does not itself keep a member from acknowledging. */
  private boolean canAcknowledge(long id) {
    return reports.values().stream()
        .flatMap(report -> report.getFindingsList().stream())
        .filter(finding -> finding.getMember() == id)
        .flatMap(finding -> Condition.of(finding.getCondition()).stream())
        .allMatch(condition -> condition == Condition.DAMAGED || condition.canAcknowledge());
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

  /** The kind of a member's notice about the certificates of a port; an alarm once they expire. */
  public static String certificateKind(String port) {
    return port + "-certificate";
  }

  /** Whether a member reports that its peer certificate has expired. */
  public static boolean hasExpired(HealthReport report) {
    return report.getNoticesList().stream()
        .anyMatch(each -> each.getAlarm() && each.getKind().equals(certificateKind("peer")));
  }

  /**
   * Whether the cluster cannot count on a member when another one fails. An expired or refused
   * certificate is no {@link Condition}, because replacing or restarting its member would only do
   * harm.
   */
  public boolean isLost(long memberId) {
    return of(memberId).condition().isLost()
        || cannotReconnect.contains(memberId)
        || hasExpired(reports.getOrDefault(memberId, HealthReport.getDefaultInstance()));
  }

  /**
   * How many more voters may fail before writes stop. It is negative only without a quorum: lost
   * voters that still acknowledge writes bring it down to 0 at most.
   */
  public int failuresTolerated() {
    return Math.max(spare(id -> !isLost(id)), Math.min(0, spare(acknowledging::contains)));
  }

  /** How many such voters there are beyond a majority. */
  private int spare(LongPredicate counts) {
    Members raft = MemberRegistry.of(cluster).configuration();
    int spare = spare(raft.voters(), counts);
    return raft.isJoint() ? Math.min(spare, spare(raft.votersOutgoing(), counts)) : spare;
  }

  private static int spare(List<Long> voters, LongPredicate counts) {
    return (int) voters.stream().filter(counts::test).count() - (voters.size() / 2 + 1);
  }

  /** The alarms in the log, then the alarms and notices of the members. */
  public List<Notice> notices() {
    List<Notice> ofMembers =
        reports.values().stream().flatMap(report -> report.getNoticesList().stream()).toList();
    List<Notice> all = new ArrayList<>();
    cluster.alarms().forEach(alarm -> all.add(noticeOf(alarm, hasRefusal(ofMembers))));
    all.addAll(ofMembers);
    return all.stream()
        .distinct()
        .sorted((a, b) -> Boolean.compare(b.getAlarm(), a.getAlarm()))
        .toList();
  }

  /** Whether a member says that it refuses the snapshot of a disputed leader. */
  public static boolean hasRefusal(List<Notice> notices) {
    return notices.stream().anyMatch(notice -> notice.getKind().equals(REFUSAL));
  }

  private Notice noticeOf(Alarm alarm, boolean refused) {
    return Notice.newBuilder()
        .setKind(alarm.typeName())
        .setText(describe(alarm, cluster.alarms(), cluster.members(), cluster.autopilot(), refused))
        .setAlarm(true)
        .build();
  }

  /** One of the alarms, with its remedy. */
  public static String describe(
      Alarm alarm,
      List<Alarm> alarms,
      List<MemberInfo> members,
      AutopilotState autopilot,
      boolean refused) {
    String member =
        members.stream()
            .filter(each -> each.id() == alarm.memberId())
            .map(MemberInfo::label)
            .findFirst()
            .orElse(Long.toHexString(alarm.memberId()));
    String text =
        switch (alarm.type()) {
          case Alarm.NOSPACE ->
              "the store of member %s has reached its quota, and writes that add data are refused;"
                  + " compact the history or raise the quota, then run balsactl alarm disarm";
          case Alarm.CORRUPT ->
              alarm.equals(DamagePolicy.TIE)
                  ? "the members' data differ without an independent majority, and writes are refused"
                  : "the data of member %s differ from the others', and writes are refused";
          default -> "raised for member %s";
        };
    List<Long> voters =
        members.stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
    String remedy =
        DamagePolicy.advice(alarms, voters, Situation.Mode.of(autopilot), refused)
            .filter(advice -> alarm.type() == Alarm.CORRUPT)
            .map(advice -> "; " + advice.text())
            .orElse("");
    return alarm.typeName() + ": " + text.formatted(member) + remedy;
  }
}
