package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthEnableResponse;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthRoleGetResponse;
import dev.balsa.api.AuthRoleListRequest;
import dev.balsa.api.AuthRoleListResponse;
import dev.balsa.api.AuthStatusRequest;
import dev.balsa.api.AuthStatusResponse;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserGetRequest;
import dev.balsa.api.AuthUserGetResponse;
import dev.balsa.api.AuthUserListRequest;
import dev.balsa.api.AuthUserListResponse;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.Role;
import dev.balsa.api.User;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.ReadPath;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WriteCall;
import dev.balsa.server.api.wire.AuthWarning;
import dev.balsa.server.api.wire.MethodCatalog;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.server.state.auth.Passwords;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * {@code etcdserverpb.Auth}. Changes go through the log, and a password leaves its request only as
 * a hash. Queries are linearizable: they see the users and roles after every acknowledged change.
 */
final class AuthService {

  private static final String ROOT = "root";
  private static final int CACHE_KEY_BYTES = 32;
  private static final Permission EVERYTHING =
      Permission.newBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setRangeEnd(ByteString.copyFrom(new byte[] {0}))
          .build();
  private static final Status PASSWORD_TOO_LONG =
      Status.UNKNOWN.withDescription("bcrypt: password length exceeds 72 bytes");

  private final ApiContext context;
  private final ReadPath reads;

  /** Hashes passwords on at most half of the background threads. */
  private final BackgroundQueue work;

  /** Signs tokens, which must not wait for the passwords of later log-ins. */
  private final BackgroundQueue signing;

  private final PasswordChecks checks;

  AuthService(ApiContext context) {
    this.context = context;
    this.reads = new ReadPath(context);
    int threads = Runtime.getRuntime().availableProcessors() / 2;
    this.work = new BackgroundQueue(context.background(), threads);
    this.signing = new BackgroundQueue(context.background(), threads);
    Authority authority = context.authority();
    PasswordCache cache = new PasswordCache(authority.cachesPasswords(), context.clock()::nanoTime);
    this.checks =
        new PasswordChecks(work, Passwords::matches, cache, authority.newSecret(CACHE_KEY_BYTES));
  }

  /** Forgets the cached passwords that have expired or changed. */
  void tick() {
    checks.sweep(account -> account.existsIn(context.authority().snapshot()));
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    MethodBinder.Service service =
        binder
            .service(AuthGrpc.SERVICE_NAME)
            .unary("AuthStatus", this::status)
            .unary("Authenticate", this::authenticate)
            .unary("UserAdd", this::userAdd)
            .unary("UserChangePassword", this::userChangePassword)
            .unary("UserGet", this::userGet)
            .unary("UserList", this::userList)
            .unary("RoleGet", this::roleGet)
            .unary("RoleList", this::roleList);
    change(service, "AuthEnable", CommandKind.AUTH_ENABLE);
    change(service, "AuthDisable", CommandKind.AUTH_DISABLE);
    change(service, "UserDelete", CommandKind.AUTH_USER_DELETE);
    change(service, "UserGrantRole", CommandKind.AUTH_USER_GRANT_ROLE);
    change(service, "UserRevokeRole", CommandKind.AUTH_USER_REVOKE_ROLE);
    bindRoles(service);
    return service.build();
  }

  private void bindRoles(MethodBinder.Service service) {
    change(service, "RoleAdd", CommandKind.AUTH_ROLE_ADD);
    change(service, "RoleDelete", CommandKind.AUTH_ROLE_DELETE);
    change(service, "RoleGrantPermission", CommandKind.AUTH_ROLE_GRANT_PERMISSION);
    change(service, "RoleRevokePermission", CommandKind.AUTH_ROLE_REVOKE_PERMISSION);
  }

  /** Binds a change whose request goes into the log unchanged. */
  private void change(MethodBinder.Service service, String method, CommandKind kind) {
    String name = MethodDescriptor.generateFullMethodName(AuthGrpc.SERVICE_NAME, method);
    var unused =
        service.unary(
            method,
            (bytes, call) -> {
              RequestChecks.verify(MethodCatalog.request(name).getParserForType(), bytes);
              propose(kind, bytes, call);
            });
  }

  /** Catches up first, because applying the change does not check whether a token is revoked. */
  private void propose(CommandKind kind, byte[] body, UnaryCall call) {
    CallAuthorizer authorizer = context.authorizer();
    if (authorizer.isAuthDisabled()) {
      proposeNow(kind, body, call);
    } else {
      authorizer.authorizeAfterCatchUp(
          call, CallAuthorizer.ROOT, () -> proposeNow(kind, body, call));
    }
  }

  /** The response to every change is just a header. */
  private void proposeNow(CommandKind kind, byte[] body, UnaryCall call) {
    String warning = kind == CommandKind.AUTH_ENABLE ? context.settings().authWarning() : "";
    WriteCall.propose(
        context,
        kind,
        body,
        call,
        CallAuthorizer.ROOT,
        outcome ->
            WireMessage.of(
                AuthWarning.add(
                    AuthEnableResponse.newBuilder()
                        .setHeader(context.headers().of(outcome))
                        .build(),
                    warning)));
  }

