package dev.balsa.server.member;

import dev.balsa.api.WriteId;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.node.Proposal;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.member.heap.CoordinationWrites;
import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.KeptValues;
import dev.balsa.server.state.apply.OpDecoder;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Encodes commands as log entries and proposes them; refuses those that exceed a limit. */
final class LocalWrites implements WriteApi {

  private final RaftNode<CommandOutcome, View> node;
  private final ClusterView cluster;
  private final Store store;
  private final NodeConfig config;
  private final QuotaGuard quota;
  private final BooleanSupplier freeingSpace;
  private final HeapGuard heap;
  private final OwnCommandListener ownCommands;
  private volatile LongPredicate makesRoom = costBytes -> false;

  LocalWrites(
      RaftNode<CommandOutcome, View> node,
      ClusterView cluster,
      Store store,
      NodeConfig config,
      QuotaGuard quota,
      BooleanSupplier freeingSpace,
      HeapGuard heap,
      OwnCommandListener ownCommands) {
    this.node = node;
    this.cluster = cluster;
    this.store = store;
    this.config = config;
    this.quota = quota;
    this.freeingSpace = freeingSpace;
    this.heap = heap;
    this.ownCommands = ownCommands;
  }

  @Override
  public long nextRequestId() {
    return node.nextRequestId();
  }

  @Override
  public EtcdError quotaError(CommandKind kind, byte[] body, long costBytes) {
    boolean alarmed = !cluster.alarms().isEmpty();
    EtcdError refusal = reserve(kind, body, costBytes, alarmed);
    if (refusal == null && alarmed) {
      quota.release(costBytes); // the alarm will refuse the write, so it takes no space
    }
    return refusal;
  }

  private EtcdError reserve(CommandKind kind, byte[] body, long costBytes, boolean alarmed) {
    if (quota.reserve(costBytes)) {
      return null;
    } else if (quota.keepsReserve()
        && CoordinationWrites.isSmall(kind, body, store.view())
        && quota.reserveForCoordination(costBytes)) {
      return null;
    } else if (quota.keepsReserve()
        && CoordinationWrites.finishesTask(kind, body)
        && quota.reserveForResult(costBytes)) {
      return null;
    } else if (makesRoom.test(costBytes)) {
      return EtcdError.REQUEST_TOO_MANY_REQUESTS;
    } else if (!alarmed && freeingSpace.getAsBoolean()) {
      // An alarm lasts, so it must not rest on a size from before a compaction.
      return quota.reserveAfterReading(costBytes) ? null : EtcdError.REQUEST_TOO_MANY_REQUESTS;
    }
    return quota.admits(costBytes, cluster, this) ? null : EtcdError.NO_SPACE;
  }

  @Override
  public void beforeAlarm(LongPredicate makesRoom) {
    this.makesRoom = makesRoom;
  }

