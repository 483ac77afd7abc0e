package dev.balsa.server.api.audit;

import static dev.balsa.server.state.apply.RequestParser.parse;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleDeleteRequest;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthUserGetRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.DowngradeRequest;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.LeaderKey;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LockRequest;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.ProclaimRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResignRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.server.api.audit.JsonLine.Name;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import dev.balsa.server.state.command.ClusterStatusProto.ShrinkToRequest;
import java.util.List;

/**
 * Writes the loggable fields of a request into a line. Fields that are not named here, such as
 * values and passwords, are never logged. Not thread-safe.
 */
public final class RequestDescriber {

  /** The length of a description from which on further operations are left out. */
  private static final int MAX_BYTES = 3 << 20;

  private static final Name ACTION = Name.of("action");
  private static final Name ALARM = Name.of("alarm");
  private static final Name BRANCH = Name.of("branch");
  private static final Name CANCEL_WATCH = Name.of("cancel_watch");
  private static final Name COMPACT_REVISION = Name.of("compact_revision");
  private static final Name HASHED_REVISION = Name.of("hashed_revision");
  private static final Name KEY = Name.of("key");
  private static final Name KEPT_MEMBER = Name.of("kept_member");
  private static final Name LEARNER = Name.of("learner");
  private static final Name LEASE = Name.of("lease");
  private static final Name MEMBER = Name.of("member");
  private static final Name MORE_OPS = Name.of("more_ops");
  private static final Name OPS = Name.of("ops");
  private static final Name PEER_URLS = Name.of("peer_urls");
  private static final Name PERMISSION = Name.of("permission");
  private static final Name RANGE_END = Name.of("range_end");
  private static final Name ROLE = Name.of("role");
  private static final Name START_REVISION = Name.of("start_revision");
  private static final Name TARGET_USER = Name.of("target_user");
  private static final Name TTL = Name.of("ttl");
  private static final Name VERSION = Name.of("version");
  private static final Name VOTERS = Name.of("voters");

  private static final byte[] COMPARE_OP = JsonLine.ascii("{\"op\":\"compare\"");
  private static final byte[] RANGE_OP = JsonLine.ascii("{\"op\":\"range\"");
  private static final byte[] PUT_OP = JsonLine.ascii("{\"op\":\"put\"");
  private static final byte[] DELETE_OP = JsonLine.ascii("{\"op\":\"delete\"");
  private static final byte[] END_OF_OP = JsonLine.ascii("},");

  private final JsonLine line;
  private final KeyVisitor keys;

  /** The length of the line from which on further operations are left out. */
  private int endOfRoom;

  private int operations;
  private boolean writes;
  private boolean matches;
  private boolean namesKeys;
  private boolean omitsOperations;

  public RequestDescriber(JsonLine line, KeyVisitor keys) {
    this.line = line;
    this.keys = keys;
  }

  /**
   * Writes the fields of a request; none of a malformed one, which the service refuses.
   *
   * @param method the name without the service
   */
  public void describe(String method, byte[] request) {
    endOfRoom = line.length() + MAX_BYTES;
    operations = 0;
    writes = false;
    matches = false;
    namesKeys = false;
    omitsOperations = false;
    try {
      fields(method, request);
    } catch (InvalidProtocolBufferException malformed) {
      assumeAnyWrite();
    }
  }

  /** The compares and operations of the last request, without nested ones. */
  public int operations() {
    return operations;
  }

  /** Whether the last request was a transaction with writes. */
  public boolean writes() {
    return writes;
  }

  /** Whether the last request refers to keys that pass the filter, or to no keys at all. */
  public boolean matches() {
    return matches || !namesKeys;
  }

  private void fields(String method, byte[] in) throws InvalidProtocolBufferException {
    switch (method) {
      case "Put" -> put(parse(PutRequest.parser(), in));
      case "DeleteRange" -> delete(parse(DeleteRangeRequest.parser(), in));
      case "Txn" -> txn(parse(TxnRequest.parser(), in));
      case "Range", "RangeStream", "ConsoleTree", "ConsoleChanges", "ConsoleTop" ->
          range(parse(RangeRequest.parser(), in));
      case "Compact" ->
          number(COMPACT_REVISION, parse(CompactionRequest.parser(), in).getRevision());
      case "Watch" -> watch(parse(WatchRequest.parser(), in));
      // The response to a grant has the ID.
      case "LeaseGrant" -> number(TTL, parse(LeaseGrantRequest.parser(), in).getTTL());
      case "LeaseRevoke" -> lease(parse(LeaseRevokeRequest.parser(), in).getID());
      case "LeaseKeepAlive" -> lease(parse(LeaseKeepAliveRequest.parser(), in).getID());
      case "LeaseTimeToLive" -> lease(parse(LeaseTimeToLiveRequest.parser(), in).getID());
      default -> recipeFields(method, in);
    }
  }

