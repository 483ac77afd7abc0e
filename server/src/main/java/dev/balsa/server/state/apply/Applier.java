package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.LeaseCheckpoint;
import dev.balsa.mvcc.ApplyResult;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.List;

/**
 * Executes commands against the store, in log order.
 *
 * <p>The outcome depends on the log alone: not on clocks, random numbers or anything that differs
 * between members. Apply thread only; every call happens inside the store's open batch.
 */
public final class Applier {

  private final Store store;
  private final ClusterState cluster;
  private final AuthState auth;
  private final AuthCommands authCommands;
  private final ApplyRules initialRules;

  /** For a log that was created by Balsa. */
  public Applier(Store store, ClusterState cluster, AuthState auth) {
    this(store, cluster, auth, ApplyRules.OWN);
  }

  /**
   * @param rules the rules with which the log began
   */
  public Applier(Store store, ClusterState cluster, AuthState auth, ApplyRules rules) {
    this.initialRules = rules;
    this.store = store;
    this.cluster = cluster;
    this.auth = auth;
    this.authCommands = new AuthCommands(auth, store);
  }

  /**
   * Executes the data of a normal log entry.
   *
   * @param index of the entry; becomes a part of authentication tokens
   * @throws IllegalStateException if the data is not a command: the log passed its checksums, so a
   *     member wrote an entry that this one cannot read, and continuing would make members diverge
   */
  public AppliedEntry apply(long index, byte[] data) {
    FastEntryDecoder plain = isUnguarded() ? FastEntryDecoder.read(data) : null;
    if (plain != null) {
      return execute(plain);
    }
    // A member that has not applied the finish of the move yet still proposes v2 requests.
    boolean cameFromEtcd = initialRules.ofEtcd() || cluster.snapshot().moveFinished();
    EtcdV2Request old = cameFromEtcd ? EtcdV2Request.read(data) : null;
    if (old != null) {
      return apply(old);
    }
    InternalRaftRequest request;
    try {
      request = CommandCodec.decode(data);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a log entry holds no command that this version knows", e);
    }
    try {
      return execute(index, request);
    } catch (MvccException refused) {
      return answer(request, kindOf(request), new CommandOutcome.Failed(errorOf(refused)));
    }
  }

  private ApplyRules rules() {
    return cluster.rulesInForce(initialRules);
  }

  /** Whether neither permissions nor alarms have to be checked. */
  private boolean isUnguarded() {
    return !auth.snapshot().isEnabled() && cluster.snapshot().alarms().isEmpty();
  }

  private AppliedEntry execute(FastEntryDecoder plain) {
    try {
      if (plain.op() == null) {
        return grant(plain.requestId(), plain.leaseId(), plain.ttlSeconds());
      }
      ApplyResult applied = store.apply(plain.op());
      return new AppliedEntry(
          plain.requestId(),
          plain.kind(),
          new CommandOutcome.Executed(applied.result()),
          applied.events(),
          0);
    } catch (MvccException refused) {
      CommandOutcome failed = new CommandOutcome.Failed(errorOf(refused));
      return new AppliedEntry(plain.requestId(), plain.kind(), failed, List.of(), 0);
    }
  }

  /** Applies a member's attributes or the cluster version; keys of the v2 API are not stored. */
  private AppliedEntry apply(EtcdV2Request old) {
    MemberInfo member = old.member();
    CommandKind kind = null;
    if (member != null) {
      kind = CommandKind.CLUSTER_MEMBER_ATTR_SET;
      cluster.setAttributes(member.id(), member.name(), member.clientUrls());
    } else if (old.version() != null) {
      kind = CommandKind.CLUSTER_VERSION_SET;
      cluster.setVersion(old.version());
    }
    CommandOutcome done = new CommandOutcome.Done(store.revision());
    return new AppliedEntry(old.requestId(), kind, done, List.of(), 0);
  }

  private AppliedEntry execute(long index, InternalRaftRequest r) {
    CommandKind kind = kindOf(r);
    if (kind == null && rules().ofEtcd() && r.hasDowngradeVersionTest()) {
      return done(r, null); // has no effect; gives a version an entry that older ones lack
    }
    if (kind == null) {
      // The message omits the fields, because a request may contain a password.
      throw new IllegalStateException("a log entry asks for what this version does not know");
    }
    EtcdError barred = barred(kind, r);
    if (barred == null) {
      barred = denied(kind, r);
    }
    if (barred != null) {
      return answer(r, kind, new CommandOutcome.Failed(barred));
    }
    return switch (kind) {
      case RANGE -> executed(r, kind, r.getRange());
      case PUT -> executed(r, kind, r.getPut());
      case DELETE_RANGE -> executed(r, kind, r.getDeleteRange());
      case TXN -> executed(r, kind, r.getTxn());
      case COMPACTION -> compact(r);
      case LEASE_GRANT ->
          grant(CommandCodec.requestIdOf(r), r.getLeaseGrant().getID(), r.getLeaseGrant().getTTL());
      case LEASE_REVOKE -> revoke(r);
      case LEASE_CHECKPOINT -> checkpoint(r);
      case ALARM -> alarm(r);
      case CLUSTER_MEMBER_ATTR_SET -> setAttributes(r);
      case CLUSTER_VERSION_SET -> setVersion(r);
      case DOWNGRADE_INFO_SET -> setDowngrade(r);
      case FINISH_MOVE -> finishMove(r);
      default -> answer(r, kind, authCommands.execute(index, kind, r));
    };
  }

