package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.cluster.join.JoinSecret.Proof;
import dev.balsa.server.member.JoinedCluster;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberIds;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** An empty member's request to be admitted to a running cluster. Agent only. */
final class Application {

  private static final Log LOG = Log.of(Application.class);

  /** Until the second attempt. The first one goes on beside it. */
  private static final long TIMEOUT_MILLIS = 3_000;

  /** Beyond this, the member that was asked has given up on its read and its write. */
  private static final int MAX_TIMEOUT_FACTOR = 8;

  private final JoinContext context;
  private final JoinRules rules;

  /** Never stored: a start that ends before its log exists leaves nothing that needs the ID. */
  private long drawnId;

  /** Counts the calls, to ask the members in turn and to recognize late answers. */
  private int attempt;

  /** The answers to the attempts up to this one no longer count. */
  private int withdrawn;

  private boolean pending;
  private long deadlineNanos;

  /**
   * Doubles after an attempt that timed out: an admission may always take longer than the first.
   */
  private int timeoutFactor = 1;

  Application(JoinContext context, JoinRules rules) {
    this.context = context;
    this.rules = rules;
    draw();
  }

  /** Ignores the admissions that are still on their way. */
  void withdraw() {
    withdrawn = attempt;
  }

  private void draw() {
    withdraw();
    drawnId = MemberIds.ofObserver(context.environment().secrets("join-id").nextLong());
  }

  boolean isPending() {
    return pending;
  }

  void tick() {
    if (pending && context.now() - deadlineNanos >= 0) {
      endAttempt();
    }
  }

  private void endAttempt() {
    pending = false;
    if (context.now() - deadlineNanos >= 0) {
      timeoutFactor = Math.min(MAX_TIMEOUT_FACTOR, 2 * timeoutFactor);
    }
  }

  /** Asks one of the members with data, if one of them can admit this one. */
  void submit(Report self, List<Answer> withData) {
    List<Answer> trusted = withData.stream().filter(each -> each.proof() != Proof.WRONG).toList();
    if (trusted.isEmpty()) {
      refused(withData.get(0), Admission.WRONG_SECRET);
      return;
    }
    boolean proven = trusted.stream().anyMatch(each -> each.proof() == Proof.VALID);
    if (!proven && context.config().secret().isSet() && !context.config().insecure()) {
      context
          .driver()
          .waitFor(
              "only members without a join secret answer, which may be another cluster's: "
                  + names(trusted)
                  + "; correct --balsa-join, or set --balsa-insecure until they have the secret");
      return;
    }
    List<Answer> able =
        trusted.stream()
            .filter(each -> each.report().getHasLeader())
            .filter(each -> !proven || each.proof() == Proof.VALID)
            .toList();
    List<Report> reports = trusted.stream().map(Answer::report).toList();
    if (able.isEmpty() && reports.stream().anyMatch(each -> mayLeadSoon(each, reports))) {
      context
          .driver()
          .waitFor(
              "waiting for members with data to start, restore a backup or elect a leader: "
                  + names(trusted));
    } else if (able.isEmpty()) {
      context
          .driver()
          .waitFor(
              "the cluster exists but has no leader to admit this member; members with data: "
                  + names(trusted)
                  + "; start a majority of its voters with their data, or, if those are gone for"
                  + " good, one survivor once with --force-new-cluster");
    } else if (isSplit(able)) {
      context
          .driver()
          .waitFor("two clusters of this name answer; stop the wrong one: " + names(able));
    } else {
      ask(self, able.get(Math.floorMod(attempt, able.size())));
    }
  }

  /** Whether a member is starting or restoring, or sees enough voters for an election. */
  private static boolean mayLeadSoon(Report member, List<Report> all) {
    return (member.getClusterId() == 0 && !member.getStopped())
        || RemovalPolicy.isMajority(member.getMembersList(), member, all);
  }

  private boolean isSplit(List<Answer> answers) {
    Report first = answers.get(0).report();
    return answers.stream()
        .skip(1)
        .map(Answer::report)
        .anyMatch(each -> new Lineage(first, each).isSplit() || rules.areTwins(first, each));
  }

  private void ask(Report self, Answer contact) {
    long id =
        rules.applicantId(
            drawnId, context.config().name(), Reports.members(contact.report().getMembersList()));
    int current = ++attempt;
    pending = true;
    long timeoutMillis = timeoutFactor * TIMEOUT_MILLIS;
    deadlineNanos = context.now() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    context
        .driver()
        .waitFor("asking " + Reports.describe(contact.report().getSelf()) + " for admission");
    context.call(
        contact.url(),
        Request.newBuilder()
            .setFrom(self)
            .setAdmit(id)
            .setVotersGiven(context.config().votersGiven()),
        context.config().callMillis(timeoutMillis),
        answer -> {
          boolean awaited = pending && attempt == current;
          if (awaited) {
            endAttempt();
          }
          if (current > withdrawn && (awaited || admits(answer))) {
            answered(id, contact, answer);
          }
        });
  }

  private static boolean admits(Answer answer) {
    return answer.reply() != null && answer.reply().getVerdict() == Verdict.ADMITTED;
  }

  private void answered(long id, Answer contact, Answer answer) throws IOException {
    if (answer.reply() == null || answer.proof() != contact.proof()) {
      notYet(contact, answer.reply() == null ? answer.error() : "its join secret has changed");
      return;
    }
    switch (answer.reply().getVerdict()) {
      case ADMITTED -> admitted(id, answer);
      case REFUSED -> refused(answer, answer.reply().getReason());
      case REMOVED_AUTOMATICALLY, REMOVED_BY_OPERATOR -> draw();
      case TRY_AGAIN -> notYet(answer, answer.reply().getReason());
      default -> notYet(contact, "it is not running");
    }
  }

  private void admitted(long id, Answer answer) throws IOException {
    withdraw();
    Report report = answer.report();
    // The ID of an unfinished founding is dropped; the proofs begin once all voters give them.
    Stored.Builder stored =
        Stored.newBuilder()
            .setForceUsed(context.file().content().getForceUsed())
            .setRequiresProof(report.getRequiresProof() && answer.proof() == Proof.VALID)
            .addAllRecoveries(report.getRecoveriesList());
    context.file().write(report.hasRestore() ? stored.setRestore(report.getRestore()) : stored);
    LOG.info(
        "joining the cluster as an observer: this member has no data",
        "cluster-id",
        Long.toHexString(report.getClusterId()),
        "member-id",
        Long.toHexString(id),
        "admitted-by",
        Reports.describe(report.getSelf()));
    if (answer.proof() == Proof.MISSING) {
      LOG.warn("the cluster has no join secret yet; it is enforced once all voters have it");
    }
    JoinedCluster cluster =
        new JoinedCluster(report.getClusterId(), "", Reports.members(report.getMembersList()));
    context.driver().start(Identity.admitted(id, cluster), new StartingPhase(context));
  }

  private void notYet(Answer contact, String reason) {
    context
        .driver()
        .waitFor(
            Reports.describe(contact.report().getSelf())
                + " cannot admit this member yet: "
                + reason);
  }

  private void refused(Answer contact, String reason) {
    withdraw();
    context
        .driver()
        .fail(
            new StartException(
                "cannot join the cluster of %s: %s"
                    .formatted(Reports.describe(contact.report().getSelf()), reason)));
  }

  private static String names(List<Answer> answers) {
    return answers.stream()
        .map(Answer::report)
        .map(
            report ->
                Reports.describe(report.getSelf())
                    + (report.getClusterId() == 0
                        ? " (starting)"
                        : " (cluster %x)".formatted(report.getClusterId())))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
