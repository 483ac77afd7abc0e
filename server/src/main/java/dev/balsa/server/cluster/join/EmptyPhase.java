package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Proposal;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.cluster.join.JoinSecret.Proof;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.storage.directory.MemberFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A member without a log: it joins the cluster that answers, or founds one with the others. */
final class EmptyPhase implements Phase {

  private static final Log LOG = Log.of(EmptyPhase.class);

  private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long after the start, or after news from another member, the pauses are short. */
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final JoinContext context;
  private final JoinRules rules;
  private final KnownPeers known;
  private final BackupSearch backups;
  private final Application application;
  private final long founderId;

  /** The other members that data which were set aside here have known. */
  private final List<Peer> formerPeers;

  /** The reports of the last survey. */
  private List<Report> latest = List.of();

  private boolean listed;
  private boolean warnedOfShortList;
  private long newsNanos;

  EmptyPhase(JoinContext context, Backups backups, JoinRules rules) throws IOException {
    this.context = context;
    this.rules = rules;
    this.known = new KnownPeers(context.config().forgetNanos());
    this.backups = new BackupSearch(context, backups);
    this.application = new Application(context, rules);
    this.newsNanos = context.now();
    Stored stored = context.file().content();
    this.founderId =
        stored.getFounderId() != 0
            ? stored.getFounderId()
            : MemberIds.ofOther(context.environment().secrets("join-id").nextLong() | 1);
    this.formerPeers =
        JoinFile.formerPeers(context.directories()).stream()
            .filter(peer -> Collections.disjoint(peer.getUrlsList(), context.config().peerUrls()))
            .toList();
    for (Peer peer : stored.getAccepted().getParticipantsList()) {
      if (peer.getId() != founderId) {
        known.require(peer, false, newsNanos);
      }
    }
  }

  @Override
  public Report report() {
    Report.Builder report =
        context
            .report(founderId)
            .setHasData(backups.isRestoring())
            .setAccepted(context.file().content().getAccepted())
            .setListed(listed);
    backups.describe(report);
    return report.build();
  }

  @Override
  public long pauseNanos() {
    if (backups.isRestoring() || application.isPending()) {
      return Long.MAX_VALUE;
    }
    return context.now() - newsNanos < BUSY_NANOS ? SHORT_PAUSE_NANOS : LONG_PAUSE_NANOS;
  }

  @Override
  public Set<String> otherUrls() {
    return known.takeUrls();
  }

  @Override
  public void tick() {
    application.tick();
  }

  @Override
  public void onRequest(Request request, Proof proof, Consumer<Reply.Builder> reply) {
    Report caller = request.getFrom();
    if (isProven(proof) && !latest.contains(caller)) {
      if (caller.getHasData()) {
        known.require(caller.getSelf(), true, context.now());
      } else if (caller.getListed()) {
        known.hint(caller.getSelf());
      }
      newsNanos = context.now();
    }
    reply.accept(Reply.newBuilder());
  }

  private static boolean isProven(Proof proof) {
    return proof == Proof.VALID || proof == Proof.NOT_NEEDED;
  }

  @Override
  public void onSurvey(Survey.Result result) throws IOException {
    listed |= result.foundSelf();
    // A rebuilt member whose join list names only itself must not found a second cluster. Any
    // other list takes precedence, because the machine may have gone to another cluster.
    boolean seeksFormerPeers =
        result.foundSelf() && result.addresses() == 1 && !formerPeers.isEmpty();
    if (seeksFormerPeers) {
      formerPeers.forEach(known::hint);
    }
    List<Answer> answers = result.answers();
    latest = answers.stream().filter(each -> isProven(each.proof())).map(Answer::report).toList();
    List<String> missing = known.missingFrom(latest, context.now());
    for (Report report : latest) {
      if (Reports.isFounder(founderId, report.getFounding())) {
        found(report.getFounding());
        return;
      }
    }
    List<Answer> withData = answers.stream().filter(each -> each.report().getHasData()).toList();
    if (!withData.isEmpty()) {
      backups.invalidate();
      application.submit(report(), withData);
      return;
    }
    application.withdraw();
    backups.refresh();
    if (!seeksFormerPeers) {
      warnIfListIsShort(result);
    }
    String obstacle = obstacle(result, missing);
    if (seeksFormerPeers && !formerPeers.stream().allMatch(this::hasAnswered)) {
      waitFor(
          "the members that this one knew do not answer; to found a new cluster, move %s away and restart this member"
              .formatted(MemberFiles.text(context.directories().setAside())));
    } else if (obstacle.isEmpty()) {
      take(Founding.next(report(), latest, context.config().founders()), result);
    } else {
      waitFor(obstacle);
    }
  }

