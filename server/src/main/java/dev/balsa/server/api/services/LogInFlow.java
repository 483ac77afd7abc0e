package dev.balsa.server.api.services;

import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.User;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.ReadPath;
import dev.balsa.server.api.calls.ShortageWait;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.services.PasswordCache.Account;
import dev.balsa.server.api.services.PasswordChecks.Verdict;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.TokenException;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One {@code Authenticate} call: from a name and a password to a token.
 *
 * <pre>
 *   catch up --> compare the password with its hash (background) --> a log entry with the name and
 *                         ^                                          half a token, never the password
 *                         |                                                |
 *                         +-- the user's tokens were revoked meanwhile ----+--> the token
 * </pre>
 *
 * <p>A token is handed out only if the user still had the compared hash when the entry was applied.
 */
final class LogInFlow implements PasswordChecks.LogIn {

  /** How often a log-in goes back a step because users or roles have changed. */
  private static final int MAX_ATTEMPTS = 10;

  /** Takes the place of bcrypt in slowing a client down that repeats a wrong password at once. */
  private static final long REFUSAL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How often to propose a pair of entries until two have consecutive indexes. */
  private static final int MAX_PAIRS = 5;

  private static final Log LOG = Log.of(LogInFlow.class);

  private final ApiContext context;
  private final BackgroundQueue signing;
  private final PasswordChecks checks;
  private final UnaryCall call;
  private final String user;
  private final String password;
  private int attempts;

  /** What the password is compared with. */
  private Account account;

  LogInFlow(
      ApiContext context,
      BackgroundQueue signing,
      PasswordChecks checks,
      UnaryCall call,
      String user,
      String password) {
    this.context = context;
    this.signing = signing;
    this.checks = checks;
    this.call = call;
    this.user = user;
    this.password = password;
  }

  /** Starts the log-in once this member has caught up; the call is answered when it is over. */
  void start() {
    AuthSnapshot now = context.authority().snapshot();
    User known = now.user(user);
    if (!now.isEnabled()) {
      call.fail(EtcdError.AUTH_NOT_ENABLED);
    } else if (known == null) {
      refuse(EtcdError.AUTH_FAILED);
    } else if (known.getOptions().getNoPassword()) {
      refuse(EtcdError.NO_PASSWORD_USER);
    } else {
      account = new Account(user, known.getPassword());
      if (!checks.submit(account, call.source(), call.whileOpen(this))) {
        call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      }
    }
  }

  private void startAgain() {
    if (++attempts < MAX_ATTEMPTS) {
      start();
    } else {
      call.fail(EtcdError.AUTH_OLD_REVISION);
    }
  }

  @Override
  public String password() {
    return password;
  }

  @Override
  public void checked(Verdict verdict) {
    switch (verdict) {
      case RIGHT -> propose();
      case WRONG -> refuse(EtcdError.AUTH_FAILED);
      case WRONG_AGAIN -> refuseAfterPause();
    }
  }

  @Override
  public void fail(Status status) {
    call.fail(status);
  }

  private void refuse(EtcdError error) {
    LOG.warn("invalid authentication was requested", "user-name", user);
    call.fail(error);
  }

  private void refuseAfterPause() {
    Supplier<Runnable> open = call.whileOpen(() -> refuse(EtcdError.AUTH_FAILED));
    Runnable refusal = () -> Optional.ofNullable(open.get()).ifPresent(Runnable::run);
    if (!call.loop().runLater(refusal, REFUSAL_PAUSE_NANOS)) {
      refusal.run();
    }
  }

  /** Proposes the entry for a password that has matched. */
  private void propose() {
    if (call.isEnded()) {
      return;
    }
    try {
      AuthSnapshot now = context.authority().snapshot();
      if (!account.existsIn(now)) {
        startAgain();
        return;
      }
      String prefix = context.authority().tokens().newPrefix();
      byte[] body = new TokenUseReporter(context).logIn(user, prefix, now.revision());
      if (context.maintenance().hasLostFiles()) {
        logInWithoutTheLog(now, prefix);
      } else if (context.cluster().isEtcdLog() && !prefix.isEmpty()) {
        proposePair(now, body, MAX_PAIRS);
      } else {
        context.writes().propose(CommandKind.AUTHENTICATE, body, outcome -> applied(now, outcome));
      }
    } catch (RuntimeException e) {
      call.fail(StatusMapper.of(e));
    }
  }