  private void recipeFields(String method, byte[] in) throws InvalidProtocolBufferException {
    switch (method) {
      case "Lock" -> {
        LockRequest lock = parse(LockRequest.parser(), in);
        queue(lock.getName(), lock.getLease());
      }
      case "Campaign" -> {
        CampaignRequest campaign = parse(CampaignRequest.parser(), in);
        queue(campaign.getName(), campaign.getLease());
      }
      case "Leader", "Observe" -> queue(parse(LeaderRequest.parser(), in).getName(), 0);
      case "Unlock" -> keys(parse(UnlockRequest.parser(), in).getKey(), ByteString.EMPTY);
      case "Proclaim" -> leader(parse(ProclaimRequest.parser(), in).getLeader());
      case "Resign" -> leader(parse(ResignRequest.parser(), in).getLeader());
      default -> clusterFields(method, in);
    }
  }

  private void clusterFields(String method, byte[] in) throws InvalidProtocolBufferException {
    switch (method) {
      case "MemberAdd" -> {
        MemberAddRequest add = parse(MemberAddRequest.parser(), in);
        if (add.getIsLearner()) {
          line.flag(LEARNER, true);
        }
        peerUrls(add.getPeerURLsList());
      }
      case "MemberUpdate" -> {
        MemberUpdateRequest update = parse(MemberUpdateRequest.parser(), in);
        member(update.getID());
        peerUrls(update.getPeerURLsList());
      }
      case "MemberRemove" -> member(parse(MemberRemoveRequest.parser(), in).getID());
      case "MemberPromote" -> member(parse(MemberPromoteRequest.parser(), in).getID());
      case "MoveLeader" -> member(parse(MoveLeaderRequest.parser(), in).getTargetID());
      case "SetVoters" -> number(VOTERS, parse(SetVotersRequest.parser(), in).getVoters());
      case "ShrinkTo" -> text(KEPT_MEMBER, parse(ShrinkToRequest.parser(), in).getName());
      case "HashKV" -> number(HASHED_REVISION, parse(HashKVRequest.parser(), in).getRevision());
      case "Alarm" -> {
        AlarmRequest alarm = parse(AlarmRequest.parser(), in);
        constant(ACTION, alarm.getAction(), alarm.getActionValue());
        member(alarm.getMemberID());
        constant(ALARM, alarm.getAlarm(), alarm.getAlarmValue());
      }
      case "Downgrade" -> {
        DowngradeRequest downgrade = parse(DowngradeRequest.parser(), in);
        constant(ACTION, downgrade.getAction(), downgrade.getActionValue());
        text(VERSION, downgrade.getVersion());
      }
      default -> userFields(method, in);
    }
  }

  private void userFields(String method, byte[] in) throws InvalidProtocolBufferException {
    switch (method) {
      case "Authenticate" -> text(TARGET_USER, parse(AuthenticateRequest.parser(), in).getName());
      case "UserAdd" -> text(TARGET_USER, parse(AuthUserAddRequest.parser(), in).getName());
      case "UserGet" -> text(TARGET_USER, parse(AuthUserGetRequest.parser(), in).getName());
      case "UserDelete" -> text(TARGET_USER, parse(AuthUserDeleteRequest.parser(), in).getName());
      case "UserChangePassword" ->
          text(TARGET_USER, parse(AuthUserChangePasswordRequest.parser(), in).getName());
      case "UserGrantRole" -> {
        AuthUserGrantRoleRequest grant = parse(AuthUserGrantRoleRequest.parser(), in);
        text(TARGET_USER, grant.getUser());
        text(ROLE, grant.getRole());
      }
      case "UserRevokeRole" -> {
        AuthUserRevokeRoleRequest revoke = parse(AuthUserRevokeRoleRequest.parser(), in);
        text(TARGET_USER, revoke.getName());
        text(ROLE, revoke.getRole());
      }
      default -> roleFields(method, in);
    }
  }

  private void roleFields(String method, byte[] in) throws InvalidProtocolBufferException {
    switch (method) {
      case "RoleAdd" -> text(ROLE, parse(AuthRoleAddRequest.parser(), in).getName());
      case "RoleGet" -> text(ROLE, parse(AuthRoleGetRequest.parser(), in).getRole());
      case "RoleDelete" -> text(ROLE, parse(AuthRoleDeleteRequest.parser(), in).getRole());
      case "RoleGrantPermission" -> {
        AuthRoleGrantPermissionRequest grant = parse(AuthRoleGrantPermissionRequest.parser(), in);
        Permission permission = grant.getPerm();
        text(ROLE, grant.getName());
        constant(PERMISSION, permission.getPermType(), permission.getPermTypeValue());
        keys(permission.getKey(), permission.getRangeEnd());
      }
      case "RoleRevokePermission" -> {
        AuthRoleRevokePermissionRequest revoke =
            parse(AuthRoleRevokePermissionRequest.parser(), in);
        text(ROLE, revoke.getRole());
        keys(revoke.getKey(), revoke.getRangeEnd());
      }
      default -> {
        // the other requests have no loggable fields
      }
    }
  }

