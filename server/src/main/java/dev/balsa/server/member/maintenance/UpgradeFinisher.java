package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeriodicTask;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finishes an upgrade by raising the {@link ClusterFormat}, if every member supports the latest. As
 * a task, it keeps trying on behalf of {@code --balsa-finish-upgrade}.
 */
public final class UpgradeFinisher implements PeriodicTask {

  private static final Log LOG = Log.of(UpgradeFinisher.class);

  private final MemberApi member;
  private final long intervalNanos;
  private long nextNanos;
  private volatile boolean inProgress;
  private volatile String lastObstacles = "";

  private UpgradeFinisher(MemberApi member, long intervalNanos, long nowNanos) {
    this.member = member;
    this.intervalNanos = intervalNanos;
    this.nextNanos = nowNanos;
  }

  /** Returns a member's tasks with this one. */
  public static PeriodicTask.Factory addedTo(PeriodicTask.Factory others) {
    return (member, peers, version, config, clock) -> {
      List<PeriodicTask> tasks = new ArrayList<>(others.of(member, peers, version, config, clock));
      tasks.add(
          new UpgradeFinisher(
              member, config.electionTicks() * config.tickNanos(), clock.nanoTime()));
      return tasks;
    };
  }

  /**
   * Asks every member, observers too, and then proposes the format. One of the callbacks is called,
   * on any thread.
   *
   * @param refused receives what the operator has to do first
   */
  public static void finish(MemberApi member, Consumer<String> refused, CommandReply reply) {
    if (member.cluster().isEtcdLog()) {
      refused.accept("the move from etcd is unfinished: run balsactl finish-move first");
      return;
    }
    member
        .membership()
        .queryClusterStatus(
            status -> {
              String obstacles =
                  status.getMembersList().stream()
                      .filter(each -> each.getSupportedFormat() < ClusterFormat.LATEST)
                      .map(UpgradeFinisher::obstacle)
                      .collect(Collectors.joining("; "));
              if (obstacles.isEmpty()) {
                byte[] body = ClusterFormat.command(ClusterFormat.LATEST);
                member.writes().propose(CommandKind.RAISE_FORMAT, body, reply);
              } else {
                refused.accept(obstacles);
              }
            });
  }

  private static String obstacle(ClusterStatus.Member member) {
    return "member %x (%s) %s"
        .formatted(
            member.getId(),
            member.getName().isEmpty()
                ? String.join(",", member.getPeerUrlsList())
                : member.getName(),
            member.getSupportedFormat() == 0
                ? "does not respond: start it, or remove it"
                : "runs an older release: upgrade it");
  }

  @Override
  public void tick(long nowNanos, boolean leads) {
    if (inProgress
        || nowNanos - nextNanos < 0
        || member.cluster().format() == ClusterFormat.LATEST) {
      return;
    }
    nextNanos = nowNanos + intervalNanos;
    // A member that lags behind may not know all members.
    var status = member.cluster().status();
    if (status.hasLeader() && status.appliedIndex() >= status.committedIndex()) {
      inProgress = true;
      finish(member, this::refused, outcome -> inProgress = false);
    }
  }

  private void refused(String obstacles) {
    if (!obstacles.equals(lastObstacles)) {
      lastObstacles = obstacles;
      LOG.info("waiting to finish the upgrade: " + obstacles);
    }
    inProgress = false;
  }
}
