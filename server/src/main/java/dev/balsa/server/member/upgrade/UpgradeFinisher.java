package dev.balsa.server.member.upgrade;

import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finishes an upgrade by raising the {@link ClusterFormat}, if every member supports the latest. As
 * a task, it keeps trying on behalf of {@code --balsa-finish-upgrade}.
 */
public final class UpgradeFinisher implements PeriodicTask {

  private static final Log LOG = Log.of(UpgradeFinisher.class);

  private final MemberApi member;
  private volatile String lastObstacles = "";

  public UpgradeFinisher(MemberApi member) {
    this.member = member;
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

  /** Whether the upgrade is unfinished. A member that lags behind may not know all members. */
  public boolean isNeeded() {
    var status = member.cluster().status();
    return member.cluster().format() != ClusterFormat.LATEST
        && status.hasLeader()
        && status.appliedIndex() >= status.committedIndex();
  }

  @Override
  public void run(TaskRun run) {
    Consumer<String> ended = run.awaiting(this::logChange);
    finish(member, ended, outcome -> ended.accept(lastObstacles));
  }

  private void logChange(String obstacles) {
    if (!obstacles.equals(lastObstacles)) {
      lastObstacles = obstacles;
      LOG.info("waiting to finish the upgrade: " + obstacles);
    }
  }
}