  /** No wait would help, so this does not have the delay of other reasons. */
  private void warnIfListIsShort(Survey.Result result) {
    JoinConfig config = context.config();
    if (result.foundSelf()
        && result.addresses() < config.founders()
        && config.mayFound()
        && !context.network().mayGrow()
        && !warnedOfShortList) {
      warnedOfShortList = true;
      LOG.warn(
          ("--balsa-join can never found a cluster: that takes %d members, and it leads to %d. To"
                  + " start alone, set --balsa-voters=1%s; otherwise list all members")
              .formatted(
                  config.founders(),
                  result.addresses(),
                  config.founders() == config.voters() ? "" : " and remove --balsa-founders"));
    }
  }

  private boolean isAlone(Survey.Result result) {
    return result.addresses() == 1 && context.config().voters() > 1;
  }

  private boolean hasAnswered(Peer peer) {
    return latest.stream()
        .anyMatch(each -> !Collections.disjoint(each.getSelf().getUrlsList(), peer.getUrlsList()));
  }

  /** Why this member may not consider a founding; empty if it may. */
  private String obstacle(Survey.Result result, List<String> missing) {
    List<String> silent = new ArrayList<>(result.silent());
    if (silent.isEmpty()) {
      silent.addAll(missing);
    }
    int addresses = result.addresses();
    if (!rules.allAnswered(addresses - silent.size(), addresses)) {
      return "a new one is founded only when every address answers that it is empty; no answer from "
          + String.join(", ", silent);
    }
    for (Answer answer : result.answers()) {
      if (!isProven(answer.proof())) {
        return Reports.describe(answer.report().getSelf())
            + (answer.proof() == Proof.MISSING ? " has no" : " has another")
            + " join secret; give all members the same --balsa-join-secret-file";
      }
    }
    return listed
        ? ""
        : "the join list does not lead to this member at %s, so it cannot found one"
            .formatted(String.join(" ", context.config().peerUrls()));
  }

  private void take(Founding.Step step, Survey.Result result) throws IOException {
    Stored stored = context.file().content();
    Proposal accepted = stored.getAccepted();
    switch (step) {
      case Founding.Wait(String reason) ->
          waitFor(
              result.foreign() == 0
                  ? reason + (isAlone(result) ? "; to start alone, set --balsa-voters=1" : "")
                  : "%s (ignoring %d with another --initial-cluster-token)"
                      .formatted(reason, result.foreign()));
      case Founding.Accept(Proposal proposal) -> {
        context.file().write(stored.toBuilder().setFounderId(founderId).setAccepted(proposal));
        waitFor("agreeing on the founders " + founders(proposal));
        if (!proposal.getParticipantsList().equals(accepted.getParticipantsList())) {
          context.driver().surveySoon();
        }
      }
      case Founding.Agreed _ when !Reports.isFounder(founderId, accepted) ->
          waitFor("it is being founded by " + founders(accepted));
      case Founding.Agreed _ when accepted.getRestore() -> {
        context.driver().waitFor("restoring a backup to found the cluster");
        backups.restore(Reports.member(accepted.getFounders(0)));
      }
      case Founding.Agreed _ -> found(accepted);
    }
  }

  /** The decision is durable before any other member hears of it. */
  private void found(Proposal proposal) throws IOException {
    application.withdraw();
    JoinFile file = context.file();
    file.write(
        file.content().toBuilder()
            .setFounderId(founderId)
            .setAccepted(proposal)
            .setDecided(true)
            .clearRecoveries() // of an admission that ended before the log was created
            .clearRestore()
            .setRequiresProof(context.config().secret().isSet()));
    LOG.info(
        "founding a cluster: all members were empty and accepted the same founders",
        "cluster-id",
        Long.toHexString(Reports.clusterId(proposal)),
        "member-id",
        Long.toHexString(founderId),
        "founders",
        founders(proposal));
    context.driver().start(Identity.founder(founderId, proposal), new StartingPhase(context));
  }

  private void waitFor(String reason) {
    context.driver().waitFor("no cluster found: " + reason);
  }

  private static String founders(Proposal proposal) {
    return proposal.getFoundersList().stream().map(Peer::getName).collect(Collectors.joining(", "));
  }
}