  private void put(PutRequest put) {
    lease(put.getLease());
    keys(put.getKey(), ByteString.EMPTY);
  }

  private void delete(DeleteRangeRequest delete) {
    keys(delete.getKey(), delete.getRangeEnd());
  }

  private void range(RangeRequest range) {
    keys(range.getKey(), range.getRangeEnd());
  }

  private void watch(WatchRequest request) {
    WatchCreateRequest create = request.getCreateRequest();
    number(START_REVISION, create.getStartRevision());
    keys(create.getKey(), create.getRangeEnd());
    number(CANCEL_WATCH, request.getCancelRequest().getWatchId());
  }

  /** A lock or an election, whose keys are below its name and a slash. */
  private void queue(ByteString name, long lease) {
    lease(lease);
    keys(name, ByteString.EMPTY);
    if (keys instanceof KeyFilter filter) {
      matches |= filter.visit(with(name, "/"), with(name, "0"));
    }
  }

  private static byte[] with(ByteString name, String suffix) {
    return name.concat(ByteString.copyFromUtf8(suffix)).toByteArray();
  }

  private void leader(LeaderKey leader) {
    lease(leader.getLease());
    keys(leader.getKey(), ByteString.EMPTY);
  }

  private void txn(TxnRequest txn) {
    operations = txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount();
    if (operations > 0) {
      beginList(OPS);
      operations(txn, "");
      endList();
      if (omitsOperations) {
        line.flag(MORE_OPS, true);
      }
    }
  }

  /**
   * Writes the compares and operations of a transaction as JSON objects.
   *
   * @param path the branches around it, such as {@code success/failure}
   */
  private void operations(TxnRequest txn, String path) {
    for (Compare compare : txn.getCompareList()) {
      if (!hasRoom()) {
        return;
      }
      beginOp(COMPARE_OP, path);
      keys(compare.getKey(), compare.getRangeEnd());
      line.raw(END_OF_OP);
    }
    branch(txn.getSuccessList(), path.isEmpty() ? "success" : path + "/success");
    branch(txn.getFailureList(), path.isEmpty() ? "failure" : path + "/failure");
  }

  private void branch(List<RequestOp> ops, String path) {
    for (RequestOp op : ops) {
      if (!hasRoom()) {
        return;
      }
      writes |= op.hasRequestPut() || op.hasRequestDeleteRange();
      if (op.hasRequestTxn()) {
        operations(op.getRequestTxn(), path);
      } else if (op.hasRequestPut()) {
        beginOp(PUT_OP, path);
        put(op.getRequestPut());
        line.raw(END_OF_OP);
      } else if (op.hasRequestDeleteRange()) {
        beginOp(DELETE_OP, path);
        delete(op.getRequestDeleteRange());
        line.raw(END_OF_OP);
      } else if (op.hasRequestRange()) {
        beginOp(RANGE_OP, path);
        range(op.getRequestRange());
        line.raw(END_OF_OP);
      }
    }
  }

  private boolean hasRoom() {
    boolean full = line.length() > endOfRoom || keys.hasEnough();
    if (full) {
      omitsOperations = true;
      assumeAnyWrite();
    }
    return !full;
  }

  /** What is not described may write to any key, so the request is logged. */
  private void assumeAnyWrite() {
    writes = true;
    matches = true;
  }

  private void beginOp(byte[] op, String path) {
    line.raw(op);
    text(BRANCH, path);
  }

  private void keys(ByteString first, ByteString rangeEnd) {
    if (first.isEmpty() && rangeEnd.isEmpty()) {
      return;
    }
    byte[] key = first.toByteArray();
    byte[] end = rangeEnd.toByteArray();
    line.text(KEY, key, 0, key.length);
    if (end.length > 0) {
      line.text(RANGE_END, end, 0, end.length);
    }
    namesKeys = true;
    matches |= keys.visit(key, end);
  }

  private void peerUrls(List<String> urls) {
    beginList(PEER_URLS);
    for (String url : urls) {
      byte[] text = Utf8.bytes(url);
      line.element(text, 0, text.length);
    }
    endList();
  }

  private void beginList(Name name) {
    line.raw(name.text());
    line.raw('[');
  }

  private void endList() {
    if (line.array()[line.length() - 1] == ',') {
      line.truncate(line.length() - 1);
    }
    line.raw(']');
  }

  /** Writes the name of an enum constant, or its number if this version does not know it. */
  private void constant(Name name, Enum<?> constant, int number) {
    if (constant.name().equals("UNRECOGNIZED")) {
      line.number(name, number);
    } else {
      line.text(name, constant.name());
    }
  }

  private void text(Name name, String value) {
    if (!value.isEmpty()) {
      line.text(name, value);
    }
  }

  private void number(Name name, long value) {
    if (value != 0) {
      line.number(name, value);
    }
  }

  private void lease(long id) {
    if (id != 0) {
      line.lease(LEASE, id);
    }
  }

  private void member(long id) {
    if (id != 0) {
      line.hex(MEMBER, id, 1);
    }
  }
}
