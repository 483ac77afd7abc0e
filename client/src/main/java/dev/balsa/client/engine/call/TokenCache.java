package dev.balsa.client.engine.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.ServerError;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.threads.Callbacks;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Caches the auth token. The client logs in when a request first needs the token, and again when a
 * server rejects it. Concurrent requests share one login. After a failed login, the next one begins
 * after a random pause, so that clients do not keep each other out.
 */
public final class TokenCache {

  private static final Pattern SIMPLE_TOKEN = Pattern.compile("[A-Za-z]+\\.[0-9]+");

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(2));

  private final ClientSettings settings;
  private final Sender sender;
  private final Callbacks callbacks;
  private volatile Runnable onLogin = () -> {};
  private volatile String token;

  @GuardedBy("this")
  private CompletableFuture<String> fetching;

  /** A token that is probably still valid, until it is confirmed or replaced; else null. */
  private volatile String suspectToken;

  /** Where the last login was answered; null before the first. */
  private volatile Issued issued;

  /** How many logins in a row have failed. */
  @GuardedBy("this")
  private int failures;

  @GuardedBy("this")
  private long pauseEndNanos;

  private record Issued(String token, Connection connection) {}

  /** Sends the cache's own requests. */
  public interface Sender {
    <Q, A> CompletableFuture<A> send(Request<Q, A> request);
  }

  /** Creates a cache without a token. */
  public TokenCache(ClientSettings settings, Sender sender, Callbacks callbacks) {
    this.settings = settings;
    this.sender = sender;
    this.callbacks = callbacks;
  }

  /** Sets what runs whenever there is a token again. */
  public void onLogin(Runnable listener) {
    onLogin = listener;
  }

  /** Whether a user is configured. */
  public boolean canLogIn() {
    return settings.user().isPresent();
  }

  /** The token for requests; null if a login is needed first, empty if no user is configured. */
  public String current() {
    return canLogIn() ? token : "";
  }

  /**
   * Like {@link #current}, for requests that must not wait for a login because that needs a quorum.
   */
  public String currentOrSuspect() {
    String known = current();
    String fallback = suspectToken;
    if (known != null || fallback == null) {
      return known;
    }
    logIn((fresh, failure) -> {}, thrown -> {});
    return fallback;
  }

  /** A token that is probably still valid, for as long as a login is needed; else null. */
  String suspect() {
    return suspectToken;
  }

  /**
   * Has the token checked before the next request, because the cluster may have been restored. A
   * simple token names an index of the log, and an etcd whose log is shorter waits for that index
   * instead of rejecting the token.
   */
  public synchronized void markSuspect() {
    if (token != null && SIMPLE_TOKEN.matcher(token).matches()) {
      suspectToken = token;
      token = null;
    }
  }

  /** Notes the connection on which a login was answered. */
  void issued(String fresh, Connection connection) {
    issued = new Issued(fresh, connection);
  }

  /**
   * The connection for work whose previous token was refused. While a signing key is replaced, only
   * the member that has issued a token is sure to accept it.
   *
   * @return null if the issuer is unknown or not healthy
   */
  public Connection issuerOf(String fresh) {
    Issued last = issued;
    return last != null && last.token().equals(fresh) && last.connection().isHealthy()
        ? last.connection()
        : null;
  }

  /** Drops a token that a server rejected. */
  public synchronized void refused(String used) {
    if (used.equals(token)) {
      token = null;
    }
    if (used.equals(suspectToken)) {
      suspectToken = null;
    }
  }

  /**
   * Logs in, or waits for a login in progress. The token is empty if authentication is disabled.
   *
   * @param onThrow the handler for what {@code then} throws
   */
  public void logIn(BiConsumer<String, Throwable> then, Consumer<Throwable> onThrow) {
    CompletableFuture<String> reply;
    CompletableFuture<String> fresh = new CompletableFuture<>();
    Consumer<Throwable> abort = thrown -> abort(fresh, thrown);
    Consumer<CompletableFuture<String>> fetch = pending -> fetch(pending, abort);
    boolean first = false;
    synchronized (this) {
      if (token != null) {
        reply = CompletableFuture.completedFuture(token);
      } else {
        first = fetching == null;
        if (first) {
          fetching = fresh;
        }
        reply = fetching;
      }
    }
    if (first) {
      Recovery.guard(fetch, fresh, abort);
    }
    Recovery.whenDone(reply, then, onThrow);
  }

  /** Returns the pause after this many failures in a row. It leaves a login most of its time. */
  long pauseNanos(int failed) {
    long nanos = BACKOFF.nanos(failed, settings.environment().random());
    return Math.min(nanos, settings.requestTimeout().toNanos() / 4);
  }

  /** Starts to get a token. That may complete before this method returns. */
  private void fetch(CompletableFuture<String> fetched, Consumer<Throwable> onThrow) {
    String suspect = suspectToken;
    if (suspect == null) {
      authenticateAfterPause(fetched, onThrow);
      return;
    }
    // Balsa checks the token of this request, and etcd rejects its method without waiting.
    Duration timeout = settings.requestTimeout().dividedBy(4);
    Request<Empty, BytesValue> check =
        Request.of(
            WriteMethods.getTicketMethod(), Empty.getDefaultInstance(), RetrySafety.READ, timeout);
    Recovery.whenDone(
        sender.send(check.presenting(suspect)),
        (ticket, failure) -> {
          if (failure == null || (failure instanceof Failure known && known.isTimeout())) {
            succeed(fetched, suspect);
          } else {
            authenticateAfterPause(fetched, onThrow);
          }
        },
        onThrow);
  }

  private void authenticateAfterPause(
      CompletableFuture<String> fetched, Consumer<Throwable> onThrow) {
    long nanos = pauseLeft(settings.environment().nanoTime());
    Runnable login =
        () -> authenticate(settings.requestTimeout().minusNanos(nanos), fetched, onThrow);
    if (nanos == 0) {
      login.run();
    } else {
      callbacks.pause(nanos, () -> Recovery.guard(Runnable::run, login, onThrow));
    }
  }

  private synchronized long pauseLeft(long nowNanos) {
    return failures == 0 ? 0 : Math.max(0, pauseEndNanos - nowNanos);
  }

  private void authenticate(
      Duration timeout, CompletableFuture<String> fetched, Consumer<Throwable> onThrow) {
    AuthenticateRequest message =
        AuthenticateRequest.newBuilder()
            .setName(settings.user().orElseThrow())
            .setPassword(settings.password())
            .build();
    Request<AuthenticateRequest, AuthenticateResponse> login =
        Request.of(AuthGrpc.getAuthenticateMethod(), message, RetrySafety.READ, timeout);
    Recovery.whenDone(
        sender.send(login.presenting("")),
        (response, failure) -> {
          if (failure == null) {
            succeed(fetched, response.getToken());
          } else if (ServerError.AUTH_NOT_ENABLED.is(failure)) {
            succeed(fetched, "");
          } else {
            beginPause(settings.environment().nanoTime());
            abort(fetched, failure);
          }
        },
        onThrow);
  }

  private synchronized void beginPause(long nowNanos) {
    pauseEndNanos = nowNanos + pauseNanos(++failures);
  }

  private void succeed(CompletableFuture<String> fetched, String valid) {
    synchronized (this) {
      fetching = null;
      token = valid;
      suspectToken = null;
      failures = 0;
    }
    fetched.complete(valid);
    onLogin.run();
  }

  @SuppressWarnings("ReferenceEquality")
  private void abort(CompletableFuture<String> fetched, Throwable thrown) {
    synchronized (this) {
      fetching = fetching == fetched ? null : fetching;
    }
    fetched.completeExceptionally(Failure.of(thrown));
  }
}
