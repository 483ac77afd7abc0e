package dev.balsa.jepsen.sim;

import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.Caller;

/** Enables authentication before the clients start. */
final class SimUsers {

  static final String NAME = "root";
  static final String PASSWORD = "secret";

  /** The lowest cost of bcrypt. */
  static final AuthConfig CONFIG = new AuthConfig(AuthConfig.DEFAULT.tokens(), 4);

  private static final long RETRY_NANOS = 200_000_000L;

  private final SimWorld world;
  private boolean enabled;

  SimUsers(SimWorld world) {
    this.world = world;
  }

  /** Repeats the commands until they have taken effect; a repeated one is refused. */
  void enable() {
    if (isEnabled()) {
      return;
    }
    Machine machine = world.machine(0);
    machine.after(
        0,
        Kind.MEMBER,
        () -> {
          MemberApi memberApi = machine.api();
          String hash = memberApi.authority().hash(PASSWORD);
          propose(
              memberApi, CommandKind.AUTH_ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(NAME));
          propose(
              memberApi,
              CommandKind.AUTH_USER_ADD,
              AuthUserAddRequest.newBuilder()
                  .setName(NAME)
                  .setHashedPassword(hash)
                  .setPassword(memberApi.cluster().isEtcdLog() ? PASSWORD : ""));
          propose(
              memberApi,
              CommandKind.AUTH_USER_GRANT_ROLE,
              AuthUserGrantRoleRequest.newBuilder().setUser(NAME).setRole(NAME));
          propose(memberApi, CommandKind.AUTH_ENABLE, AuthEnableRequest.newBuilder());
        });
    world.schedule.after(RETRY_NANOS + world.settings.electionNanos(), this::enable);
  }

  private void propose(MemberApi memberApi, CommandKind kind, MessageLite.Builder request) {
    memberApi
        .writes()
        .propose(
            kind,
            request.build().toByteArray(),
            Caller.ANONYMOUS,
            outcome -> enabled |= kind == CommandKind.AUTH_ENABLE && showsEnabled(outcome));
  }

  /** A command that has timed out may have taken effect; its repetition then needs a user. */
  private static boolean showsEnabled(CommandOutcome outcome) {
    return !(outcome instanceof CommandOutcome.Failed failed)
        || failed.error() == EtcdError.USER_EMPTY;
  }

  boolean isEnabled() {
    return enabled;
  }
}