  private void userAdd(byte[] bytes, UnaryCall call) throws IOException {
    AuthUserAddRequest request = AuthUserAddRequest.parseFrom(bytes);
    if (request.getOptions().getNoPassword()) {
      byte[] body = request.toBuilder().clearPassword().clearHashedPassword().build().toByteArray();
      propose(CommandKind.AUTH_USER_ADD, body, call);
      return;
    }
    hashed(
        request.getPassword(),
        call,
        hash ->
            propose(
                CommandKind.AUTH_USER_ADD,
                request.toBuilder()
                    .setPassword(logged(request.getPassword()))
                    .setHashedPassword(hash)
                    .build()
                    .toByteArray(),
                call));
  }

  private void userChangePassword(byte[] bytes, UnaryCall call) throws IOException {
    AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.parseFrom(bytes);
    if (request.getPassword().isEmpty()) {
      propose(CommandKind.AUTH_USER_CHANGE_PASSWORD, bytes, call);
      return;
    }
    hashed(
        request.getPassword(),
        call,
        hash ->
            propose(
                CommandKind.AUTH_USER_CHANGE_PASSWORD,
                request.toBuilder()
                    .setPassword(logged(request.getPassword()))
                    .setHashedPassword(hash)
                    .build()
                    .toByteArray(),
                call));
  }

  /**
   * The password field of the log entry: see {@link
   * dev.balsa.server.state.apply.ApplyRules#encode}.
   */
  private String logged(String password) {
    return context.cluster().isEtcdLog() ? password : "";
  }

  /**
   * Hashes a password, for root only: other callers must not be able to load the server with
   * hashing.
   */
  private void hashed(String password, UnaryCall call, Consumer<String> then) {
    if (Passwords.isTooLong(password)) {
      call.fail(PASSWORD_TOO_LONG);
      return;
    }
    context
        .authorizer()
        .authorize(call, CallAuthorizer.ROOT, () -> hashForRoot(password, call, then));
  }

  private void hashForRoot(String password, UnaryCall call, Consumer<String> then) {
    Runnable hash =
        () -> {
          try {
            then.accept(context.authority().hash(password));
          } catch (RuntimeException e) {
            call.fail(StatusMapper.of(e));
          }
        };
    if (!work.submit(call.whileOpen(hash))) {
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void authenticate(byte[] bytes, UnaryCall call) throws IOException {
    AuthenticateRequest request = AuthenticateRequest.parseFrom(bytes);
    LogInFlow flow =
        new LogInFlow(context, signing, checks, call, request.getName(), request.getPassword());
    reads.view(false, call, caughtUp -> flow.start());
  }

  /** Every caller may ask whether authentication is enabled. */
  private void status(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(AuthStatusRequest.parser(), bytes);
    query(
        call,
        Credentials.NONE,
        (now, caller) -> null,
        now ->
            AuthStatusResponse.newBuilder()
                .setEnabled(now.isEnabled())
                .setAuthRevision(now.revision())
                .build());
  }

  private void userGet(byte[] bytes, UnaryCall call) throws IOException {
    String name = AuthUserGetRequest.parseFrom(bytes).getName();
    query(
        call,
        (now, caller) -> {
          EtcdError refused = now.maySeeUser(caller, name);
          return refused != null || now.user(name) != null ? refused : EtcdError.USER_NOT_FOUND;
        },
        now -> rolesOf(now.user(name)));
  }

  private static AuthUserGetResponse rolesOf(User user) {
    return AuthUserGetResponse.newBuilder().addAllRoles(user.getRolesList()).build();
  }

  private void userList(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(AuthUserListRequest.parser(), bytes);
    query(
        call,
        CallAuthorizer.ROOT,
        now -> AuthUserListResponse.newBuilder().addAllUsers(now.userNames()).build());
  }

  private void roleGet(byte[] bytes, UnaryCall call) throws IOException {
    String name = AuthRoleGetRequest.parseFrom(bytes).getRole();
    query(
        call,
        (now, caller) -> {
          EtcdError refused = now.maySeeRole(caller, name);
          return refused != null || now.role(name) != null ? refused : EtcdError.ROLE_NOT_FOUND;
        },
        now -> permissionsOf(name, now.role(name)));
  }

  private static AuthRoleGetResponse permissionsOf(String name, Role role) {
    AuthRoleGetResponse.Builder response = AuthRoleGetResponse.newBuilder();
    return name.equals(ROOT)
        ? response.addPerm(EVERYTHING).build()
        : response.addAllPerm(role.getKeyPermissionList()).build();
  }

  private void roleList(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(AuthRoleListRequest.parser(), bytes);
    query(
        call,
        CallAuthorizer.ROOT,
        now -> AuthRoleListResponse.newBuilder().addAllRoles(now.roleNames()).build());
  }

  private void query(
      UnaryCall call, Authority.AccessRule rule, Function<AuthSnapshot, MessageLite> answer) {
    query(call, call.credentials(), rule, answer);
  }

  /** Answers from the users and roles after every acknowledged change. */
  private void query(
      UnaryCall call,
      Credentials credentials,
      Authority.AccessRule rule,
      Function<AuthSnapshot, MessageLite> answer) {
    reads.view(
        false,
        call,
        view -> {
          Authority authority = context.authority();
          AuthSnapshot now = authority.snapshot();
          EtcdError refused = authority.check(credentials, now, rule);
          if (refused != null) {
            call.fail(refused);
          } else {
            call.answer(
                new WireMessage.Encoded(
                    context.headers().at(view.revision()), answer.apply(now).toByteArray()));
          }
        });
  }
}
