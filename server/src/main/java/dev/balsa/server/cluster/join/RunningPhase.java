package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.cluster.join.JoinSecret.Proof;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A running member: it admits others, follows their addresses, and notices a second cluster. */
final class RunningPhase implements Phase {

  private static final Log LOG = Log.of(RunningPhase.class);

  private static final long LEADERLESS_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long DEGRADED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long HEALTHY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final int REMEMBERED_PEERS = 16;

  private final JoinContext context;
  private final Member member;
  private final ClusterView cluster;
  private final Admission admission;
  private final AddressBook addresses;
  private final OtherClusterAlarm alarm;
  private final DamagedPeers damaged;
  private final JoinRules rules;
  private final TwinGuard twins;

  /** URLs at which other members have found members that this one cannot reach. */
  private final Set<String> hints = new TreeSet<>();

  /** The members whose last message proved the join secret. */
  private final Set<Long> proven = new TreeSet<>();

  private boolean sawReady;

  /** When this member last had a leader, or started. */
  private long ledNanos;

  private boolean votersCompared;

  RunningPhase(
      JoinContext context, Member member, JoinRules rules, CompletableFuture<Void> mayServe) {
    this.context = context;
    this.rules = rules;
    this.twins = new TwinGuard(context, member, mayServe);
    this.member = member;
    this.cluster = member.api().cluster();
    this.admission = new Admission(context, member.api());
    this.alarm = new OtherClusterAlarm(context, member.api());
    this.ledNanos = context.now();
    this.addresses = new AddressBook(context, member);
    this.damaged = new DamagedPeers(cluster.health());
  }

  @Override
  public Report report() {
    Stored stored = context.file().content();
    Report.Builder report =
        context
            .report(cluster.memberId())
            .setHasData(true)
            .setClusterId(cluster.clusterId())
            .setRevision(member.api().reads().view().revision())
            .setRequiresProof(stored.getRequiresProof())
            .setCommittedIndex(cluster.status().committedIndex())
            .setDamage(damaged.own(cluster.memberId()))
            .setTie(cluster.alarms().contains(DamagePolicy.TIE))
            .addAllMembers(addresses.members());
    // No member joins or follows a recovery before its record is complete.
    report.setHasLeader(
        cluster.status().hasLeader()
            && !member.failure().isDone()
            && !Lineage.isRecovering(report));
    twins.describe(report);
    if (stored.getDecided() && Reports.clusterId(stored.getAccepted()) == cluster.clusterId()) {
      report.setFounding(stored.getAccepted());
    }
    return report.build();
  }

  /**
   * Each tick calls this, too, because a full heap can lose the notice that the member is ready.
   */
  void checkReady() throws IOException {
    if (!sawReady && member.ready().state() == Future.State.SUCCESS) {
      twins.onReady(report());
      sawReady = true;
    }
  }

  @Override
  public long pauseNanos() {
    if (cluster.etcdMode().isOn()) {
      return Long.MAX_VALUE;
    } else if (!cluster.status().hasLeader() || twins.isPending()) {
      return LEADERLESS_PAUSE_NANOS;
    }
    return member.unreachable().isEmpty() && !twins.isWatchful()
        ? HEALTHY_PAUSE_NANOS
        : DEGRADED_PAUSE_NANOS;
  }

  /** The first call of a process can take seconds. A recovery has waited for the others already. */
  @Override
  public boolean awaitsEveryCall() {
    return twins.isPending() && !context.config().forceNewCluster();
  }

  @Override
  public Set<String> otherUrls() {
    if (twins.isPending()) {
      return Set.of(); // a lost observer must not delay the start
    }
    Set<String> urls = new TreeSet<>(hints);
    hints.clear();
    addresses.members().forEach(each -> urls.addAll(each.getUrlsList()));
    return urls;
  }

  @Override
  public void onSurvey(Survey.Result result) throws IOException {
    Report self = report();
    List<Report> ofTwins = new ArrayList<>();
    List<Long> unreachable = member.unreachable().stream().map(MemberInfo::id).toList();
    List<Report> claimants = new ArrayList<>();
    List<Report> others = new ArrayList<>();
    for (Answer answer : result.answers()) {
      if (context.trusts(answer.proof()) && rules.areTwins(self, answer.report())) {
        ofTwins.add(answer.report());
        noteTwin(self, answer.report());
      } else if (context.trusts(answer.proof())) {
        note(answer.report(), answer.proof());
        (saysRemoved(answer) ? claimants : others).add(answer.report());
        answer.report().getMembersList().stream()
            .filter(each -> unreachable.contains(each.getId()))
            .forEach(each -> hints.addAll(each.getUrlsList()));
      }
    }
    if (!claimants.isEmpty()) {
      weigh(claimants, others);
    }
    twins.onSurvey(self, ofTwins, result);
  }

  private void weigh(List<Report> claimants, List<Report> others) {
    Report self = report();
    if (RemovalPolicy.believes(self, claimants, others, leaderlessNanos())) {
      member.stopAsRemoved();
      return;
    }
    for (Report claimant : claimants) {
      // Even without a record of a recovery: no single history has two that removed each other.
      if (self.getHasLeader()
          && claimant.getHasLeader()
          && member.wasRemoved(claimant.getSelf().getId())) {
        alarm.raise(new Lineage(self, claimant));
      }
    }
  }

  private static boolean saysRemoved(Answer answer) {
    Verdict verdict = answer.reply().getVerdict();
    return verdict == Verdict.REMOVED_AUTOMATICALLY || verdict == Verdict.REMOVED_BY_OPERATOR;
  }

