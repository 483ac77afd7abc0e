package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.LeaseCheckpoint;
import dev.balsa.api.LeaseCheckpointRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.mvcc.ApplyResult;
import dev.balsa.mvcc.DeferredApply;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.DowngradeInfoSetRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.history.EntryTime;
import dev.balsa.server.state.retry.RetryCache;
import java.util.List;

/**
 * Executes commands against the store, in log order.
 *
 * <p>The outcome depends on the log alone: not on clocks, random numbers or anything that differs
 * between members. Apply thread only; every call happens inside the store's open batch.
 */
public final class Applier {

  /** Sees the commands that may delete keys before they change anything; may stop the member. */
  public interface DeletionCheck {
    default void beforeOperation(Op op) {}

    default void beforeRevocation(long leaseId) {}
  }

  private final Store store;
  private final ClusterState cluster;
  private final AuthState auth;
  private final AuthCommands authCommands;
  private final ApplyRules initialRules;
  private final DeletionCheck deletions;
  private final DeleteMonitor deleteMonitor = new DeleteMonitor();

  /** For a log that was created by Balsa. */
  public Applier(Store store, ClusterState cluster, AuthState auth) {
    this(store, cluster, auth, ApplyRules.OWN);
  }

  /**
   * @param rules the rules with which the log began
   */
  public Applier(Store store, ClusterState cluster, AuthState auth, ApplyRules rules) {
    this(store, cluster, auth, rules, new DeletionCheck() {});
  }

  /** For a member, which checks that its heap has room for each deletion. */
  public Applier(
      Store store,
      ClusterState cluster,
      AuthState auth,
      ApplyRules rules,
      DeletionCheck deletions) {
    this.deletions = deletions;
    this.initialRules = rules;
    this.store = store;
    this.cluster = cluster;
    this.auth = auth;
    this.authCommands = new AuthCommands(auth, cluster, store);
  }