  /** The error if the caller lacks a permission; null if not. */
  private EtcdError denied(CommandKind kind, InternalRaftRequest r) {
    AuthSnapshot now = auth.snapshot();
    if (!now.isEnabled()) {
      return null;
    }
    Caller caller = CommandCodec.callerOf(r);
    if (AuthCommands.needsRoot(kind) || kind == CommandKind.FINISH_MOVE) {
      return now.mayAdminister(caller);
    }
    RequiredPermissions rights =
        new RequiredPermissions(now, caller, this::keysOf, rules().ofEtcd());
    return switch (kind) {
      case RANGE -> rights.range(r.getRange());
      case PUT -> rights.put(r.getPut());
      case DELETE_RANGE -> rights.delete(r.getDeleteRange());
      case TXN -> rules().faultOfTxn(rights, r.getTxn());
      case LEASE_REVOKE -> rights.lease(r.getLeaseRevoke().getID());
      case LEASE_GRANT -> rules().faultOfCaller(now, caller, false);
      case COMPACTION -> rules().faultOfCaller(now, caller, true);
      case ALARM ->
          rules()
              .faultOfCaller(now, caller, r.getAlarm().getAction() != AlarmRequest.AlarmAction.GET);
      default -> null; // reads, authentication, and commands that only the server proposes
    };
  }

  private List<byte[]> keysOf(long leaseId) {
    return store.leases().keysOf(leaseId);
  }

  /**
   * The error if an alarm forbids the command: CORRUPT forbids every write, NOSPACE those that take
   * space.
   */
  private EtcdError barred(CommandKind kind, InternalRaftRequest r) {
    ClusterSnapshot facts = cluster.snapshot();
    if (facts.alarms().isEmpty()) {
      return null;
    }
    boolean keySpace =
        switch (kind) {
          case RANGE, PUT, DELETE_RANGE, TXN, LEASE_GRANT, LEASE_REVOKE -> true;
          case COMPACTION -> rules().ofEtcd();
          default -> false;
        };
    if (keySpace && facts.hasAlarm(Alarm.CORRUPT)) {
      return EtcdError.CORRUPT;
    }
    boolean takesSpace =
        switch (kind) {
          case PUT, LEASE_GRANT -> true;
          case TXN -> facts.hasAlarm(Alarm.NOSPACE) && rules().takesSpace(r.getTxn());
          default -> false;
        };
    return takesSpace && facts.hasAlarm(Alarm.NOSPACE) ? EtcdError.NO_SPACE : null;
  }

  private AppliedEntry executed(InternalRaftRequest r, CommandKind kind, MessageLite request) {
    ApplyResult applied = store.apply(OpDecoder.ofParsed(kind, request.toByteArray()));
    return new AppliedEntry(
        CommandCodec.requestIdOf(r),
        kind,
        new CommandOutcome.Executed(applied.result()),
        applied.events(),
        0);
  }

  private AppliedEntry compact(InternalRaftRequest r) {
    long revision = r.getCompaction().getRevision();
    store.compact(revision);
    CommandOutcome outcome =
        new CommandOutcome.Compacted(revision, r.getCompaction().getPhysical(), store.revision());
    return answer(r, CommandKind.COMPACTION, outcome);
  }

  private AppliedEntry grant(long requestId, long id, long wantedSeconds) {
    EtcdError fault = rules().faultOfLease(id, wantedSeconds);
    if (fault != null) {
      return new AppliedEntry(
          requestId, CommandKind.LEASE_GRANT, new CommandOutcome.Failed(fault), List.of(), 0);
    }
    long ttlSeconds = Math.max(wantedSeconds, rules().minLeaseSeconds());
    store.grantLease(id, ttlSeconds);
    CommandOutcome outcome = new CommandOutcome.LeaseGranted(id, ttlSeconds, store.revision());
    return new AppliedEntry(requestId, CommandKind.LEASE_GRANT, outcome, List.of(), id);
  }

