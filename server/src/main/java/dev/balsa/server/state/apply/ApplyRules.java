package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.View;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rules by which the entries of a log are applied, where etcd and Balsa differ.
 *
 * <p>A cluster has one log, and all its members must give each entry the same effect. So the rules
 * belong to the log, not to the program that reads it: a log created by etcd is applied as etcd
 * does it until an entry ends {@link EtcdMode}, any other log as every release of Balsa does.
 *
 * <pre>
 *                                    Balsa's logs              etcd's logs
 *   permission to raise alarms,      checked when applied      checked before it is proposed
 *   compact, grant leases
 *   time to live of a lease          checked before            checked when applied, too
 *   limit of learners                in the entry              each member's own setting
 *   compaction of a corrupt store    applied                   refused
 *   v2 requests                      do not occur              set member attributes and the version
 *   permissions of a transaction     those of all operations   see EtcdRelease
 *   permissions of an empty range    for both its bounds       for its start
 * </pre>
 *
 * @param releases the releases that may have applied the log before; none if Balsa created it
 * @param maxLearners the most learners if the entry has no limit; -1 for any number
 * @param minLeaseSeconds the shortest time to live of a lease
 */
public record ApplyRules(List<EtcdRelease> releases, int maxLearners, long minLeaseSeconds) {

  /** The rules of logs created by Balsa. */
  public static final ApplyRules OWN = new ApplyRules(List.of(), -1, Long.MIN_VALUE);

  /** The longest time to live of a lease; etcd's number. */
  public static final long MAX_LEASE_SECONDS = 9_000_000_000L;

  public ApplyRules {
    releases = List.copyOf(releases);
  }

  /**
   * The rules of logs created by etcd.
   *
   * @param release the release that the other members run
   * @param maxLearners this member's setting, which must be the same on all members
   * @param minLeaseSeconds follows from the election timeout
   */
  public static ApplyRules ofEtcd(EtcdRelease release, int maxLearners, long minLeaseSeconds) {
    return new ApplyRules(List.of(release), maxLearners, minLeaseSeconds);
  }

  /**
   * The rules of a log created by an etcd whose release is unknown: an entry that releases apply
   * differently is not applied at all.
   */
  public static ApplyRules ofUnknownEtcd() {
    return new ApplyRules(EtcdRelease.ALL, -1, 1);
  }

  /** Returns a copy with another limit of learners. */
  public ApplyRules withLearners(int limit) {
    return new ApplyRules(releases, limit, minLeaseSeconds);
  }

  /** Whether etcd created the log. */
  boolean ofEtcd() {
    return !releases.isEmpty();
  }

  /** The reason to refuse a lease with that time to live; null for none. */
  EtcdError checkLease(long id, long ttlSeconds) {
    if (!ofEtcd()) {
      return null;
    } else if (id == 0) {
      return EtcdError.LEASE_NOT_FOUND;
    }
    return ttlSeconds > MAX_LEASE_SECONDS ? EtcdError.LEASE_TTL_TOO_LARGE : null;
  }

  /**
   * Checks the caller of a command that needs no key permissions, such as raising alarms or
   * compacting.
   */
  EtcdError checkCaller(AuthSnapshot now, Caller caller, boolean onlyRoot) {
    if (ofEtcd()) {
      return null;
    }
    return onlyRoot ? now.mayAdminister(caller) : now.mustBeKnown(caller);
  }

  /** The error if the caller lacks a permission for a transaction; null if not. */
  EtcdError checkTxn(RequiredPermissions permissions, Op.Txn txn) {
    return ofEtcd()
        ? agreed(release -> permissions.txn(txn, release.checksNested(), release.checksWholePuts()))
        : permissions.check(txn);
  }

  /** Whether the NOSPACE alarm forbids a transaction. */
  boolean takesSpace(Op.Txn txn) {
    return ofEtcd()
        ? agreed(release -> hasPut(txn, release.countsNested()) ? EtcdError.NO_SPACE : null) != null
        : hasPut(txn, true);
  }

