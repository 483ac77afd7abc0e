package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleDeleteRequest;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthRoleGetResponse;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthRoleListResponse;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.AuthStatusResponse;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthUserGetRequest;
import dev.balsa.api.AuthUserGetResponse;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthUserListResponse;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.jepsen.requests.Connection.User;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.stream.IntStream;

/** Requests to the Auth service, and requests without a token. */
record AuthSteps(Dice dice, Keys keys, boolean hasUsers) {
  private static final int LONG_NAME_BYTES = 1_000_000;

  /** A bcrypt hash in base64, as etcd's API takes it. */
  private static final String HASH =
      Json.base64(ByteString.copyFromUtf8("$2a$04$" + "a".repeat(53)));

  /** Creates the users of {@link User}, and enables authentication. */
  static void enable(Route route) throws InterruptedException {
    for (User user : List.of(User.ROOT, User.APP)) {
      route.ask(addUser(user.login, User.PASSWORD)).requireOkOr(EtcdError.USER_ALREADY_EXIST);
      route.ask(addRole(user.login)).requireOkOr(EtcdError.ROLE_ALREADY_EXIST);
      route.ask(grantRole(user.login)).requireOkOr();
    }
    route.ask(permit(User.APP.login, permission(Span.ALL, 2))).requireOkOr();
    route.ask(Call.empty(AuthGrpc.getAuthEnableMethod())).requireOkOr();
  }

  private static Call addUser(String name, String password) {
    return Call.of(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName(name).setPassword(password));
  }