  @Override
  public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
    propose(kind, body, caller, Proposal.ANY_TERM, reply);
  }

  /**
   * Puts a command into the log if this member leads in the given term, without forwarding it.
   *
   * @param leaderTerm {@link Proposal#ANY_TERM} if any leader may do it
   */
  void propose(
      CommandKind kind, byte[] body, Caller caller, long leaderTerm, CommandReply callback) {
    propose(kind, body, caller, leaderTerm, null, callback);
  }

  /** Likewise, unless the command is {@linkplain Proposal#isObsolete obsolete} by its turn. */
  void propose(
      CommandKind kind,
      byte[] body,
      Caller caller,
      long leaderTerm,
      Predicate<List<Entry>> isObsolete,
      CommandReply callback) {
    CommandReply reply =
        caller.equals(Caller.SERVER) ? ownCommands.wrap(kind, body, callback) : callback;
    if (applyLag() > config.maxApplyLag()) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_MANY_REQUESTS));
      return;
    }
    EtcdError fault = cluster.etcdMode().rules().faultOfRequest(kind, body, store.view());
    if (fault != null) {
      reply.done(new CommandOutcome.Failed(fault));
      return;
    }
    long requestId = node.nextRequestId();
    byte[] data = cluster.etcdMode().rules().encode(requestId, kind, body, caller);
    if (isTooLarge(data, body)) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_LARGE));
      return;
    }
    HeapGuard.Admission admission =
        caller.equals(Caller.SERVER) ? HeapGuard.Admission.FREE : heap.admit(kind, body);
    if (admission.refusal() != null) {
      reply.done(new CommandOutcome.Failed(admission.refusal()));
      return;
    }
    if (admission.keptValuesLimit() > 0 && cluster.has(ClusterFeature.KEPT_VALUES_LIMIT)) {
      data = KeptValues.withLimit(data, admission.keptValuesLimit());
    }
    reply.encoded(data);
    submit(
        new Proposal(requestId, EntryType.NORMAL, data, leaderTerm, isObsolete),
        releasing(admission.release(), reply));
  }

  /** A write ID does not count, so that the limit is the same for all clients. */
  private boolean isTooLarge(byte[] entry, byte[] request) {
    int excess = entry.length - config.maxRequestBytes();
    try {
      return excess > 0 && (excess > WriteId.FIELD_BYTES || OpDecoder.writeIdIn(request) == null);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot decode a validated request", e);
    }
  }

  private static CommandReply releasing(Runnable release, CommandReply reply) {
    return release == null
        ? reply
        : reply.instead(
            outcome -> {
              release.run();
              reply.done(outcome);
            });
  }

  /**
   * Puts the leader's lease checkpoints into the log. The limits for clients do not apply: few such
   * entries are under way, and a busy member must not lose its clients' leases.
   */
  void proposeCheckpoint(byte[] body, long leaderTerm, CommandReply reply) {
    long requestId = node.nextRequestId();
    byte[] data =
        cluster
            .etcdMode()
            .rules()
            .encode(requestId, CommandKind.LEASE_CHECKPOINT, body, Caller.ANONYMOUS);
    submit(new Proposal(requestId, EntryType.NORMAL, data, leaderTerm), reply);
  }

  /** Puts a membership change into the log. */
  void proposeChange(ConfChangeCodec.Decoded change, CommandReply reply) {
    byte[] data = ConfChangeCodec.encode(change);
    if (data.length > config.maxRequestBytes()) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_LARGE));
    } else {
      submit(new Proposal(change.requestId(), EntryType.CONF_CHANGE, data), reply);
    }
  }

  /**
   * Puts a membership change of the autopilot into the log.
   *
   * @param leaderTerm {@link Proposal#ANY_TERM} if any leader may do it
   */
  void proposeAutomatic(Change.Builder change, long leaderTerm, CommandReply reply) {
    long requestId = node.nextRequestId();
    byte[] data = AutopilotCodec.encode(change.setRequestId(requestId).build());
    if (!cluster.autopilot().enabled()) { // some members may be unable to apply it
      reply.done(new CommandOutcome.Failed(EtcdError.NOT_CAPABLE));
    } else if (data.length > config.maxRequestBytes()) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_LARGE));
    } else {
      submit(new Proposal(requestId, EntryType.CONF_CHANGE_V2, data, leaderTerm), reply);
    }
  }

  /** Puts a command of the autopilot into the log; until it is on, only the one to enable it. */
  void proposeUpdate(Update.Builder update, long leaderTerm, CommandReply reply) {
    if (cluster.autopilot().enabled() || update.hasEnable()) {
      byte[] body = update.build().toByteArray();
      propose(CommandKind.AUTOPILOT, body, Caller.ANONYMOUS, leaderTerm, reply);
    } else {
      reply.done(new CommandOutcome.Failed(EtcdError.NOT_CAPABLE));
    }
  }

  private long applyLag() {
    return node.status().committedIndex() - node.appliedIndex();
  }

  /** Proposes an entry that all members can apply. */
  void submit(Proposal proposal, CommandReply reply) {
    if (!cluster.etcdMode().rules().permits(proposal.type(), proposal.data())) {
      throw new IllegalStateException("etcd members cannot apply this entry");
    }
    node.propose(proposal, reply);
  }
}
