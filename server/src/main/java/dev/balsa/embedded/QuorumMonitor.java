package dev.balsa.embedded;

import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.HostLog;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells the application's log and clients when its member has no quorum with the members in other
 * processes, and which of them are missing. Thread-safe.
 */
final class QuorumMonitor {

  /** A shorter loss, as when all instances stop together, is not reported. */
  private static final Duration GRACE = Duration.ofMillis(900);

  private final EmbeddedSettings settings;
  private final MemberMonitor member;

  /** When the quorum was found missing, on the monotonic clock; null while it is not. */
  private volatile Long lostAtNanos;

  /** Used only by the thread that checks. */
  private boolean reported;

  QuorumMonitor(EmbeddedSettings settings, MemberMonitor member) {
    this.settings = settings;
    this.member = member;
  }

  /** Called about once a second, by the member's supervisor. */
  void check() {
    if (!settings.hasRemoteMembers()) {
      return;
    }
    if (settings.log() instanceof HostLog log) {
      log.reportCounts();
    }
    Optional<ClusterStatus> status = member.localStatus();
    Optional<String> loss = status.flatMap(QuorumMonitor::describeLoss);
    if (loss.isPresent()) {
      long now = SystemEnvironment.SYSTEM_CLOCK.nanoTime();
      long since = Objects.requireNonNullElse(lostAtNanos, now);
      lostAtNanos = since;
      if (!reported && now - since >= GRACE.toNanos()) {
        reported = true;
        Log.write(
            settings.log(), Level.ERROR, loss.get() + "; writes, locks and consistent reads fail");
      }
      return;
    }
    lostAtNanos = null;
    if (reported && status.isPresent() && status.get().getLeader() != 0) {
      reported = false;
      Log.write(settings.log(), Level.INFO, "the cluster has a quorum again");
    }
  }

  /** Describes the loss of the quorum; cheap while there is none. */
  Optional<String> loss() {
    return lostAtNanos == null
        ? Optional.empty()
        : member.localStatus().flatMap(QuorumMonitor::describeLoss);
  }

  /** A member that reaches only the leader has a quorum through it. */
  private static Optional<String> describeLoss(ClusterStatus status) {
    List<ClusterStatus.Member> voters =
        status.getMembersList().stream().filter(each -> each.getRole().equals("voter")).toList();
    List<ClusterStatus.Member> missing =
        voters.stream().filter(each -> !each.getReachable() || each.getLost()).toList();
    boolean led =
        voters.stream().anyMatch(each -> each.getId() == status.getLeader() && each.getReachable());
    if (led || status.getFailuresTolerated() >= 0) {
      return Optional.empty();
    }
    boolean votes = voters.stream().anyMatch(each -> each.getId() == status.getMemberId());
    return Optional.of(
        "no quorum: %s%d of %d voters available, %d needed; missing: %s"
            .formatted(
                votes ? "" : "this member has no vote; ",
                voters.size() - missing.size(),
                voters.size(),
                voters.size() / 2 + 1,
                missing.stream().map(QuorumMonitor::describe).collect(Collectors.joining(", "))));
  }

  private static String describe(ClusterStatus.Member missing) {
    return "%s at %s (%s)"
        .formatted(
            missing.getName().isEmpty() ? Long.toHexString(missing.getId()) : missing.getName(),
            String.join(",", missing.getPeerUrlsList()),
            missing.getHealth());
  }
}