  private static Call addRole(String name) {
    return Call.of(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name));
  }

  /** Grants a user the role with the same name. */
  private static Call grantRole(String name) {
    return Call.of(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name));
  }

  private static Permission permission(Span span, int type) {
    return Permission.newBuilder()
        .setKey(span.key())
        .setRangeEnd(span.end())
        .setPermTypeValue(type)
        .build();
  }

  private static Call permit(String role, Permission permission) {
    return Call.of(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission));
  }

  private static Call logIn(String name, String password) {
    return Call.of(
        AuthGrpc.getAuthenticateMethod(),
        AuthenticateRequest.newBuilder().setName(name).setPassword(password));
  }

  Step any() {
    return switch (dice.below(6)) {
      case 0 -> offAndOn();
      case 1, 2 -> hasUsers ? withoutToken() : account();
      default -> account();
    };
  }

  /** Roles with long names are refused before they fill the heap. */
  Step longNames(long heapBytes) {
    List<String> names =
        IntStream.range(0, (int) (heapBytes / LONG_NAME_BYTES)).mapToObj(i -> "long" + i).toList();
    String padding = "-".repeat(LONG_NAME_BYTES);
    return new Step(
        List.of(),
        session -> {
          Route route = Route.plain(session.route().member());
          int added = 0;
          for (boolean fits = true; fits && added < names.size(); added++) {
            Answer answer = route.ask(addRole(names.get(added) + padding));
            answer.requireOkOr(EtcdError.HEAP_SHARE_EXCEEDED, EtcdError.ROLE_ALREADY_EXIST);
            fits = !answer.is(EtcdError.HEAP_SHARE_EXCEEDED);
          }
          for (String name : names.subList(0, added)) {
            AuthRoleDeleteRequest.Builder delete =
                AuthRoleDeleteRequest.newBuilder().setRole(name + padding);
            route
                .ask(Call.of(AuthGrpc.getRoleDeleteMethod(), delete))
                .requireOkOr(EtcdError.ROLE_NOT_FOUND);
          }
          // Each member learns from reports that the others have room again.
          Call probe =
              Call.of(
                  KVGrpc.getTxnMethod(),
                  TxnRequest.newBuilder()
                      .addFailure(
                          KvSteps.op(
                              PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(padding)))));
          for (int member : session.members.running()) {
            while (route
                .at(session.members.connection(member))
                .ask(probe)
                .is(EtcdError.HEAP_SHARE_EXCEEDED)) {
              Session.pause();
            }
          }
        });
  }

  private Step withoutToken() {
    Span span = keys.group().all();
    Call call =
        dice.oneIn(2)
            ? Call.of(KVGrpc.getRangeMethod(), span.range())
            : Call.of(KVGrpc.getDeleteRangeMethod(), span.delete().setPrevKv(true));
    return new Step(
        List.of(call),
        session ->
            session
                .route()
                .as(User.NONE)
                .ask(call)
                .requireRefusal(EtcdError.USER_EMPTY, EtcdError.PERMISSION_DENIED));
  }

  private Step offAndOn() {
    Call status = Call.empty(AuthGrpc.getAuthStatusMethod());
    Call disable = Call.empty(AuthGrpc.getAuthDisableMethod());
    Call enable = Call.empty(AuthGrpc.getAuthEnableMethod());
    return new Step(
        List.of(status, disable, enable),
        session -> {
          Route route = session.rootRoute();
          Messages.requireEqual(
              "enabled", hasUsers, route.ask(status).as(AuthStatusResponse.class).getEnabled());
          route.ask(disable).requireOkOr();
          if (hasUsers) {
            route.ask(enable).requireOkOr();
          } else {
            route.ask(enable).requireRefusal(EtcdError.ROOT_USER_NOT_EXIST);
          }
          session.members.running().forEach(m -> session.members.connection(m).forgetTokens());
        });
  }

  /** The life of a user and a role with a fresh name. */
  private Step account() {
    String name = "u" + dice.positive();
    boolean noPassword = dice.oneIn(3);
    AuthUserAddRequest.Builder add = AuthUserAddRequest.newBuilder().setName(name);
    add.setHashedPassword(dice.oneIn(2) ? HASH : "").setPassword(noPassword ? "" : "first");
    add.getOptionsBuilder().setNoPassword(noPassword);
    Call addUser = Call.of(AuthGrpc.getUserAddMethod(), add);
    Call getUser =
        Call.of(AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(name));
    Script script = new Script().send(addUser).refuse(addUser, EtcdError.USER_ALREADY_EXIST);
    if (!noPassword) {
      passwords(script, name);
    }
    script
        .refuse(grantRole(name), EtcdError.ROLE_NOT_FOUND)
        .send(addRole(name))
        .send(grantRole(name))
        .expect(getUser, AuthUserGetResponse.newBuilder().addRoles(name))
        .check(
            Call.empty(AuthGrpc.getUserListMethod()),
            answer -> requireListed(name, answer.as(AuthUserListResponse.class).getUsersList()))
        .check(
            Call.empty(AuthGrpc.getRoleListMethod()),
            answer -> requireListed(name, answer.as(AuthRoleListResponse.class).getRolesList()));
    permissions(script, name);
    return script
        .send(
            Call.of(
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(name)))
        .expect(getUser, AuthUserGetResponse.newBuilder())
        .send(
            Call.of(
                AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteRequest.newBuilder().setRole(name)))
        .send(
            Call.of(
                AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(name)))
        .refuse(getUser, EtcdError.USER_NOT_FOUND)
        .step();
  }

  private void passwords(Script script, String name) {
    AuthUserChangePasswordRequest.Builder change =
        AuthUserChangePasswordRequest.newBuilder().setName(name);
    boolean hashed = dice.oneIn(2);
    script.send(
        Call.of(
            AuthGrpc.getUserChangePasswordMethod(),
            hashed ? change.setHashedPassword(HASH) : change.setPassword("second")));
    script.refuse(
        logIn(name, "first"), hasUsers ? EtcdError.AUTH_FAILED : EtcdError.AUTH_NOT_ENABLED);
    if (hasUsers && !hashed) {
      script.send(logIn(name, "second"));
    }
  }

  private void permissions(Script script, String name) {
    Span span = dice.oneIn(2) ? keys.group().all() : Span.of(keys.key());
    Permission permission = permission(span, dice.below(3));
    Call get = Call.of(AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole(name));
    Call revoke =
        Call.of(
            AuthGrpc.getRoleRevokePermissionMethod(),
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(name)
                .setKey(span.key())
                .setRangeEnd(span.end()));
    script
        .send(permit(name, permission))
        .expect(get, AuthRoleGetResponse.newBuilder().addPerm(permission))
        .send(revoke)
        .refuse(revoke, EtcdError.PERMISSION_NOT_GRANTED);
  }

  private static void requireListed(String name, List<String> names) {
    Violation.require(names.contains(name), "%s is not among %s", name, names);
  }
}
