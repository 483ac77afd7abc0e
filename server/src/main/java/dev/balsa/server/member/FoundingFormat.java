package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.FormatProto.Release;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * Raises the {@link ClusterFormat} of a new cluster. The first entries cannot do that, because
 * another founder may run etcd or an older release. So each founder asks the other members:
 *
 * <pre>
 *   one does not support the format       gives up; from now on this is an upgraded cluster
 *   one does not respond                  asks again
 *   most voters are founding, too         proposes the format
 *   otherwise                             gives up; it has started empty in an existing cluster
 * </pre>
 */
public final class FoundingFormat implements PeriodicTask {

  private final LocalClusterView cluster;
  private final WriteApi writes;
  private final PeerLink peers;
  private final MarkerFile mark;

  /** The value of the mark. */
  private volatile int wanted;

  private volatile boolean givenUp;

  // Node agent only.
  private Long askedNanos;
  private long connectedWhenAsked = -1;

  /**
   * @param wanted the value of the mark
   */
  FoundingFormat(
      LocalClusterView cluster, WriteApi writes, PeerLink peers, MarkerFile mark, int wanted) {
    this.cluster = cluster;
    this.writes = writes;
    this.peers = peers;
    this.mark = mark;
    this.wanted = wanted;
  }

  /** The format that this member wants for its new cluster; 0 if that is settled. Any thread. */
  int wanted() {
    return wanted;
  }

  /** Whether the format of a new cluster is not settled yet. */
  public boolean isPending() {
    return wanted != 0;
  }

  /**
   * A leader acts without delay, so a member without peers has the format before it is ready. The
   * followers wait, so that they act only if the leader is no founder of this release.
   */
  @Override
  public void run(TaskRun run) {
    if (givenUp || cluster.format() >= wanted || cluster.etcdMode().beganWithEtcd()) {
      settle();
      return;
    }
    if (askedNanos == null || !cluster.status().hasLeader()) {
      askedNanos = run.nowNanos();
    }
    if (run.nowNanos() - askedNanos >= cluster.config().node().electionNanos()) {
      askedNanos = run.nowNanos();
      ask(run);
    } else if (run.leads() && !cluster.members().isEmpty() && !cluster.isEtcdLog()) {
      long connected = cluster.members().stream().filter(m -> peers.isConnected(m.id())).count();
      if (connected != connectedWhenAsked) {
        connectedWhenAsked = connected;
        ask(run);
      }
    }
  }

  private void ask(TaskRun run) {
    ConsensusStatus status = cluster.status();
    if (status.leader() || status.appliedIndex() >= status.committedIndex()) { // knows the members
      MemberStatus.ofOthers(
          cluster,
          id -> peers.isConnected(id) ? peers.queriesTo(id) : PeerQueryService.UNREACHABLE,
          run.awaiting(this::decide));
    }
  }

  private void decide(Map<Long, StatusResponse> responses) {
    int format = wanted;
    List<MemberInfo> members = cluster.members();
    boolean complete = members.stream().anyMatch(member -> member.id() == cluster.memberId());
    int margin = 0; // voters that are founding, less those that are not
    for (MemberInfo member : members) {
      boolean founding = member.id() == cluster.memberId();
      StatusResponse response = responses.get(member.id());
      if (response != null) {
        Release release = ReleaseReport.of(response);
        founding = release.getFoundingFormat() >= format;
        givenUp = givenUp || release.getSupportedFormat() < format;
      } else if (!founding) {
        complete = false;
      }
      margin += member.learner() ? 0 : founding ? 1 : -1;
    }
    if (givenUp || !complete || cluster.format() >= format) {
      return;
    } else if (margin > 0) { // a lost proposal is repeated after the next round
      writes.propose(CommandKind.RAISE_FORMAT, ClusterFormat.command(format), outcome -> {});
    } else {
      givenUp = true;
    }
  }

  /** Blocks for a sync, once in the life of a founder. */
  private void settle() {
    try {
      mark.setNumber(0);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the founding mark: " + e.getMessage(), e);
    }
    wanted = 0;
  }
}
