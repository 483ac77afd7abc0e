package dev.balsa.server.member.space;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.space.CompactionPolicy.Consent;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import dev.balsa.server.state.command.HealthProto.HealthReport.Retention;
import dev.balsa.server.state.history.HistoryAge;
import dev.balsa.wal.disk.MarkerFile;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The settings for compaction of all members, and how far each has released the history. Every
 * member follows them, so that a new leader continues where the old one stopped. Voters pass on
 * what they know, and store what differs from their own settings, so the retention of one that is
 * away holds. Node agent only.
 */
public final class Retentions implements PeriodicTask {

  /** How long after a start a voter may take to report, before what is stored counts instead. */
  private static final long PATIENCE_NANOS = 300_000_000_000L;

  private static final class Progress {
    private final CompactionRule rule;
    private long released;

    Progress(CompactionRule rule) {
      this.rule = rule;
    }
  }

  private final ClusterView cluster;
  private final ReadApi reads;
  private final NodeConfig config;
  private final Clock clock;
  private final HistoryAge past;
  private final long startNanos;
  private final StoredRetentions stored;
  private final Map<Long, Retention> known = new TreeMap<>();

  /** Shared by members with the same retention, which would otherwise compact once each. */
  private final Map<AutoCompaction, Progress> progress = new LinkedHashMap<>();

  /** Whether voters that are not known may still report. */
  private boolean waits = true;

  /** Starts now. */
  public Retentions(MemberApi api, NodeConfig config, Clock clock, MarkerFile marker) {
    stored = new StoredRetentions(marker);
    this.cluster = api.cluster();
    this.reads = api.reads();
    this.config = config;
    this.clock = clock;
    past = new HistoryAge(reads.times(), clock);
    startNanos = clock.nanoTime();
  }

  /** Whether this member's own settings keep history from going early. */
  public boolean keepsHistoryHere() {
    return own().getStrict();
  }

  /** Learns from the members' reports. */
  void learn(List<MemberInfo> members, Map<Long, HealthReport> reports) {
    reports.forEach(
        (id, report) -> {
          for (Retention each : report.getSpace().getRetentionsList()) {
            if (each.getMember() == id || !known.containsKey(each.getMember())) {
              known.put(each.getMember(), each);
            }
          }
        });
    waits = clock.nanoTime() - startNanos < PATIENCE_NANOS && !cluster.etcdMode().isOn();
    if (!waits) {
      stored.all().forEach(each -> known.putIfAbsent(each.getMember(), each));
    }
    known.put(cluster.memberId(), own());
    known.keySet().retainAll(members.stream().map(MemberInfo::id).toList());
    List<AutoCompaction> settings = known.values().stream().map(Retentions::settingOf).toList();
    progress.keySet().retainAll(settings);
    for (AutoCompaction setting : settings) {
      if (!(setting instanceof AutoCompaction.Off) && !progress.containsKey(setting)) {
        var rule = CompactionRule.of(setting, clock.nanoTime(), past::revisionAgo);
        progress.put(setting, new Progress(rule));
      }
    }
  }

  /** Stores the settings of the voters that would decide otherwise than this member. */
  void store(List<MemberInfo> members) {
    Map<Long, Retention> all = new TreeMap<>();
    stored.all().forEach(each -> all.put(each.getMember(), each));
    all.putAll(known);
    all.keySet()
        .retainAll(members.stream().filter(each -> !each.learner()).map(MemberInfo::id).toList());
    Retention own = own();
    stored.set(all.values().stream().filter(each -> addsTo(own, each)).toList());
  }

  private static boolean addsTo(Retention own, Retention other) {
    AutoCompaction setting = settingOf(other);
    return (other.getStrict() && !own.getStrict())
        || !(setting instanceof AutoCompaction.Off || setting.equals(settingOf(own)));
  }

  /** Members of etcd keep their history, so by default a member that moves from etcd does, too. */
  private Retention own() {
    SpaceCompaction mode = config.maintenance().spaceCompaction();
    Retention.Builder own =
        Retention.newBuilder()
            .setMember(cluster.memberId())
            .setStrict(
                mode == SpaceCompaction.NEVER
                    || (mode == SpaceCompaction.LAST_RESORT && cluster.etcdMode().isOn()));
    switch (config.autoCompaction()) {
      case AutoCompaction.Periodic(var age) -> own.setNanos(age.toNanos());
      case AutoCompaction.Revisions(long count) -> own.setRevisions(count);
      case AutoCompaction.Off _ -> {}
    }
    return own.build();
  }

  private static AutoCompaction settingOf(Retention retention) {
    if (retention.getNanos() > 0) {
      return new AutoCompaction.Periodic(Duration.ofNanos(retention.getNanos()));
    }
    return retention.getRevisions() > 0
        ? new AutoCompaction.Revisions(retention.getRevisions())
        : new AutoCompaction.Off();
  }

  /** What this member reports. Observers may be many, so each reports only its own. */
  List<Retention> toReport(List<MemberInfo> members) {
    boolean votes = !cluster.status().learner();
    return members.stream()
        .filter(each -> each.id() == cluster.memberId() || (votes && !each.learner()))
        .filter(each -> known.containsKey(each.id()))
        .map(each -> known.get(each.id()))
        .toList();
  }

  @Override
  public void run(TaskRun run) {
    for (Progress each : progress.values()) {
      long revision = each.rule.sample(run.nowNanos(), reads.view().revision());
      each.released = revision > 0 ? revision : each.released;
    }
  }

  Consent consentOf(long memberId) {
    Retention retention = known.get(memberId);
    if (retention != null) {
      return retention.getStrict() ? Consent.REFUSED : Consent.GIVEN;
    }
    return waits ? Consent.AWAITED : Consent.GIVEN;
  }

  /** The revision before which a member's retention needs no history; empty if it has none. */
  OptionalLong releasedBy(long memberId) {
    Progress own =
        progress.get(settingOf(known.getOrDefault(memberId, Retention.getDefaultInstance())));
    return own == null ? OptionalLong.empty() : OptionalLong.of(own.released);
  }
}
