package dev.balsa.client;

import static dev.balsa.api.WellFormedText.require;

import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleDeleteRequest;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthRoleListRequest;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.AuthStatusRequest;
import dev.balsa.api.AuthStatusResponse;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthUserGetRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthUserListRequest;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.UserAddOptions;
import dev.balsa.client.engine.call.RetrySafety;
import io.grpc.MethodDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages users, roles and permissions. They belong to the whole cluster: the client's namespace is
 * not applied to their names and key ranges. Thread-safe.
 *
 * <pre>{@code
 * auth.addRole("app").await();
 * auth.allow("app", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("app/"))).await();
 * auth.addUser("alice", "secret").await();
 * auth.grantRole("alice", "app").await();
 * }</pre>
 */
public final class Auth {

  private final Calls calls;

  Auth(Calls calls) {
    this.calls = calls;
  }

  /** The kind of access that a role has to keys. */
  public enum Access {
    /** Reading and watching. */
    READ,
    /** Putting and deleting. */
    WRITE,
    /** Reading, watching, putting and deleting. */
    READ_WRITE
  }

  /** A permission: a kind of access to a range of keys. */
  public record Grant(Access access, KeyRange range) {}

  /** Enables authentication. A user {@code root} with the role {@code root} must exist. */
  public Reply<@Nullable Void> enable() {
    return change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  /** Disables authentication. */
  public Reply<@Nullable Void> disable() {
    return change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
  }

  /** Returns whether authentication is enabled. */
  public Reply<Boolean> isEnabled() {
    return calls.unary(
        AuthGrpc.getAuthStatusMethod(),
        AuthStatusRequest.getDefaultInstance(),
        RetrySafety.READ,
        AuthStatusResponse::getEnabled);
  }

  /** Adds a user. */
  public Reply<@Nullable Void> addUser(String name, String password) {
    return change(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(require(name))
            .setPassword(require(password))
            .build());
  }

  /** Adds a user that authenticates with a client certificate and has no password. */
  public Reply<@Nullable Void> addUserWithoutPassword(String name) {
    return change(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(require(name))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
  }

  /** Removes a user. */
  public Reply<@Nullable Void> deleteUser(String name) {
    return change(
        AuthGrpc.getUserDeleteMethod(),
        AuthUserDeleteRequest.newBuilder().setName(require(name)).build());
  }

  /** Changes the password of a user. */
  public Reply<@Nullable Void> changePassword(String name, String password) {
    return change(
        AuthGrpc.getUserChangePasswordMethod(),
        AuthUserChangePasswordRequest.newBuilder()
            .setName(require(name))
            .setPassword(require(password))
            .build());
  }

  /** Returns the names of all users. */
  public Reply<List<String>> users() {
    return calls.unary(
        AuthGrpc.getUserListMethod(),
        AuthUserListRequest.getDefaultInstance(),
        RetrySafety.READ,
        response -> List.copyOf(response.getUsersList()));
  }

  /** Returns the roles of a user. */
  public Reply<List<String>> rolesOf(String user) {
    return calls.unary(
        AuthGrpc.getUserGetMethod(),
        AuthUserGetRequest.newBuilder().setName(require(user)).build(),
        RetrySafety.READ,
        response -> List.copyOf(response.getRolesList()));
  }

  /** Grants a role to a user. */
  public Reply<@Nullable Void> grantRole(String user, String role) {
    return change(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder()
            .setUser(require(user))
            .setRole(require(role))
            .build());
  }

  /** Revokes a role from a user. */
  public Reply<@Nullable Void> revokeRole(String user, String role) {
    return change(
        AuthGrpc.getUserRevokeRoleMethod(),
        AuthUserRevokeRoleRequest.newBuilder()
            .setName(require(user))
            .setRole(require(role))
            .build());
  }

  /** Adds a role. */
  public Reply<@Nullable Void> addRole(String name) {
    return change(
        AuthGrpc.getRoleAddMethod(),
        AuthRoleAddRequest.newBuilder().setName(require(name)).build());
  }

  /** Removes a role. */
  public Reply<@Nullable Void> deleteRole(String name) {
    return change(
        AuthGrpc.getRoleDeleteMethod(),
        AuthRoleDeleteRequest.newBuilder().setRole(require(name)).build());
  }

  /** Returns the names of all roles. */
  public Reply<List<String>> roles() {
    return calls.unary(
        AuthGrpc.getRoleListMethod(),
        AuthRoleListRequest.getDefaultInstance(),
        RetrySafety.READ,
        response -> List.copyOf(response.getRolesList()));
  }

  /** Returns the permissions of a role. */
  public Reply<List<Grant>> grantsOf(String role) {
    return calls.unary(
        AuthGrpc.getRoleGetMethod(),
        AuthRoleGetRequest.newBuilder().setRole(require(role)).build(),
        RetrySafety.READ,
        response -> response.getPermList().stream().map(Auth::grant).toList());
  }

  /** Grants a permission to a role. */
  public Reply<@Nullable Void> allow(String role, Grant grant) {
    Permission permission =
        Permission.newBuilder()
            .setPermType(type(grant.access()))
            .setKey(grant.range().wireKey())
            .setRangeEnd(grant.range().wireEnd())
            .build();
    return change(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(require(role))
            .setPerm(permission)
            .build());
  }

  /** Revokes a role's permission for exactly this range of keys. */
  public Reply<@Nullable Void> forbid(String role, KeyRange range) {
    return change(
        AuthGrpc.getRoleRevokePermissionMethod(),
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(require(role))
            .setKey(range.wireKey())
            .setRangeEnd(range.wireEnd())
            .build());
  }

  private <Q, A> Reply<Void> change(MethodDescriptor<Q, A> method, Q request) {
    return calls.unary(method, request, RetrySafety.ONCE, response -> null);
  }

  private static Permission.Type type(Access access) {
    return switch (access) {
      case READ -> Permission.Type.READ;
      case WRITE -> Permission.Type.WRITE;
      case READ_WRITE -> Permission.Type.READWRITE;
    };
  }

  private static Grant grant(Permission permission) {
    Access access =
        switch (permission.getPermType()) {
          case READ -> Access.READ;
          case WRITE -> Access.WRITE;
          default -> Access.READ_WRITE;
        };
    KeyRange range =
        new KeyRange(Bytes.from(permission.getKey()), Bytes.from(permission.getRangeEnd()));
    return new Grant(access, range);
  }
}