  private static boolean hasPut(Op.Txn txn, boolean nested) {
    return Stream.concat(txn.success().stream(), txn.failure().stream())
        .anyMatch(
            op ->
                switch (op) {
                  case Op.Put _ -> true;
                  case Op.Txn inner -> nested && hasPut(inner, true);
                  case Op.Range _, Op.Delete _ -> false;
                });
  }

  private EtcdError agreed(Function<EtcdRelease, EtcdError> verdict) {
    EtcdError first = verdict.apply(releases.get(0));
    for (EtcdRelease other : releases) {
      if ((verdict.apply(other) == null) != (first == null)) {
        throw new IllegalStateException("releases of etcd differ in whether this entry is allowed");
      }
    }
    return first;
  }

  /**
   * Encodes a command as the data of a log entry, in a form that every member can read.
   *
   * @param body the request's own protobuf bytes
   * @see CommandCodec#encode(long, CommandKind, byte[], Caller)
   */
  public byte[] encode(long requestId, CommandKind kind, byte[] body, Caller caller) {
    boolean ofFirstRelease =
        ofEtcd() && releases.stream().anyMatch(release -> !release.knowsV3ClusterRequests());
    EtcdV2Request old = ofFirstRelease ? EtcdV2Request.of(requestId, kind, body) : null;
    return old == null
        ? CommandCodec.encode(
            requestId, kind, ofFirstRelease ? body : withoutPassword(kind, body), caller)
        : old.encode();
  }

  /**
   * Removes the plain password where the hash is enough. Members of etcd 3.4 do not know hashed
   * passwords: they hash the password in the entry, and without one a user could log in there with
   * an empty password.
   */
  private byte[] withoutPassword(CommandKind kind, byte[] body) {
    if (!ofEtcd()) {
      return body;
    }
    try {
      return switch (kind) {
        case AUTH_USER_ADD ->
            AuthUserAddRequest.parseFrom(body).toBuilder().clearPassword().build().toByteArray();
        case AUTH_USER_CHANGE_PASSWORD ->
            AuthUserChangePasswordRequest.parseFrom(body).toBuilder()
                .clearPassword()
                .build()
                .toByteArray();
        default -> body;
      };
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a request of this kind: " + kind, e);
    }
  }

  /**
   * The reason not to propose a client's request, because members of these releases would apply it
   * differently; null for none.
   *
   * @param now the newest state that this member has applied
   */
  public EtcdError faultOfRequest(CommandKind kind, byte[] body, View now) {
    if (kind != CommandKind.TXN || releases.stream().allMatch(EtcdRelease::checksReads)) {
      return null;
    }
    TxnRequest txn;
    try {
      txn = TxnRequest.parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      return null; // refused where the request is decoded
    }
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp op : branch) {
        long read = op.getRequestRange().getRevision();
        if (read > now.revision()) {
          return EtcdError.FUTURE_REV;
        } else if (read != 0 && read < now.compactRevision()) {
          return EtcdError.COMPACTED;
        }
      }
    }
    return null;
  }

  /** Whether an entry that {@link #encode} has made finishes the move from etcd. */
  public static boolean finishesMove(byte[] data) {
    return CommandKind.FINISH_MOVE.begins(data);
  }

  /**
   * Whether every member can read such an entry; if not, it must not be proposed. Before the move
   * is finished, the members are asked instead.
   */
  public boolean permits(EntryType type, byte[] data) {
    for (EtcdRelease release : releases) { // a plain loop, because every write passes here
      if (!release.canRead(type, data) && !finishesMove(data)) {
        return false;
      }
    }
    return true;
  }

  /** The change in an entry, completed with the limit of learners that applies. */
  MemberJson.Context withLearnerLimit(MemberJson.Context context) {
    return context.maxLearners() >= 0 || maxLearners < 0
        ? context
        : new MemberJson.Context(context.member(), context.promote(), maxLearners);
  }
}