  /**
   * Executes the data of a normal log entry.
   *
   * @param index of the entry; becomes a part of authentication tokens
   * @throws IllegalStateException if the data is not a command: the log passed its checksums, so a
   *     member wrote an entry that this one cannot read, and continuing would make members diverge
   */
  public AppliedEntry apply(long index, byte[] data) {
    // A member that has not applied the finish of the move yet still proposes v2 requests.
    boolean cameFromEtcd = initialRules.ofEtcd() || cluster.snapshot().moveFinished();
    EtcdV2Request v2 = cameFromEtcd ? EtcdV2Request.read(data) : null;
    if (v2 != null) {
      return apply(v2);
    }
    Command command;
    try {
      command = Command.decode(data);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "cannot decode log entry; it may have been written by a newer release", e);
    }
    RetryCache retries = cluster.retries();
    long second = EntryTime.of(data);
    if (second != 0) {
      retries.advanceTo(second);
    }
    AppliedEntry applied =
        command.writeId() != null && recordsWrites()
            ? executeOnce(index, command)
            : executeOrFail(index, command);
    if (recordsWrites()) {
      retries.start(command.requestId());
    }
    return applied;
  }

  /** Sees the deletes that are executed here. Any thread. */
  public DeleteMonitor deleteMonitor() {
    return deleteMonitor;
  }

  /** Completes the store's open batch; to be called before it is published. */
  public void endBatch() {
    cluster.retries().save();
  }

  private boolean recordsWrites() {
    return cluster.snapshot().has(ClusterFeature.EXACTLY_ONCE_WRITES);
  }

  private AppliedEntry executeOnce(long index, Command write) {
    RetryCache retries = cluster.retries();
    RetryCache.Verdict verdict = retries.judge(write.writeId(), write.caller().user());
    if (verdict == RetryCache.Verdict.EXECUTE) {
      AppliedEntry applied = executeOrFail(index, write);
      RecordedOutcomes.record(retries, write, applied.outcome());
      return applied;
    }
    EtcdError denied = checkPermissions(write);
    if (denied != null || verdict == RetryCache.Verdict.REFUSE) {
      return failed(write, denied != null ? denied : EtcdError.WRITE_ID_EXPIRED);
    }
    return new AppliedEntry(
        write.requestId(), null, RecordedOutcomes.replay(retries, write), List.of(), 0);
  }

  private AppliedEntry executeOrFail(long index, Command command) {
    try {
      return execute(index, command);
    } catch (MvccException e) {
      return failed(command, errorOf(e));
    }
  }

  private ApplyRules rules() {
    return cluster.rulesInForce(initialRules);
  }

  /** Applies a member's attributes or the cluster version; keys of the v2 API are not stored. */
  private AppliedEntry apply(EtcdV2Request v2) {
    MemberInfo member = v2.member();
    CommandKind kind = null;
    if (member != null) {
      kind = CommandKind.CLUSTER_MEMBER_ATTR_SET;
      cluster.setAttributes(member.id(), member.name(), member.clientUrls());
    } else if (v2.version() != null) {
      kind = CommandKind.CLUSTER_VERSION_SET;
      cluster.setVersion(v2.version());
    }
    CommandOutcome done = new CommandOutcome.Done(store.revision());
    return new AppliedEntry(v2.requestId(), kind, done, List.of(), 0);
  }

  private AppliedEntry execute(long index, Command command) {
    CommandKind kind = command.kind();
    InternalRaftRequest r = command.message();
    if (kind == null && rules().ofEtcd() && r.hasDowngradeVersionTest()) {
      return done(command); // has no effect; gives a version an entry that older ones lack
    }
    if (kind == null) {
      // The message omits the fields, because a request may contain a password.
      throw new IllegalStateException(
          "log entry has an unknown command; it may have been written by a newer release");
    }
    EtcdError error = checkAlarms(command);
    if (error == null) {
      error = checkPermissions(command);
    }
    if (error != null) {
      return failed(command, error);
    }
    return switch (kind) {
      case RANGE, PUT, DELETE_RANGE, TXN -> operate(command);
      case COMPACTION -> compact(command, r.getCompaction());
      case LEASE_GRANT -> grant(command, r.getLeaseGrant());
      case LEASE_REVOKE -> revoke(command, r.getLeaseRevoke().getID());
      case LEASE_CHECKPOINT -> checkpoint(command, r.getLeaseCheckpoint());
      case ALARM ->
          result(command, new CommandOutcome.Alarms(cluster.alarm(r.getAlarm()), store.revision()));
      case CLUSTER_MEMBER_ATTR_SET -> setAttributes(command, r.getClusterMemberAttrSet());
      case CLUSTER_VERSION_SET -> {
        cluster.setVersion(r.getClusterVersionSet().getVer());
        yield done(command);
      }
      case DOWNGRADE_INFO_SET -> setDowngrade(command, r.getDowngradeInfoSet());
      case FINISH_MOVE -> {
        cluster.finishMove();
        yield done(command);
      }
      case AUTOPILOT -> updateAutopilot(command);
      case RAISE_FORMAT -> raiseFormat(command);
      case RAISE_REVISION, RAISE_REVISION_TO -> raiseRevision(index, command);
      default -> result(command, authCommands.execute(index, kind, r));
    };
  }

  /** The error if the caller lacks a permission; null if not. */
  private EtcdError checkPermissions(Command command) {
    AuthSnapshot now = auth.snapshot();
    if (!now.isEnabled()) {
      return null;
    }
    CommandKind kind = command.kind();
    Caller caller = command.caller();
    InternalRaftRequest r = command.message();
    if (AuthCommands.needsRoot(kind) || kind == CommandKind.FINISH_MOVE) {
      return now.mayAdminister(caller);
    }
    RequiredPermissions permissions =
        new RequiredPermissions(now, caller, store.leases()::allKeysMatch, rules().ofEtcd());
    return switch (kind) {
      case RANGE, PUT, DELETE_RANGE -> permissions.check(command.op());
      case TXN -> rules().checkTxn(permissions, (Op.Txn) command.op());
      case LEASE_REVOKE -> permissions.lease(r.getLeaseRevoke().getID());
      case LEASE_GRANT -> rules().checkCaller(now, caller, false);
      case COMPACTION -> rules().checkCaller(now, caller, true);
      case ALARM ->
          rules()
              .checkCaller(now, caller, r.getAlarm().getAction() != AlarmRequest.AlarmAction.GET);
      default -> null; // reads, authentication, and commands that only the server proposes
    };
  }

  /**
   * The error if an alarm forbids the command: CORRUPT forbids every write, NOSPACE those that take
   * space.
   */
  private EtcdError checkAlarms(Command command) {
    ClusterSnapshot state = cluster.snapshot();
    if (state.alarms().isEmpty()) {
      return null;
    }
    boolean keySpace =
        switch (command.kind()) {
          case RANGE, PUT, DELETE_RANGE, TXN, LEASE_GRANT, LEASE_REVOKE -> true;
          case COMPACTION -> rules().ofEtcd();
          default -> false;
        };
    if (keySpace && state.hasAlarm(Alarm.CORRUPT)) {
      return EtcdError.CORRUPT;
    } else if (!state.hasAlarm(Alarm.NOSPACE)) {
      return null;
    }
    boolean takesSpace =
        switch (command.kind()) {
          case PUT, LEASE_GRANT -> true;
          case TXN -> rules().takesSpace((Op.Txn) command.op());
          default -> false;
        };
    return takesSpace ? EtcdError.NO_SPACE : null;
  }

  private AppliedEntry operate(Command command) {
    if (command.message() != null && KeptValues.exceedLimit(command, store)) {
      return failed(command, EtcdError.KEPT_VALUES_TOO_LARGE);
    }
    deletions.beforeOperation(command.op());
    DeferredApply applied = store.applyDeferred(command.op());
    if (!deleteMonitor.isIdle()) {
      deleteMonitor.applied(command.caller(), command.op(), applied.result().outline());
    }
    CommandOutcome outcome = new CommandOutcome.Executed(applied.result());
    return new AppliedEntry(command.requestId(), command.kind(), outcome, applied.events(), 0);
  }

  private AppliedEntry compact(Command command, CompactionRequest r) {
    store.compact(r.getRevision());
    return result(
        command, new CommandOutcome.Compacted(r.getRevision(), r.getPhysical(), store.revision()));
  }

  private AppliedEntry grant(Command command, LeaseGrantRequest r) {
    long id = r.getID();
    EtcdError error = rules().checkLease(id, r.getTTL());
    if (error != null) {
      return failed(command, error);
    }
    long ttlSeconds = Math.max(r.getTTL(), rules().minLeaseSeconds());
    store.grantLease(id, ttlSeconds);
    CommandOutcome outcome = new CommandOutcome.LeaseGranted(id, ttlSeconds, store.revision());
    return new AppliedEntry(command.requestId(), command.kind(), outcome, List.of(), id);
  }

  private AppliedEntry revoke(Command command, long id) {
    deletions.beforeRevocation(id);
    ApplyResult applied = store.revokeLease(id);
    CommandOutcome outcome = new CommandOutcome.Done(applied.revision());
    return new AppliedEntry(command.requestId(), command.kind(), outcome, applied.events(), id);
  }

  private AppliedEntry checkpoint(Command command, LeaseCheckpointRequest r) {
    for (LeaseCheckpoint point : r.getCheckpointsList()) {
      if (store.leases().contains(point.getID())) {
        store.checkpointLease(point.getID(), point.getRemainingTTL());
      }
    }
    return done(command);
  }

  private AppliedEntry setAttributes(Command command, ClusterMemberAttrSetRequest r) {
    cluster.setAttributes(
        r.getMemberID(),
        r.getMemberAttributes().getName(),
        r.getMemberAttributes().getClientUrlsList());
    return done(command);
  }

  /**
   * A client's permission is checked before its setting is proposed, as for membership changes: the
   * member list must follow from the entries alone, without the users.
   */
  private AppliedEntry updateAutopilot(Command command) {
    try {
      cluster.updateAutopilot(AutopilotCodec.updateIn(command.message()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode a log entry of the autopilot", e);
    }
    return done(command);
  }

  /** A client's permission is checked before the command is proposed. */
  private AppliedEntry raiseFormat(Command command) {
    try {
      cluster.raiseFormat(ClusterFormat.commandIn(command.message()).getFormat());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode the log entry of a cluster format", e);
    }
    return done(command);
  }

  private AppliedEntry raiseRevision(long index, Command command) {
    try {
      cluster.raiseRevision(index, RevisionRaise.commandIn(command.kind(), command.message()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode the log entry that raises the revision", e);
    }
    return done(command);
  }

  private AppliedEntry setDowngrade(Command command, DowngradeInfoSetRequest r) {
    cluster.setDowngrade(r.getEnabled() ? new Downgrade(true, r.getVer()) : Downgrade.NONE);
    return done(command);
  }

  private AppliedEntry done(Command command) {
    return result(command, new CommandOutcome.Done(store.revision()));
  }

  private static AppliedEntry failed(Command command, EtcdError error) {
    return result(command, new CommandOutcome.Failed(error));
  }

  private static AppliedEntry result(Command command, CommandOutcome outcome) {
    return new AppliedEntry(command.requestId(), command.kind(), outcome, List.of(), 0);
  }

  private static EtcdError errorOf(MvccException failure) {
    return switch (failure.kind()) {
      case COMPACTED -> EtcdError.COMPACTED;
      case FUTURE_REVISION -> EtcdError.FUTURE_REV;
      case KEY_NOT_FOUND -> EtcdError.KEY_NOT_FOUND;
      case LEASE_NOT_FOUND -> EtcdError.LEASE_NOT_FOUND;
      case LEASE_EXISTS -> EtcdError.LEASE_EXIST;
      default -> throw failure; // corruption: the member must stop instead of responding
    };
  }
}
