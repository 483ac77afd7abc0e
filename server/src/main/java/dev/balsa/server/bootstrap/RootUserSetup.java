package dev.balsa.server.bootstrap;

import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.client.pem.FileErrors;
import dev.balsa.client.pem.TextFiles;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.ConfiguredRoot;
import dev.balsa.server.state.auth.Passwords;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Creates the user root and enables authentication in a new cluster, before the member opens its
 * client ports.
 *
 * <p>It uses the commands that a client would, and reads the next step from the replicated state.
 * So several members may do it at once, and any member finishes what a crashed one has begun.
 */
final class RootUserSetup {

  private static final Log LOG = Log.of(RootUserSetup.class);

  private static final String ROOT = "root";
  private static final long RETRY_MILLIS = 250;

  private static final String NOT_NEW =
      "the root password protects only a new cluster, and this one is in use without"
          + " authentication. Remove root-password-file or ETCD_ROOT_PASSWORD to keep it open. To"
          + " protect it, start without that setting, then run balsactl user add root and balsactl"
          + " auth enable";

  /** Empty if none is configured. */
  private final String password;

  private RootUserSetup(String password) {
    this.password = password;
  }

  /**
   * Reads the password.
   *
   * @throws ConfigException if it is unusable: the server must not start open by mistake
   */
  static RootUserSetup of(BalsaConfig config) {
    String password = config.get(AuthSettings.ROOT_PASSWORD);
    String file = config.get(AuthSettings.ROOT_PASSWORD_FILE);
    if (!file.isEmpty() && !password.isEmpty()) {
      throw new ConfigException(
          "the root password is given twice: remove ETCD_ROOT_PASSWORD or "
              + AuthSettings.ROOT_PASSWORD_FILE);
    } else if (!file.isEmpty()) {
      password = read(Path.of(file));
    }
    if (Passwords.isTooLong(password)) {
      throw new ConfigException(
          "the root password is longer than " + Passwords.MAX_BYTES + " bytes");
    }
    if (!password.equals(password.strip())) {
      LOG.warn("the root password begins or ends with white space, which counts as a part of it");
    }
    return new RootUserSetup(password);
  }

  ConfiguredRoot root() {
    return new ConfiguredRoot(password);
  }

  private static String read(Path file) {
    try {
      String password = TextFiles.read(file).replaceFirst("(\\r?\\n|\\r)\\z", "");
      if (password.isBlank() || password.contains("\n")) {
        throw new ConfigException(
            AuthSettings.ROOT_PASSWORD_FILE + ": " + file + " must hold the password on one line");
      }
      return password;
    } catch (IOException e) {
      throw new ConfigException(
          AuthSettings.ROOT_PASSWORD_FILE
              + ": cannot read "
              + file
              + ": "
              + (e instanceof NoSuchFileException ? "no such file" : FileErrors.say(e))
              + "; only a new cluster needs it, so if yours has its user root, remove this setting");
    }
  }

  /**
   * Returns when authentication is on, or if an operator has disabled it. The member must be ready.
   *
   * @throws StartException if the cluster is in use and has always been open: serving would mislead
   *     the operator, and enabling authentication would lock out the clients
   */
  void run(Member member, CompletableFuture<?> cancelled) throws StartException {
    MemberApi api = member.api();
    if (password.isEmpty()) {
      return;
    } else if (api.authority().isEnabled()) {
      LOG.info(
          "ignoring the configured root password, because the cluster has one; to change that,"
              + " run balsactl user passwd root");
      return;
    }
    CompletableFuture<?> ended = CompletableFuture.anyOf(member.failure(), cancelled);
    boolean caughtUp = false;
    while (!ended.isDone()) {
      // Read first: other members open their ports, and so take writes, only after the last step.
      long revision = api.reads().view().revision();
      AuthSnapshot auth = api.authority().snapshot();
      if (auth.isEnabled()) {
        LOG.info("the cluster has the user root, and authentication is enabled");
        return;
      } else if (revision <= 1 && auth.revision() == 1 + ConfiguredRoot.stepsDone(auth)) {
        succeeds(nextStep(api, auth), ended);
      } else if (!caughtUp) { // an operator may have enabled it while this member was away
        caughtUp = succeeds(catchUp(api), ended);
      } else if (api.authority().wasEverEnabled()) {
        LOG.warn(
            "authentication is off despite the root password, because it was disabled; run"
                + " balsactl auth enable, or remove the setting");
        return;
      } else {
        throw new StartException(NOT_NEW);
      }
    }
    throw new StartException("stopped before authentication was enabled");
  }

  private CompletableFuture<Boolean> nextStep(MemberApi api, AuthSnapshot auth) {
    return switch (ConfiguredRoot.stepsDone(auth)) {
      case 0 ->
          propose(
              api,
              CommandKind.AUTH_ROLE_ADD,
              AuthRoleAddRequest.newBuilder().setName(ROOT).build());
      case 1 ->
          propose(
              api,
              CommandKind.AUTH_USER_ADD,
              AuthUserAddRequest.newBuilder()
                  .setName(ROOT)
                  // etcd 3.4 cannot read hashes in the log.
                  .setPassword(api.cluster().isEtcdLog() ? password : "")
                  .setHashedPassword(api.authority().hash(password))
                  .build());
      case 2 ->
          propose(
              api,
              CommandKind.AUTH_USER_GRANT_ROLE,
              AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
      default -> propose(api, CommandKind.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    };
  }

  private static CompletableFuture<Boolean> propose(
      MemberApi api, CommandKind kind, MessageLite request) {
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    api.writes()
        .propose(
            kind,
            request.toByteArray(),
            outcome -> succeeded.complete(!(outcome instanceof CommandOutcome.Failed)));
    return succeeded;
  }

  private static CompletableFuture<Boolean> catchUp(MemberApi api) {
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    api.reads()
        .linearize(
            ReadReply.of(view -> succeeded.complete(true), error -> succeeded.complete(false)));
    return succeeded;
  }

  /** A step fails if another member was faster or the leader has changed; then this pauses. */
  private static boolean succeeds(CompletableFuture<Boolean> step, CompletableFuture<?> ended)
      throws StartException {
    try {
      CompletableFuture.anyOf(step, ended).get();
      if (step.getNow(false)) {
        return true;
      }
      ended.get(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException paused) {
      LOG.debug("repeating a step to enable authentication");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while starting", e);
    } catch (ExecutionException e) {
      throw new StartException("stopped before authentication was enabled", e);
    }
    return false;
  }
}
