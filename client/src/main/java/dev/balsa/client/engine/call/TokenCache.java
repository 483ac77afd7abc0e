package dev.balsa.client.engine.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.ServerError;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.Recovery;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Caches the auth token. The client logs in when a request first needs the token, and again when a
 * server rejects it. Concurrent requests share one login.
 */
public final class TokenCache {

  private static final Pattern SIMPLE_TOKEN = Pattern.compile("[A-Za-z]+\\.[0-9]+");

  private final Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> send;
  private final Optional<String> user;
  private final String password;
  private volatile String token;

  @GuardedBy("this")
  private CompletableFuture<String> fetching;

  /** A token that is probably still valid, until the next login replaces it; else null. */
  private volatile String suspectToken;

  /**
   * Creates a cache without a token.
   *
   * @param send sends a login
   */
  public TokenCache(
      ClientSettings settings,
      Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> send) {
    this.send = send;
    user = settings.user();
    password = settings.password();
  }

  /** Whether a user is configured. */
  public boolean canLogIn() {
    return user.isPresent();
  }

  /** The token for requests; null if a login is needed first, empty if no user is configured. */
  public String current() {
    return user.isPresent() ? token : "";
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
   * Makes the next request log in again, because the cluster may have been restored. A simple token
   * names an index of the log, and a server whose log is shorter waits for that index instead of
   * rejecting the token.
   */
  public synchronized void markSuspect() {
    if (token != null && SIMPLE_TOKEN.matcher(token).matches()) {
      suspectToken = token;
      token = null;
    }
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

  /** Starts a login. It may complete before this method returns. */
  private void fetch(CompletableFuture<String> fetched, Consumer<Throwable> onThrow) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user.orElseThrow()).setPassword(password).build();
    Recovery.whenDone(
        send.apply(request),
        (response, failure) -> {
          boolean off = ServerError.AUTH_NOT_ENABLED.is(failure);
          String fresh = off ? "" : failure == null ? response.getToken() : null;
          synchronized (this) {
            fetching = null;
            token = fresh;
            suspectToken = token == null ? suspectToken : null;
          }
          if (fresh != null) {
            fetched.complete(fresh);
          } else {
            fetched.completeExceptionally(failure);
          }
        },
        onThrow);
  }

  private void abort(CompletableFuture<String> fetched, Throwable thrown) {
    synchronized (this) {
      fetching = fetching == fetched ? null : fetching;
    }
    fetched.completeExceptionally(Failure.of(thrown));
  }
}
