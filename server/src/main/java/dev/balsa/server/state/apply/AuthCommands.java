package dev.balsa.server.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.WireExtension;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.command.InternalAuthenticateRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.TokenUsesProto.TokenUses;
import java.util.Optional;

/**
 * Executes the commands that change users, roles and permissions, and those that authenticate a
 * user. Apply thread only.
 */
record AuthCommands(AuthState auth, ClusterState cluster, Store store) {

  /** Whether only root may use the command. */
  static boolean needsRoot(CommandKind kind) {
    return switch (kind) {
      case AUTH_ENABLE,
          AUTH_DISABLE,
          AUTH_USER_ADD,
          AUTH_USER_DELETE,
          AUTH_USER_CHANGE_PASSWORD,
          AUTH_USER_GRANT_ROLE,
          AUTH_USER_REVOKE_ROLE,
          AUTH_ROLE_ADD,
          AUTH_ROLE_DELETE,
          AUTH_ROLE_GRANT_PERMISSION,
          AUTH_ROLE_REVOKE_PERMISSION ->
          true;
      default -> false;
    };
  }

  CommandOutcome execute(long index, CommandKind kind, InternalRaftRequest r) {
    if (kind == CommandKind.AUTHENTICATE) {
      return logIn(index, r.getAuthenticate());
    }
    EtcdError refused = change(kind, r);
    return refused == null
        ? new CommandOutcome.Done(store.revision())
        : new CommandOutcome.Failed(refused);
  }

  private CommandOutcome logIn(long index, InternalAuthenticateRequest r) {
    Optional<ByteString> uses = WireExtension.TOKEN_USES.bytesIn(r);
    TokenUses report = TokenUses.getDefaultInstance();
    if (uses.isPresent() && cluster.snapshot().has(ClusterFeature.STORED_TOKENS)) {
      report = parse(uses.get());
      auth.recordUses(report);
      if (r.getName().isEmpty()) {
        return new CommandOutcome.Done(store.revision());
      }
    }
    String token = r.getSimpleToken().isEmpty() ? "" : r.getSimpleToken() + "." + index;
    EtcdError refused = auth.logIn(r.getName(), token, report.getUsesList());
    return refused == null
        ? new CommandOutcome.LoggedIn(
            r.getName(), auth.snapshot().revision(), token, store.revision())
        : new CommandOutcome.Failed(refused);
  }

  private static TokenUses parse(ByteString uses) {
    try {
      return TokenUses.parseFrom(uses);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode the tokens in a log entry", e);
    }
  }

  private EtcdError change(CommandKind kind, InternalRaftRequest r) {
    long id = CommandCodec.requestIdOf(r);
    return switch (kind) {
      case AUTH_ENABLE -> auth.enable();
      case AUTH_DISABLE -> auth.disable();
      case AUTH_USER_ADD -> auth.addUser(r.getAuthUserAdd(), id);
      case AUTH_USER_DELETE -> auth.deleteUser(r.getAuthUserDelete().getName());
      case AUTH_USER_CHANGE_PASSWORD -> auth.changePassword(r.getAuthUserChangePassword(), id);
      case AUTH_USER_GRANT_ROLE ->
          auth.grantRole(r.getAuthUserGrantRole().getUser(), r.getAuthUserGrantRole().getRole());
      case AUTH_USER_REVOKE_ROLE ->
          auth.revokeRole(r.getAuthUserRevokeRole().getName(), r.getAuthUserRevokeRole().getRole());
      case AUTH_ROLE_ADD -> auth.addRole(r.getAuthRoleAdd().getName());
      case AUTH_ROLE_DELETE -> auth.deleteRole(r.getAuthRoleDelete().getRole());
      case AUTH_ROLE_GRANT_PERMISSION ->
          auth.grantPermission(
              r.getAuthRoleGrantPermission().getName(),
              r.getAuthRoleGrantPermission().hasPerm()
                  ? r.getAuthRoleGrantPermission().getPerm()
                  : null);
      case AUTH_ROLE_REVOKE_PERMISSION -> revoke(r.getAuthRoleRevokePermission());
      default -> null; // a read-only request: etcd writes these into its log, Balsa does not
    };
  }

  private EtcdError revoke(AuthRoleRevokePermissionRequest r) {
    return auth.revokePermission(r.getRole(), r.getKey(), r.getRangeEnd());
  }
}
