package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.HistoryId;
import dev.balsa.server.member.Member;
import dev.balsa.server.platform.errors.StartException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the only voter of a cluster from serving beside a twin, see {@link TwinPolicy}. Agent only.
 *
 * <p>Such a member first reports that it is about to serve, and then surveys the join list. So of
 * two that start together, at least one sees the other. It gives way only before it serves, when
 * nothing can be written to it; one that serves already starts over.
 *
 * <p>A member that has given way with its data remembers that. Otherwise a supervisor would restart
 * it until its twin is down for a moment, and clients would alternate between the two.
 */
public final class TwinGuard {

  /** The kind of the notice that says why a member does not serve yet. */
  public static final String NOTICE = "twin";

  private final JoinContext context;
  private final Member member;
  private final ClusterView cluster;
  private final CompletableFuture<Void> mayServe;
  private boolean pending;
  private boolean watchful;

  TwinGuard(JoinContext context, Member member, CompletableFuture<Void> mayServe) {
    this.context = context;
    this.member = member;
    this.cluster = member.api().cluster();
    this.mayServe = mayServe;
  }

  /** Whether the member is ready, and waits for a survey without twins. */
  boolean isPending() {
    return pending;
  }

  /** Whether the member is the only voter, and a silent address may hide a twin. */
  boolean isWatchful() {
    return watchful;
  }

  boolean mayServe() {
    return mayServe.isDone();
  }

  /** Completes a report that has the members. */
  void describe(Report.Builder report) {
    report.setFoundingId(cluster.foundingId());
    report.setPending(pending && !member.failure().isDone());
    if (!mayServe.isDone() && TwinPolicy.isOnlyVoter(report.buildPartial())) {
      report.setHasLeader(false); // so that no member joins it
    }
  }

  /** Called when the member has applied its log. */
  void onReady(Report self) throws IOException {
    pending = TwinPolicy.isOnlyVoter(self) && !cluster.etcdMode().isOn();
    if (pending) {
      context.driver().surveyAnew();
    } else {
      serve();
    }
  }

  /**
   * Acts on a survey.
   *
   * @param twins the members of twins that have answered
   */
  void onSurvey(Report self, List<Report> twins, Survey.Result result) throws IOException {
    watchful = TwinPolicy.isOnlyVoter(self) && !result.silent().isEmpty();
    if (member.failure().isDone() || !(pending || mayServe.isDone())) {
      return;
    }
    Optional<Report> winner = twins.stream().filter(t -> TwinPolicy.yields(self, t)).findFirst();
    if (winner.isPresent()) {
      giveWay(self, winner.get());
    } else if (pending) {
      Optional<String> obstacle =
          twins.stream()
              .filter(twin -> TwinPolicy.leads(twin) || TwinPolicy.isOnlyVoter(twin))
              .map(twin -> describe(twin) + "; waiting for it to give way, or to be stopped")
              .findFirst()
              .or(() -> starting(result))
              .or(() -> doubt(result));
      if (obstacle.isPresent()) {
        cluster.health().notice(NOTICE, "clients are not served yet: " + obstacle.get());
      } else {
        serve();
      }
    }
  }

  /** Names a member that may be a twin, and has not opened its data yet. */
  private Optional<String> starting(Survey.Result result) {
    return result.answers().stream()
        .filter(answer -> context.trusts(answer.proof()))
        .map(Answer::report)
        .filter(other -> other.getHasData() && other.getClusterId() == 0)
        .filter(other -> !other.getStopped() && !other.getForcing())
        .map(Report::getSelf)
        .filter(other -> other.getId() == 0 || other.getId() == cluster.memberId())
        .map(other -> "waiting for " + Reports.describe(other) + " to start, which has data")
        .findFirst();
  }

  /** Why the twin for which this member once stopped may still exist. */
  private Optional<String> doubt(Survey.Result result) {
    if (!context.file().content().getContested() || context.config().forceNewCluster()) {
      return Optional.empty();
    }
    return result.answers().stream()
        .map(Answer::report)
        .filter(other -> other.getHasData() && !isFellow(other))
        .map(other -> Reports.describe(other.getSelf()) + " (it has data)")
        .findFirst()
        .or(() -> result.silent().stream().findFirst())
        .map(
            place ->
                ("this member has stopped for another founding of its cluster, which may still exist at"
                        + " %s. To keep this member's data, start the others with empty directories, or"
                        + " remove them from --balsa-join. To give the data up, move %s away")
                    .formatted(place, context.config().dataDir()));
  }

  private boolean isFellow(Report other) {
    long id = other.getSelf().getId();
    return id != cluster.memberId() && cluster.members().stream().anyMatch(each -> each.id() == id);
  }

  private void serve() throws IOException {
    pending = false;
    cluster.health().clear(NOTICE);
    mayServe.complete(null);
    context.file().write(context.file().content().toBuilder().setContested(false));
  }

  private void giveWay(Report self, Report twin) throws IOException {
    String found = describe(twin);
    IOException cause =
        pending
            ? new StartException(
                ("%s, and this member has data of its own (founding %s, revision %d); the two are"
                        + " never merged. To give these data up and join the other, move %s away and"
                        + " start again. To keep them, stop the other members, move their data away,"
                        + " and start all")
                    .formatted(
                        found,
                        HistoryId.format(self.getFoundingId()),
                        self.getRevision(),
                        context.config().dataDir()))
            : new RestartRequiredException(found);
    try {
      context.file().write(context.file().content().toBuilder().setContested(true));
    } finally {
      member.stop(cause);
    }
  }

  private static String describe(Report twin) {
    return "%s leads another founding of this cluster (founding %s, revision %d)"
        .formatted(
            Reports.describe(twin.getSelf()),
            HistoryId.format(twin.getFoundingId()),
            twin.getRevision());
  }
}
