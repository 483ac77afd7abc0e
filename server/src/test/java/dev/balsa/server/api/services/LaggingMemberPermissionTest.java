package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.fails;

import com.google.protobuf.Message;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.api.ObserverMethods;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Caller;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A member that lags checks administrative changes against the cluster's current permissions. */
class LaggingMemberPermissionTest {

  private static final String URL = "http://127.0.0.1:1";
  private static final MemberAddRequest ADD =
      MemberAddRequest.newBuilder().addPeerURLs(URL).build();

  private static final List<Function<Channel, Message>> CHANGES =
      List.of(
          user -> ClusterGrpc.newBlockingStub(user).memberAdd(ADD),
          user ->
              ClientCalls.blockingUnaryCall(
                  user, ObserverMethods.getMemberAddMethod(), CallOptions.DEFAULT, ADD),
          user ->
              ClusterGrpc.newBlockingStub(user)
                  .memberRemove(MemberRemoveRequest.newBuilder().setID(0xb).build()),
          user ->
              ClusterGrpc.newBlockingStub(user)
                  .memberPromote(MemberPromoteRequest.newBuilder().setID(0xb).build()),
          user ->
              ClusterGrpc.newBlockingStub(user)
                  .memberUpdate(
                      MemberUpdateRequest.newBuilder().setID(0xb).addPeerURLs(URL).build()));

  /** Applies a committed command only when it is asked to catch up. */
  private static final class LaggingReplica extends DirectReplica {
    private volatile Consumer<ReadReply> catchUp;

    void miss(CommandKind kind, Message command) {
      Caller root = new Caller("root", authority().snapshot().revision());
      catchUp = reply -> propose(kind, command.toByteArray(), root, outcome -> reply.ready(view()));
    }

    @Override
    public void linearize(ReadReply reply) {
      Consumer<ReadReply> missed = catchUp;
      catchUp = null;
      if (missed == null) {
        super.linearize(reply);
      } else {
        missed.accept(reply);
      }
    }
  }

  private final LaggingReplica replica = new LaggingReplica();
  @AutoClose private final ServerFixture server = new ServerFixture(replica, ApiSettings.DEFAULT);
  private final TestUsers users = new TestUsers(server.channel);

  @Test
  void aUserWhoseRootRoleWasRevokedCannotChangeMembers() {
    users.enable();
    users.add("ann");
    Channel ann = users.as("ann");
    for (Function<Channel, Message> change : CHANGES) {
      users.grant("ann", "root");
      fails(EtcdError.UNHEALTHY, () -> change.apply(ann)); // permitted
      replica.miss(
          CommandKind.AUTH_USER_REVOKE_ROLE,
          AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole("root").build());
      fails(EtcdError.PERMISSION_DENIED, () -> change.apply(ann));
    }
  }

  @Test
  void aTokenThatANewPasswordHasRevokedCannotChangeUsersOrRoles() {
    users.enable();
    Channel old = users.as("root");
    replica.miss(
        CommandKind.AUTH_USER_CHANGE_PASSWORD,
        AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("new").build());
    var role = AuthRoleAddRequest.newBuilder().setName("mine").build();
    fails(EtcdError.INVALID_AUTH_TOKEN, () -> AuthGrpc.newBlockingStub(old).roleAdd(role));
  }

  @Test
  void aClientWithoutAUserCannotChangeMembersOnceAuthenticationIsEnabled() {
    users.add("root");
    users.grant("root", "root");
    replica.miss(CommandKind.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    fails(EtcdError.USER_EMPTY, () -> CHANGES.get(0).apply(server.channel));
  }
}
