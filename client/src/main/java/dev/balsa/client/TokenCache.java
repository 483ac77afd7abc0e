package dev.balsa.client;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.client.env.Recovery;
import io.grpc.Metadata;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Caches the auth token. The client logs in when a request first needs the token, and again when a
 * server rejects it. Concurrent requests share one login.
 */
final class TokenCache {

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final String AUTH_DISABLED = "etcdserver: authentication is not enabled";
  private static final Pattern SIMPLE_TOKEN = Pattern.compile("[A-Za-z]+\\.[0-9]+");

  private final ClientRuntime calls;
  private final Optional<String> user;
  private final String password;
  private volatile String token;
  private Reply<String> fetching;

  /** A token that is probably still valid, until the next login replaces it; else null. */
  private volatile String suspectToken;

  TokenCache(ClientRuntime calls, Optional<String> user, String password) {
    this.calls = calls;
    this.user = user;
    this.password = password;
  }

  /** Whether a user is configured. */
  boolean canLogIn() {
    return user.isPresent();
  }

  /** The token for requests; null if a login is needed first, empty if no user is configured. */
  String current() {
    return user.isPresent() ? token : "";
  }

  /**
   * Like {@link #current}, for requests that must not wait for a login because that needs a quorum.
   */
  String currentOrSuspect() {
    String known = current();
    String fallback = suspectToken;
    if (known != null || fallback == null) {
      return known;
    }
    logIn((fresh, failure) -> {}, thrown -> {});
    return fallback;
  }

  /**
   * Makes the next request log in again, because the cluster may have been restored. A simple token
   * names an index of the log, and a server whose log is shorter waits for that index instead of
   * rejecting the token.
   */
  synchronized void markSuspect() {
    if (token != null && SIMPLE_TOKEN.matcher(token).matches()) {
      suspectToken = token;
      token = null;
    }
  }

  static void addToken(Metadata headers, String token) {
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
  }

  /** Drops a token that a server rejected. */
  synchronized void refused(String used) {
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
  void logIn(BiConsumer<String, Throwable> then, Consumer<Throwable> onThrow) {
    Reply<String> reply;
    Reply<String> fresh = new Reply<>();
    Consumer<Throwable> abort = thrown -> abort(fresh, thrown);
    Consumer<Reply<String>> fetch = pending -> fetch(pending, abort);
    boolean first = false;
    synchronized (this) {
      if (token != null) {
        reply = Reply.of(token);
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
  private void fetch(Reply<String> fetched, Consumer<Throwable> onThrow) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user.orElseThrow()).setPassword(password).build();
    Recovery.whenDone(
        calls.anonymous(AuthGrpc.getAuthenticateMethod(), request),
        (response, failure) -> {
          boolean off =
              failure instanceof InvalidRequestException
                  && AUTH_DISABLED.equals(failure.getMessage());
          String fresh = off ? "" : failure == null ? response.getToken() : null;
          synchronized (this) {
            fetching = null;
            token = fresh;
            suspectToken = token == null ? suspectToken : null;
          }
          fetched.settle(fresh, off ? null : failure);
        },
        onThrow);
  }

  private void abort(Reply<String> fetched, Throwable thrown) {
    synchronized (this) {
      fetching = fetched.equals(fetching) ? null : fetching;
    }
    fetched.completeExceptionally(Reply.failureOf(thrown));
  }
}
