package dev.balsa.server.member;

import dev.balsa.raft.node.Proposal;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberProfile;
import dev.balsa.server.state.apply.MemberProfile.Stage;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Keeps this member's profile in a self-managing cluster up to date, and announces a graceful stop
 * with it. The announcement goes through the log, so that no later entry can promote a member that
 * is stopping, however many stop at once.
 */
public final class ProfilePublisher implements PeriodicTask {

  private static final Log LOG = Log.of(ProfilePublisher.class);

  /**
   * The longest that a stopping member waits for the leader: enough for a few elections under
   * overload, and half of the time after which Kubernetes kills it.
   */
  private static final long RETIRE_NANOS = 15_000_000_000L;

  private final LocalClusterView cluster;
  private final LocalWrites writes;
  private final PeerLink peers;
  private final BooleanSupplier isReady;
  private final MemberProfile running;
  private final CompletableFuture<Void> retired = new CompletableFuture<>();
  private volatile boolean retiring;

  // Node agent only.
  private MemberProfile proposed;
  private long proposedNanos;
  private Long retiringSinceNanos;

  /**
   * @param isReady whether the member has caught up since its start
   */
  ProfilePublisher(
      LocalClusterView cluster, LocalWrites writes, PeerLink peers, BooleanSupplier isReady) {
    this.cluster = cluster;
    this.writes = writes;
    this.peers = peers;
    this.isReady = isReady;
    AutopilotConfig config = cluster.config().membership().autopilot();
    running = MemberProfile.running(cluster.zone(), config.enabled(), config.ephemeral());
  }

  /** See {@link Member#retire}. Any thread. */
  CompletableFuture<Void> retire() {
    if (cluster.autopilot().enabled() && !cluster.node().isStopped()) {
      retiring = true;
    } else {
      retired.complete(null);
    }
    return retired;
  }

  /** Whether this process has begun to stop. Any thread. */
  boolean isRetiring() {
    return retiring;
  }

  @Override
  public void run(TaskRun run) {
    ClusterSnapshot now = cluster.state().cluster().snapshot();
    if (retiring && (retired.isDone() || isOver(now, run.nowNanos()))) {
      retired.complete(null);
    } else if (now.autopilot().enabled() && (retiring || isReady.getAsBoolean())) {
      publish(now.autopilot(), run.nowNanos());
    }
  }

  /** A proposal may get lost, and publishing twice does no harm. */
  private void publish(AutopilotState state, long nowNanos) {
    MemberProfile wanted = retiring ? running.at(Stage.STOPPING) : running;
    MemberProfile stored = state.profiles().get(cluster.memberId());
    if (wanted.equals(stored) || (retiring && running.at(Stage.RELEASED).equals(stored))) {
      proposed = null;
      return;
    }
    boolean isDue =
        !wanted.equals(proposed)
            || nowNanos - proposedNanos >= cluster.config().node().electionNanos();
    if (isDue && cluster.status().hasLeader()) {
      proposed = wanted;
      proposedNanos = nowNanos;
      var update =
          Update.newBuilder().setPublish(AutopilotCodec.toWire(cluster.memberId(), wanted));
      writes.proposeUpdate(update, Proposal.ANY_TERM, outcome -> {});
    }
  }

  private boolean isOver(ClusterSnapshot now, long nowNanos) {
    AutopilotState state = now.autopilot();
    if (retiringSinceNanos == null) {
      retiringSinceNanos = nowNanos;
    }
    if (nowNanos - retiringSinceNanos >= RETIRE_NANOS) {
      LOG.warn("the cluster did not complete this member's handover in time; stopping anyway");
      return true;
    } else if (!reachesQuorum(now.members())) {
      LOG.info("stopping without a handover, because a majority of the voters is unreachable");
      return true;
    }
    boolean released = state.profile(cluster.memberId()).stage() == Stage.RELEASED;
    return now.removed().contains(cluster.memberId())
        || (!state.isSwapping() && (released || !state.enabled() || state.paused()));
  }

  private boolean reachesQuorum(List<MemberInfo> members) {
    long self = cluster.memberId();
    long leader = cluster.status().leaderId();
    List<MemberInfo> voters = members.stream().filter(member -> !member.learner()).toList();
    long connected =
        voters.stream().filter(each -> each.id() == self || peers.isConnected(each.id())).count();
    return connected > voters.size() / 2
        || (leader != 0 && leader != self && peers.isConnected(leader));
  }
}
