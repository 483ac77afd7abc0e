package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A member with damaged data. It takes no part in Raft, prevents any founding, and waits until
 * {@link DamagePolicy} lets it start again without these data.
 */
final class DamagedPhase implements Phase {
  private static final Log LOG = Log.of(DamagedPhase.class);

  private final JoinContext context;
  private final String damage;
  private final RebuildHistory history;

  /** The peer URLs in the member lists of the last survey. */
  private final Set<String> known = new TreeSet<>();

  private List<Duration> rebuilds;

  /**
   * @param damage its summary
   */
  DamagedPhase(JoinContext context, String damage) throws IOException {
    this.context = context;
    this.damage = damage;
    history =
        new RebuildHistory(
            context.environment().disk(),
            context.config().dataDir(),
            context.environment().clock());
    rebuilds = history.recent();
    waitFor("looking for the other members");
  }

  @Override
  public Report report() {
    Stored stored = context.file().content();
    return context
        .report(stored.getMemberId())
        .setHasData(true)
        .setClusterId(stored.getClusterId())
        .setDamage(damage)
        .setStopped(true)
        .setBadDisk(DamagePolicy.givesUp(rebuilds))
        .build();
  }

  @Override
  public long pauseNanos() {
    return TimeUnit.MILLISECONDS.toNanos(500);
  }

  @Override
  public void onSurvey(Survey.Result result) throws IOException {
    List<Reply> replies =
        result.answers().stream()
            .filter(each -> context.trusts(each.proof()))
            .map(Answer::reply)
            .toList();
    replies.forEach(
        reply ->
            reply.getFrom().getMembersList().forEach(each -> known.addAll(each.getUrlsList())));
    rebuilds = history.recent();
    switch (RebuildSurvey.next(report(), replies, rebuilds)) {
      case RebuildSurvey.Wait(String reason) -> waitFor(reason);
      case RebuildSurvey.StayOut _ -> context.driver().fail(new MemberRemovedException());
      case RebuildSurvey.SetAside _ -> setAside();
    }
  }

  private void setAside() throws IOException {
    LOG.warn(
        "this member will set its damaged data aside and join anew: the cluster has a leader and"
            + " a majority of undamaged voters without it",
        "member-id",
        Long.toHexString(context.file().content().getMemberId()),
        "damage",
        damage);
    history.add();
    context.moves().orderSetAsideDamaged();
    context.driver().fail(new RestartRequiredException("this member is rebuilt"));
  }

  /** The voters need not be in the join list. */
  @Override
  public Set<String> otherUrls() {
    Set<String> urls = context.file().peerUrls();
    urls.addAll(known);
    known.clear();
    return urls;
  }

  private void waitFor(String reason) {
    context.driver().waitFor("this member has stopped because " + damage + "; " + reason);
  }
}