  private AppliedEntry revoke(InternalRaftRequest r) {
    long id = r.getLeaseRevoke().getID();
    ApplyResult applied = store.revokeLease(id);
    return new AppliedEntry(
        CommandCodec.requestIdOf(r),
        CommandKind.LEASE_REVOKE,
        new CommandOutcome.Done(applied.revision()),
        applied.events(),
        id);
  }

  private AppliedEntry checkpoint(InternalRaftRequest r) {
    for (LeaseCheckpoint point : r.getLeaseCheckpoint().getCheckpointsList()) {
      if (store.leases().contains(point.getID())) {
        store.checkpointLease(point.getID(), point.getRemainingTTL());
      }
    }
    return done(r, CommandKind.LEASE_CHECKPOINT);
  }

  private AppliedEntry alarm(InternalRaftRequest r) {
    List<Alarm> alarms = cluster.alarm(r.getAlarm());
    return answer(r, CommandKind.ALARM, new CommandOutcome.Alarms(alarms, store.revision()));
  }

  private AppliedEntry setAttributes(InternalRaftRequest r) {
    ClusterMemberAttrSetRequest set = r.getClusterMemberAttrSet();
    cluster.setAttributes(
        set.getMemberID(),
        set.getMemberAttributes().getName(),
        set.getMemberAttributes().getClientUrlsList());
    return done(r, CommandKind.CLUSTER_MEMBER_ATTR_SET);
  }

  private AppliedEntry setVersion(InternalRaftRequest r) {
    cluster.setVersion(r.getClusterVersionSet().getVer());
    return done(r, CommandKind.CLUSTER_VERSION_SET);
  }

  private AppliedEntry setDowngrade(InternalRaftRequest r) {
    boolean enabled = r.getDowngradeInfoSet().getEnabled();
    cluster.setDowngrade(
        enabled ? new Downgrade(true, r.getDowngradeInfoSet().getVer()) : Downgrade.NONE);
    return done(r, CommandKind.DOWNGRADE_INFO_SET);
  }

  private AppliedEntry finishMove(InternalRaftRequest r) {
    cluster.finishMove();
    return done(r, CommandKind.FINISH_MOVE);
  }

  private AppliedEntry done(InternalRaftRequest r, CommandKind kind) {
    return answer(r, kind, new CommandOutcome.Done(store.revision()));
  }

  private static AppliedEntry answer(
      InternalRaftRequest r, CommandKind kind, CommandOutcome outcome) {
    return new AppliedEntry(CommandCodec.requestIdOf(r), kind, outcome, List.of(), 0);
  }

  private static EtcdError errorOf(MvccException refused) {
    return switch (refused.kind()) {
      case COMPACTED -> EtcdError.COMPACTED;
      case FUTURE_REVISION -> EtcdError.FUTURE_REV;
      case KEY_NOT_FOUND -> EtcdError.KEY_NOT_FOUND;
      case LEASE_NOT_FOUND -> EtcdError.LEASE_NOT_FOUND;
      case LEASE_EXISTS -> EtcdError.LEASE_EXIST;
      default -> throw refused; // corruption: the member must stop instead of answering
    };
  }

  /** The kind of the request in an entry; null if this version does not know it. */
  static CommandKind kindOf(InternalRaftRequest r) {
    if (r.hasPut()) {
      return CommandKind.PUT;
    }
    if (r.hasTxn()) {
      return CommandKind.TXN;
    }
    if (r.hasDeleteRange()) {
      return CommandKind.DELETE_RANGE;
    }
    if (r.hasLeaseGrant()) {
      return CommandKind.LEASE_GRANT;
    }
    if (r.hasLeaseRevoke()) {
      return CommandKind.LEASE_REVOKE;
    }
    return rareKindOf(r);
  }

  private static CommandKind rareKindOf(InternalRaftRequest r) {
    if (r.hasRange()) {
      return CommandKind.RANGE;
    }
    if (r.hasCompaction()) {
      return CommandKind.COMPACTION;
    }
    if (r.hasAlarm()) {
      return CommandKind.ALARM;
    }
    if (r.hasLeaseCheckpoint()) {
      return CommandKind.LEASE_CHECKPOINT;
    }
    if (r.hasClusterMemberAttrSet()) {
      return CommandKind.CLUSTER_MEMBER_ATTR_SET;
    }
    if (r.hasClusterVersionSet()) {
      return CommandKind.CLUSTER_VERSION_SET;
    }
    if (r.getUnknownFields().hasField(CommandKind.FINISH_MOVE.fieldNumber())) {
      return CommandKind.FINISH_MOVE;
    }
    return r.hasDowngradeInfoSet() ? CommandKind.DOWNGRADE_INFO_SET : AuthCommands.kindOf(r);
  }
}
