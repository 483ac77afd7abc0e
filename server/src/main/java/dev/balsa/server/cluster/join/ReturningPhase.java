package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Recovery;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.StartProblem;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A member with a log asks the others before it starts, because its start could split the cluster:
 * it has {@code --force-new-cluster}, or its data are at another address and may be a copy.
 */
final class ReturningPhase implements Phase {
  private static final Log LOG = Log.of(ReturningPhase.class);
  private static final String AGAIN =
      "remove the flag; it acts again only after a start without it";

  private final JoinContext context;
  private final boolean forcing;
  private final long beganNanos;

  /** When a survey last showed a reason not to force. */
  private long obstacleNanos;

  private int quietSurveys;

  private ReturningPhase(JoinContext context, boolean forcing) {
    this.context = context;
    this.forcing = forcing;
    this.beganNanos = context.now();
    this.obstacleNanos = beganNanos;
  }

  /** The phase for a member with a log, if it needs one. */
  static Optional<Phase> ifNeeded(JoinContext context) throws IOException {
    Stored stored = context.file().content();
    boolean flag = context.config().forceNewCluster();
    if (!flag) {
      context.file().write(stored.toBuilder().setForceUsed(false));
    } else if (stored.getForceUsed()) {
      warnOfLeftFlag();
    }
    boolean forcing = flag && !stored.getForceUsed();

    boolean moved =
        stored.getUrlsCount() > 0 && !stored.getUrlsList().equals(context.config().peerUrls());
    return forcing || (moved && !stored.getRemoved())
        ? Optional.of(new ReturningPhase(context, forcing))
        : Optional.empty();
  }

  /** A member without a log has nothing to force, neither now nor on the data that it will get. */
  static void disarmFlag(JoinContext context) throws IOException {
    if (context.config().forceNewCluster()) {
      warnOfLeftFlag();
      context.file().write(context.file().content().toBuilder().setForceUsed(true));
    }
  }

  private static void warnOfLeftFlag() {
    LOG.warn("ignoring --force-new-cluster, which is left from an earlier start: " + AGAIN);
  }

  @Override
  public Report report() {
    return new StartingPhase(context).report().toBuilder().setForcing(forcing).build();
  }

  @Override
  public long pauseNanos() {
    return TimeUnit.MILLISECONDS.toNanos(250);
  }

  @Override
  public boolean isPatient() {
    return forcing;
  }

  @Override
  public Set<String> otherUrls() {
    return new TreeSet<>(context.file().content().getUrlsList());
  }

  @Override
  public void onSurvey(Survey.Result result) throws IOException {
    Stored stored = context.file().content();
    List<Answer> answers =
        result.answers().stream().filter(each -> mayBeOfThisCluster(each.report())).toList();
    for (Answer answer : answers) {
      Report other = answer.report();
      if (context.trusts(answer.proof())
          && other.getMembersCount() > 0
          && other.getSelf().getId() == stored.getMemberId()) {
        LOG.error("this member is running already: " + Reports.describe(other.getSelf()));
        context.directories().markDuplicate(true);
        context
            .driver()
            .fail(new StartException(StartProblem.DUPLICATE.text(context.directories())));
        return;
      }
    }
    if (forcing) {
      considerForce(answers.stream().map(Answer::report).toList());
    } else {
      start(false);
    }
  }

  /** The ID is 0 while a member starts, and before its first start with a join list. */
  private boolean mayBeOfThisCluster(Report other) {
    long own = context.file().content().getClusterId();
    return other.getHasData()
        && (own == 0 || other.getClusterId() == 0 || other.getClusterId() == own);
  }

  private void considerForce(List<Report> others) throws IOException {
    Optional<Report> led = others.stream().filter(Report::getHasLeader).findFirst();
    // A follower reports a dead leader until its election timeout.
    if (led.isPresent() && context.now() - beganNanos >= RemovalPolicy.SETTLE_NANOS) {
      LOG.error(
          "refusing --force-new-cluster, because the cluster has a leader: " + AGAIN,
          "answered-by",
          Reports.describe(led.get().getSelf()));
      context.file().write(context.file().content().toBuilder().setForceUsed(true));
      start(false);
      return;
    }
    String obstacle = led.isPresent() ? "the cluster seems to have a leader" : obstacle(others);
    if (!obstacle.isEmpty()) {
      obstacleNanos = context.now();
      quietSurveys = 0;
      context.driver().waitFor("--force-new-cluster waits: " + obstacle);
    } else if (++quietSurveys > 1 && context.now() - obstacleNanos >= RemovalPolicy.SETTLE_NANOS) {
      force();
    } else {
      context.driver().waitFor("--force-new-cluster waits: making sure that no leader answers");
    }
  }

  private static String obstacle(List<Report> others) {
    for (Report other : others) {
      if (other.getForcing() || Lineage.isRecovering(other)) {
        return Reports.describe(other.getSelf())
            + " has the flag, too; keep it only on the survivor with the highest index";
      } else if (RemovalPolicy.isMajority(other.getMembersList(), other, others)) {
        return "a majority of the voters answers and can elect a leader; if it cannot, stop them";
      }
    }
    return "";
  }

  /** The record comes first, so that no member hears of its removal without it. */
  private void force() throws IOException {
    Stored stored = context.file().content();
    long id = context.environment().secrets("join-recovery").nextLong();
    context
        .file()
        .write(
            stored.toBuilder()
                .setRemoved(false)
                .clearRecoveries()
                .addAllRecoveries(finished(stored))
                .addRecoveries(Recovery.newBuilder().setId(id).setSurvivor(stored.getMemberId())));
    start(true);
  }

  private static List<Recovery> finished(Stored stored) {
    return stored.getRecoveriesList().stream().filter(each -> each.getRevision() != 0).toList();
  }

  /**
   * Completes the record of a recovery once its member is ready, or drops the record if a crash has
   * kept the flag from acting.
   *
   * @param alone whether the member is the only one
   * @param last the last revision that it shares with the lost cluster
   * @param first the higher one with which it goes on
   */
  static void finishRecovery(JoinContext context, boolean alone, long last, long first)
      throws IOException {
    Stored stored = context.file().content();
    Stored.Builder next = stored.toBuilder().clearRecoveries().addAllRecoveries(finished(stored));
    for (Recovery each : stored.getRecoveriesList()) {
      if (each.getRevision() == 0 && alone) {
        next.addRecoveries(
                each.toBuilder()
                    .setSurvivor(stored.getMemberId())
                    .setRevision(last)
                    .setFirstRevision(first))
            .setForceUsed(context.config().forceNewCluster());
      }
    }
    context.file().write(next);
  }

  private void start(boolean forces) {
    Stored stored = context.file().content();
    if (stored.getRemoved()) {
      context.driver().fail(new RestartRequiredException("this member was removed"));
    } else {
      context.driver().start(Identity.returning(stored, forces), new StartingPhase(context));
    }
  }
}
