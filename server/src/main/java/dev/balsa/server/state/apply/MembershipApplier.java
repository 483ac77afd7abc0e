package dev.balsa.server.state.apply;

import dev.balsa.raft.ConfChange;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.server.platform.errors.EtcdError;
import java.io.IOException;
import java.util.List;

/**
 * Applies configuration entries to the replicated member list. Apply thread only.
 *
 * @param rules the rules with which the log began
 */
public record MembershipApplier(ClusterState cluster, ApplyRules rules) {

  /**
   * The result of a configuration entry.
   *
   * @param change the change for Raft; for member 0, so without effect, if the rules refused it
   * @param members the configuration that Raft must have afterwards
   * @param applied the outcome for the client
   */
  public record Result(ConfChange change, Members members, AppliedEntry applied) {}

  /**
   * Applies an entry, or refuses it by the rules of membership. Must be called only once per entry,
   * because it changes the member list that entries are checked against.
   *
   * @throws IOException if the entry holds no membership change that this version knows
   */
  public Result apply(Entry entry) throws IOException {
    if (entry.type() == EntryType.CONF_CHANGE_V2 && !cluster.rulesInForce(rules).ofEtcd()) {
      return applyAutomatic(entry);
    } else if (entry.type() != EntryType.CONF_CHANGE || entry.sizeBytes() == 0) {
      throw new IOException(
          "entry " + entry + " changes several members at once, which is not supported");
    }
    ConfChangeCodec.Decoded change = ConfChangeCodec.decode(entry.data());
    ConfChange forRaft = ConfChange.of(change.type(), change.memberId());
    MemberJson.Context context = cluster.rulesInForce(rules).withLearnerLimit(change.subject());
    EtcdError refused = cluster.check(change, context);
    if (refused != null) {
      ConfChange withoutEffect = ConfChange.of(change.type(), 0);
      return result(withoutEffect, change.requestId(), new CommandOutcome.Failed(refused));
    }
    cluster.apply(change, context);
    CommandOutcome changed =
        new CommandOutcome.MembersChanged(change.memberId(), cluster.snapshot().members());
    return result(forRaft, change.requestId(), changed);
  }

  private Result applyAutomatic(Entry entry) throws IOException {
    AutopilotRules.Verdict verdict = cluster.applyAutomatic(entry.data());
    CommandOutcome outcome =
        verdict.error() == null
            ? new CommandOutcome.MembersChanged(verdict.memberId(), cluster.snapshot().members())
            : new CommandOutcome.Failed(verdict.error());
    return result(verdict.forRaft(), verdict.requestId(), outcome);
  }

  private Result result(ConfChange forRaft, long requestId, CommandOutcome outcome) {
    AppliedEntry applied = new AppliedEntry(requestId, null, outcome, List.of(), 0);
    return new Result(forRaft, cluster.configuration(), applied);
  }
}
