package dev.balsa.server.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.balsa.api.WireExtension;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.List;
import java.util.Locale;

/**
 * The kind of command in a log entry.
 *
 * <p>A command is encoded as etcd's {@code InternalRaftRequest}: a header with the request's id,
 * and one field with the client's unchanged request. The numbers are that message's field numbers;
 * they are part of the stored format.
 */
public enum CommandKind {
  RANGE(3),
  PUT(4),
  DELETE_RANGE(5),
  TXN(6),
  COMPACTION(7),
  LEASE_GRANT(8),
  LEASE_REVOKE(9),
  ALARM(10),
  LEASE_CHECKPOINT(11),
  AUTH_ENABLE(1000),
  AUTH_DISABLE(1011),
  AUTHENTICATE(1012),
  AUTH_STATUS(1013),
  AUTH_USER_ADD(1100),
  AUTH_USER_DELETE(1101),
  AUTH_USER_GET(1102),
  AUTH_USER_CHANGE_PASSWORD(1103),
  AUTH_USER_GRANT_ROLE(1104),
  AUTH_USER_REVOKE_ROLE(1105),
  AUTH_USER_LIST(1106),
  AUTH_ROLE_LIST(1107),
  AUTH_ROLE_ADD(1200),
  AUTH_ROLE_DELETE(1201),
  AUTH_ROLE_GET(1202),
  AUTH_ROLE_GRANT_PERMISSION(1203),
  AUTH_ROLE_REVOKE_PERMISSION(1204),
  CLUSTER_VERSION_SET(1300),
  CLUSTER_MEMBER_ATTR_SET(1301),
  DOWNGRADE_INFO_SET(1302),

  /** Raises the {@link ClusterFormat}. */
  RAISE_FORMAT(WireExtension.RAISE_FORMAT.number()),

  /** See {@link RevisionRaise}. */
  RAISE_REVISION_TO(WireExtension.RAISE_REVISION_TO.number()),

  /** The same, as release 0.2.0 wrote it. */
  RAISE_REVISION(WireExtension.RAISE_REVISION.number()),

  /** Changes the {@link AutopilotState}; see {@link AutopilotCodec}. */
  AUTOPILOT(WireExtension.AUTOPILOT_UPDATE.number()),

  /** Ends {@link EtcdMode}. */
  FINISH_MOVE(WireExtension.FINISH_MOVE.number());

  private static final List<CommandKind> PRECEDENCE =
      List.of(
          PUT,
          TXN,
          DELETE_RANGE,
          LEASE_GRANT,
          LEASE_REVOKE,
          RANGE,
          COMPACTION,
          ALARM,
          LEASE_CHECKPOINT,
          CLUSTER_MEMBER_ATTR_SET,
          CLUSTER_VERSION_SET,
          RAISE_FORMAT,
          RAISE_REVISION,
          RAISE_REVISION_TO,
          FINISH_MOVE,
          AUTOPILOT,
          DOWNGRADE_INFO_SET,
          AUTHENTICATE,
          AUTH_ENABLE,
          AUTH_DISABLE,
          AUTH_STATUS,
          AUTH_USER_ADD,
          AUTH_USER_DELETE,
          AUTH_USER_GET,
          AUTH_USER_CHANGE_PASSWORD,
          AUTH_USER_GRANT_ROLE,
          AUTH_USER_REVOKE_ROLE,
          AUTH_USER_LIST,
          AUTH_ROLE_LIST,
          AUTH_ROLE_ADD,
          AUTH_ROLE_DELETE,
          AUTH_ROLE_GET,
          AUTH_ROLE_GRANT_PERMISSION,
          AUTH_ROLE_REVOKE_PERMISSION);

  /** Balsa's own kinds have the field numbers from here on. */
  private static final int FIRST_OWN_FIELD = 2000;

  private final int fieldNumber;

  CommandKind(int fieldNumber) {
    this.fieldNumber = fieldNumber;
  }

  /**
   * The kind of the request in an entry; null if this version does not know it. If an entry had
   * several requests, the first in {@link #PRECEDENCE} would count.
   */
  public static CommandKind of(InternalRaftRequest r) {
    for (CommandKind kind : PRECEDENCE) {
      if (kind.isIn(r)) {
        return kind;
      }
    }
    return null;
  }