  @Override
  public void onRequest(Request request, Proof proof, Consumer<Reply.Builder> reply) {
    Report self = report();
    Report caller = request.getFrom();
    if (request.getAdmit() != 0 && !twins.mayServe()) {
      reply.accept(
          Reply.newBuilder().setVerdict(Verdict.TRY_AGAIN).setReason("it does not serve yet"));
      return;
    } else if (request.getAdmit() != 0) {
      admission.decide(request, proof, reply);
      return;
    } else if (context.trusts(proof) && rules.areTwins(self, caller)) {
      noteTwin(self, caller);
      if (self.getHasLeader() && TwinPolicy.yields(self, caller)) {
        context.driver().surveySoon(); // only an address in the join list counts
      }
      reply.accept(Reply.newBuilder());
      return;
    } else if (context.trusts(proof)) {
      note(caller, proof);
    }
    Verdict standing = standing(caller);
    if (caller.getStopped() && standing != Verdict.REMOVED_BY_OPERATOR) {
      admission.confirmRebuild(request, proof, reply);
    } else {
      reply.accept(Reply.newBuilder().setVerdict(standing));
    }
  }

  private Verdict standing(Report caller) {
    long id = caller.getSelf().getId();
    if (caller.getClusterId() != cluster.clusterId() || !member.wasRemoved(id)) {
      return Verdict.NONE;
    }
    return cluster.autopilot().wasRemovedAutomatically(id)
        ? Verdict.REMOVED_AUTOMATICALLY
        : Verdict.REMOVED_BY_OPERATOR;
  }

  private void note(Report report, Proof proof) {
    long id = report.getSelf().getId();
    if (report.getClusterId() == cluster.clusterId() || report.getClusterId() == 0) {
      damaged.note(report, context.now());
    }
    if (report.getClusterId() == 0) {
      if (id == cluster.memberId()) {
        noteDuplicate(report); // it is still starting
      }
      return;
    }
    Lineage lineage = new Lineage(report(), report);
    if (lineage.needsOperator()) {
      alarm.raise(lineage);
    } else if (id == cluster.memberId()) {
      noteDuplicate(report);
    } else if (!lineage.isSplit()) {
      // One that leads itself alone is not the member that this one knows under its ID.
      if (!report.getHasLeader() || report.getMembersCount() > 1) {
        addresses.found(report.getSelf());
      }
      if (proof == Proof.VALID) {
        proven.add(id);
        proven.retainAll(cluster.members().stream().map(MemberInfo::id).toList());
      } else {
        proven.remove(id);
      }
    }
  }

  /** Nothing that a twin says is about this cluster. */
  private void noteTwin(Report self, Report twin) {
    if (self.getHasLeader() && !TwinPolicy.yields(self, twin) && TwinPolicy.leads(twin)) {
      alarm.raise(new Lineage(self, twin));
    }
  }

  /** Of two processes with one ID, the one that the cluster works with continues. */
  private void noteDuplicate(Report other) {
    member.duplicates().report(cluster.memberId(), String.join(" ", other.getSelf().getUrlsList()));
    if (other.getHasLeader() && leaderlessNanos() >= RemovalPolicy.SETTLE_NANOS) {
      member
          .duplicates()
          .stop(Reports.describe(other.getSelf()) + " has a leader, and this has none");
    }
  }

  private long leaderlessNanos() {
    return cluster.status().hasLeader() ? 0 : context.now() - ledNanos;
  }

  @Override
  public void tick() throws IOException {
    checkReady();
    addresses.tick();
    damaged.show(report(), context.now());
    admission.warnIfClosed();
    compareVoters();
    requireProofsOnceAllGiveThem();
    alarm.tick();
    if (cluster.status().hasLeader()) {
      ledNanos = context.now();
    }
    rememberPeers(); // last, because it fails on a full disk
  }

  private void rememberPeers() throws IOException {
    List<Peer> others =
        addresses.members().stream()
            .filter(each -> each.getId() != cluster.memberId())
            .sorted(Comparator.comparing(each -> !each.getVoter()))
            .limit(REMEMBERED_PEERS)
            .map(each -> each.toBuilder().clearVoter().build())
            .toList();
    if (member.ready().isDone()) { // until then, the member list may be an old one
      context.file().write(context.file().content().toBuilder().clearPeers().addAllPeers(others));
    }
  }

  /** An operator who edits the flag may expect the cluster to follow. */
  private void compareVoters() {
    AutopilotState state = cluster.autopilot();
    if (!votersCompared && member.ready().isDone() && state.enabled()) {
      votersCompared = true;
      int voters = context.config().voters();
      boolean grows = voters > state.voters() && cluster.votersFollowSettings();
      if (context.config().votersGiven() && voters != state.voters() && !grows) {
        LOG.warn(
            "ignoring --balsa-voters=%d: the cluster has stored %d; to change that, run balsactl cluster set-voters %d (in Java: ClusterAdmin.setVoters(%d))"
                .formatted(voters, state.voters(), voters, voters));
      }
    }
  }

  /** A secret is introduced by a rolling restart, with --balsa-insecure or certificates. */
  private void requireProofsOnceAllGiveThem() throws IOException {
    Stored stored = context.file().content();
    if (!stored.getRequiresProof()
        && context.config().secret().isSet()
        && member.ready().isDone()
        && cluster.members().stream()
            .filter(each -> !each.learner() && each.id() != cluster.memberId())
            .allMatch(each -> proven.contains(each.id()))) {
      context.file().write(stored.toBuilder().setRequiresProof(true));
      LOG.info("requiring the join secret from all members: every voter has it");
    }
  }
}
