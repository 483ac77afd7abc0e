package dev.balsa.server.member;

import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.RevisionRaise;

/**
 * Proposes the {@link RevisionRaise} of a cluster whose members were restored separately, or that
 * begins on temporary storage. It runs on the leader, and no member serves a client until it has
 * applied the command.
 */
public final class RestoredRevision implements PeriodicTask {

  private final LocalClusterView cluster;
  private final WriteApi writes;
  private final Clock clock;
  private final RevisionRaise.Due due;

  RestoredRevision(LocalClusterView cluster, WriteApi writes, Clock clock) {
    this.cluster = cluster;
    this.writes = writes;
    this.clock = clock;
    this.due =
        cluster.config().membership().beginsRaised()
            ? new RevisionRaise.Due(1, 0)
            : RevisionRaise.Due.in(cluster.state().store());
  }

  /** Whether the revision is still the first one. Members of etcd would skip the command. */
  public boolean isPending() {
    return cluster.state().store().view().revision() == due.at() && !cluster.etcdMode().isOn();
  }

  @Override
  public void run(TaskRun run) {
    writes.propose(
        CommandKind.RAISE_REVISION_TO,
        due.command(clock.wallMicros()).toByteArray(),
        CommandReply.during(run, _ -> {})); // a lost proposal is repeated by the next run
  }
}
