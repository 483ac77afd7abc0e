package dev.balsa.server.member.space;

import dev.balsa.api.CompactionRequest;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;

/**
 * Proposes compactions by the rule that the operator has configured. Every member updates the state
 * of the rule, but only the leader proposes, so that a new leader continues where the old one
 * stopped.
 */
public final class AutoCompactor implements PeriodicTask {

  private static final Log LOG = Log.of(AutoCompactor.class);

  private final ReadApi reads;
  private final WriteApi writes;
  private final CompactionRule rule;

  public AutoCompactor(ReadApi reads, WriteApi writes, CompactionRule rule) {
    this.reads = reads;
    this.writes = writes;
    this.rule = rule;
  }

  @Override
  public void run(TaskRun run) {
    long nowNanos = run.nowNanos();
    long revision = rule.sample(nowNanos, reads.view().revision());
    if (revision <= 0 || !run.leads()) {
      return;
    }
    byte[] body = CompactionRequest.newBuilder().setRevision(revision).build().toByteArray();
    writes.propose(
        CommandKind.COMPACTION,
        body,
        Caller.SERVER,
        CommandReply.during(run, outcome -> ended(nowNanos, revision, outcome)));
  }

  private void ended(long startedNanos, long revision, CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed && failed.error() != EtcdError.COMPACTED) {
      // The rule will return a revision again at its next interval, so there is no retry here.
      LOG.warn("failed auto compaction", "revision", revision, "error", failed.error().text());
    } else {
      rule.compacted(startedNanos, revision);
      LOG.info("completed auto compaction", "revision", revision);
    }
  }
}