  private boolean isIn(InternalRaftRequest r) {
    return switch (this) {
      case PUT -> r.hasPut();
      case TXN -> r.hasTxn();
      case DELETE_RANGE -> r.hasDeleteRange();
      case LEASE_GRANT -> r.hasLeaseGrant();
      case LEASE_REVOKE -> r.hasLeaseRevoke();
      case RANGE -> r.hasRange();
      case COMPACTION -> r.hasCompaction();
      case ALARM -> r.hasAlarm();
      case LEASE_CHECKPOINT -> r.hasLeaseCheckpoint();
      case CLUSTER_MEMBER_ATTR_SET -> r.hasClusterMemberAttrSet();
      case CLUSTER_VERSION_SET -> r.hasClusterVersionSet();
      case RAISE_FORMAT, RAISE_REVISION, RAISE_REVISION_TO, FINISH_MOVE, AUTOPILOT ->
          r.getUnknownFields().hasField(fieldNumber);
      case DOWNGRADE_INFO_SET -> r.hasDowngradeInfoSet();
      case AUTHENTICATE -> r.hasAuthenticate();
      case AUTH_ENABLE -> r.hasAuthEnable();
      case AUTH_DISABLE -> r.hasAuthDisable();
      case AUTH_STATUS -> r.hasAuthStatus();
      case AUTH_USER_ADD -> r.hasAuthUserAdd();
      case AUTH_USER_DELETE -> r.hasAuthUserDelete();
      case AUTH_USER_GET -> r.hasAuthUserGet();
      case AUTH_USER_CHANGE_PASSWORD -> r.hasAuthUserChangePassword();
      case AUTH_USER_GRANT_ROLE -> r.hasAuthUserGrantRole();
      case AUTH_USER_REVOKE_ROLE -> r.hasAuthUserRevokeRole();
      case AUTH_USER_LIST -> r.hasAuthUserList();
      case AUTH_ROLE_LIST -> r.hasAuthRoleList();
      case AUTH_ROLE_ADD -> r.hasAuthRoleAdd();
      case AUTH_ROLE_DELETE -> r.hasAuthRoleDelete();
      case AUTH_ROLE_GET -> r.hasAuthRoleGet();
      case AUTH_ROLE_GRANT_PERMISSION -> r.hasAuthRoleGrantPermission();
      case AUTH_ROLE_REVOKE_PERMISSION -> r.hasAuthRoleRevokePermission();
    };
  }

  /** Whether etcd has no such command. */
  public boolean isOwn() {
    return fieldNumber >= FIRST_OWN_FIELD;
  }

  /** The request in an entry of this kind, one of Balsa's own. */
  ByteString ownBodyIn(InternalRaftRequest r) throws InvalidProtocolBufferException {
    List<ByteString> bodies = r.getUnknownFields().getField(fieldNumber).getLengthDelimitedList();
    if (bodies.isEmpty()) {
      throw new InvalidProtocolBufferException("the entry has no request of the kind " + this);
    }
    return bodies.get(0);
  }

  /**
   * The empty requests that accompany one of this kind in its entry, for readers that do not know
   * it. etcd's tools panic on an entry without a request that they know, but skip one about a
   * downgrade. An older release of Balsa must stop instead, as it does at an autopilot command
   * without an action. Both come after Balsa's other kinds in {@link #PRECEDENCE}.
   */
  List<CommandKind> companions() {
    if (!isOwn()) {
      return List.of();
    }
    return this == AUTOPILOT || this == FINISH_MOVE
        ? List.of(DOWNGRADE_INFO_SET)
        : List.of(DOWNGRADE_INFO_SET, AUTOPILOT);
  }

  /** Whether an entry that {@link CommandCodec} has made is of this kind, one of Balsa's own. */
  public boolean begins(byte[] data) {
    int tag = fieldNumber << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    return data.length > 1 && data[0] == (byte) (tag | 0x80) && data[1] == (byte) (tag >>> 7);
  }

  /** The field of {@code InternalRaftRequest} that holds a request of this kind. */
  public int fieldNumber() {
    return fieldNumber;
  }

  /** etcd's name for it in metrics, such as {@code DeleteRange}. */
  public String etcdName() {
    StringBuilder text = new StringBuilder();
    for (String word : name().split("_", -1)) {
      text.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return text.toString();
  }
}
