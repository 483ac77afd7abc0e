package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.raft.Entry;
import dev.balsa.raft.Message;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Proposes the {@link RevisionRaise} of a cluster whose members were restored separately. A member
 * serves no client until it has applied that, or has found a member that could not apply it.
 */
public final class RestoredRevision implements PeriodicTask {

  private static final Log LOG = Log.of(RestoredRevision.class);

  /** Followers propose only if the leader has not, because it knows best who is connected. */
  private static final int FOLLOWER_ELECTION_TIMEOUTS = 3;

  private final LocalClusterView cluster;
  private final WriteApi writes;
  private final PeerLink peers;
  private final Clock clock;
  private final long dueAt;

  /** The members that have reported that they can apply the command. */
  private final Set<Long> capable = ConcurrentHashMap.newKeySet();

  private volatile boolean givenUp;

  /** Whether a message was dropped since the members were last asked. */
  private volatile boolean dropped;

  /** Since when there is a leader; null while there is none. Node agent only. */
  private Long ledSinceNanos;

  RestoredRevision(LocalClusterView cluster, WriteApi writes, PeerLink peers, Clock clock) {
    this.cluster = cluster;
    this.writes = writes;
    this.peers = peers;
    this.clock = clock;
    this.dueAt = RevisionRaise.dueAt(cluster.state().store());
  }

  /** Whether the revision is still the one that the restore has left. */
  public boolean isPending() {
    return !givenUp && cluster.state().store().view().revision() == dueAt;
  }

  /** Whether the other members have to be asked for their release. */
  public boolean isNeeded() {
    return dropped || isPending();
  }

  /**
   * Whether a message may be sent. A member that connects after the proposal may run an earlier
   * release, and would stop at the command. Raft repeats the entry, or later sends a snapshot.
   */
  boolean maySend(Message message) {
    if (dueAt != 0 && !capable.contains(message.to())) {
      for (Entry entry : message.entries()) {
        if (RevisionRaise.isCommand(entry.data())) {
          dropped = true;
          return false;
        }
      }
    }
    return true;
  }

  @Override
  public void run(TaskRun run) {
    if (!cluster.status().hasLeader()) {
      ledSinceNanos = null;
      return;
    } else if (ledSinceNanos == null) {
      ledSinceNanos = run.nowNanos();
    }
    long delayNanos = FOLLOWER_ELECTION_TIMEOUTS * cluster.config().node().electionNanos();
    boolean proposes = run.leads() || run.nowNanos() - ledSinceNanos >= delayNanos;
    MemberStatus.ofOthers(
        cluster,
        id -> peers.isConnected(id) ? peers.queriesTo(id) : PeerQueryService.UNREACHABLE,
        run.awaiting(responses -> decide(run, responses, proposes)));
  }

  private void decide(TaskRun run, Map<Long, StatusResponse> responses, boolean proposes) {
    dropped = false;
    responses.forEach(
        (id, status) -> {
          if (ReleaseReport.of(status).getRaisesRevision()) {
            capable.add(id);
          } else {
            capable.remove(id);
          }
        });
    if (!isPending()) {
      return;
    } else if (!capable.containsAll(responses.keySet())) {
      givenUp = true;
      LOG.warn(
          "a member runs an earlier release, so the restored revision is not raised again; if this"
              + " backup was restored before, revisions may repeat");
    } else if (proposes && allConnectedAreIn(responses)) {
      RaiseRevision command =
          RaiseRevision.newBuilder().setWallMicros(clock.wallMicros()).setOnlyAt(dueAt).build();
      writes.propose(
          CommandKind.RAISE_REVISION,
          command.toByteArray(),
          CommandReply.during(run, outcome -> {})); // a lost proposal is repeated by the next run
    }
  }

  private boolean allConnectedAreIn(Map<Long, StatusResponse> responses) {
    return cluster.members().stream()
        .filter(member -> member.id() != cluster.memberId() && peers.isConnected(member.id()))
        .allMatch(member -> responses.containsKey(member.id()));
  }
}