  /**
   * Lets an operator save the last copy from a member that cannot write its log. Only this member
   * knows a simple token. The read takes the place of the entry: it shows every change of users
   * that came too early to revoke the token, which is then never handed out.
   */
  private void logInWithoutTheLog(AuthSnapshot compared, String prefix) {
    String token = prefix.isEmpty() ? "" : prefix + ".0";
    context.authority().assignToken(user, token);
    Consumer<View> confirm =
        view -> {
          long authRevision = context.authority().snapshot().revision();
          applied(
              compared, new CommandOutcome.LoggedIn(user, authRevision, token, view.revision()));
        };
    new ReadPath(context).view(false, call, confirm);
  }

  /**
   * Creates a token that members of every release accept. When they apply an entry at index 42,
   * etcd 3.4, etcd 3.5 and Balsa store {@code letters.42}, and etcd 3.6 and later store {@code
   * letters.41}. Two consecutive entries with the same letters have one token in common:
   *
   * <pre>
   *   entry              42            43
   *   etcd 3.5, Balsa    letters.42    letters.43
   *   etcd 3.6           letters.41    letters.42
   * </pre>
   */
  private void proposePair(AuthSnapshot compared, byte[] body, int pairsLeft) {
    CompletableFuture<CommandOutcome> one = new CompletableFuture<>();
    CompletableFuture<CommandOutcome> other = new CompletableFuture<>();
    context.writes().propose(CommandKind.AUTHENTICATE, body, one::complete);
    context.writes().propose(CommandKind.AUTHENTICATE, body, other::complete);
    CompletableFuture<Void> unused =
        one.thenAcceptBoth(other, (a, b) -> pairApplied(compared, body, pairsLeft, a, b))
            .exceptionally(
                failure -> {
                  call.fail(StatusMapper.of(failure));
                  return null;
                });
  }

  private void pairApplied(
      AuthSnapshot compared, byte[] body, int pairsLeft, CommandOutcome one, CommandOutcome other) {
    if (!(one instanceof CommandOutcome.LoggedIn a)
        || !(other instanceof CommandOutcome.LoggedIn b)) {
      applied(compared, one instanceof CommandOutcome.Failed ? one : other);
      return;
    }
    long distance = indexOf(b.token()) - indexOf(a.token());
    if (Math.abs(distance) == 1 || pairsLeft == 1) {
      applied(compared, distance > 0 ? a : b);
    } else {
      proposePair(compared, body, pairsLeft - 1); // another entry came between them
    }
  }

  private static long indexOf(String token) {
    return Long.parseLong(token.substring(token.indexOf('.') + 1));
  }

  private void applied(AuthSnapshot compared, CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      if (!ShortageWait.repeats(call, failed.error(), this::propose)) {
        call.fail(failed.error());
      }
      return;
    }
    CommandOutcome.LoggedIn in = (CommandOutcome.LoggedIn) outcome;
    if (in.authRevision() == compared.revision()) {
      issue(in);
    } else if (!context.authority().isUnrevoked(new Caller(user, compared.revision()))) {
      startAgain();
    } else if (!in.token().isEmpty() && ++attempts < MAX_ATTEMPTS) {
      propose(); // the token is valid, but any change keeps it from being stored until it is used
    } else {
      issue(in);
    }
  }

  /**
   * Issues the token in the background if it has to be signed: signing is slow, and this is the
   * apply thread.
   */
  private void issue(CommandOutcome.LoggedIn in) {
    if (!in.token().isEmpty()) {
      answer(in);
    } else if (!signing.submit(call.whileOpen(() -> answer(in)))) {
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void answer(CommandOutcome.LoggedIn in) {
    try {
      String token = context.authority().tokens().issue(in.user(), in.authRevision(), in.token());
      call.answer(
          AuthenticateResponse.newBuilder()
              .setHeader(context.headers().message(in.revision()))
              .setToken(token)
              .build());
    } catch (TokenException e) {
      call.fail(e.status());
    } catch (RuntimeException e) {
      call.fail(StatusMapper.of(e));
    }
  }
}
