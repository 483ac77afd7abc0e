package dev.balsa.client;

import dev.balsa.api.RangeRequest;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the connection, the token, the headers and the time for the attempts of a unary request.
 *
 * @param target the server to send to; null for any
 */
record CallRouting(
    ClientRuntime calls, Object request, RetrySafety safety, Endpoint target, boolean withToken) {

  private static final Backoff BACKOFF =
      new Backoff(Duration.ofMillis(50), Duration.ofMillis(1_000));

  /**
   * Returns null if no connection is open.
   *
   * @param avoid where the request has just failed or waited; may be null
   */
  Connection connection(Connection avoid) {
    if (target != null) {
      return target.connection();
    }
    return safety == RetrySafety.READ
        ? calls.endpoints().pickForReading(avoid)
        : calls.endpoints().pickForWriting(avoid);
  }

  /** Null if a login is needed first. */
  String token() {
    if (!withToken) {
      return "";
    }
    return isSerializable() ? calls.tokens().currentOrSuspect() : calls.tokens().current();
  }

  /** Whether this is a write that any server may get. */
  boolean isWriteForAny() {
    return safety != RetrySafety.READ && target == null;
  }

  /** Whether a copy can reach another member, as that of a read can through a balancing proxy. */
  boolean allowsCopy(Connection late) {
    return target == null || (safety == RetrySafety.READ && late.health().leadsToSeveralMembers());
  }

  /** How much longer the request may wait for a healthy connection. */
  long delayNanos(long timeoutNanos, long leftNanos) {
    long millis = FailoverPolicy.writeDelay(TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
    return isWriteForAny() ? TimeUnit.MILLISECONDS.toNanos(millis) - (timeoutNanos - leftNanos) : 0;
  }

  /** The pause before a retry: none while there are servers that were not tried yet. */
  long pauseNanos(int failures, BalsaException last) {
    int untried = calls.endpoints().size() - failures;
    return target == null && untried > 0 && last instanceof UnavailableException
        ? 0
        : BACKOFF.nanos(Math.max(1, 1 - untried), calls.environment().random());
  }

  Metadata headers(Connection connection, String token) {
    Metadata headers = new Metadata();
    TokenCache.addToken(headers, token);
    if (requiresLeader(connection)) {
      headers.put(SharedWatchStream.REQUIRE_LEADER, "true");
    }
    return headers;
  }

  /**
   * Whether a member without a leader should reject the request, so that another member gets it. It
   * would otherwise keep the request for seconds and then report an unknown outcome. If no
   * connection is healthy, as during an election, the member may keep the request until that ends.
   */
  private boolean requiresLeader(Connection connection) {
    return target == null
        && connection.isHealthy()
        && (safety != RetrySafety.READ || (calls.endpoints().size() > 1 && !isSerializable()));
  }

  private boolean isSerializable() {
    return request instanceof RangeRequest range && range.getSerializable();
  }
}
