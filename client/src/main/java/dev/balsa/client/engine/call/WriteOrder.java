package dev.balsa.client.engine.call;

import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.FailoverClock;
import dev.balsa.client.engine.connection.FailoverPolicy;

/**
 * Keeps writes in order across connections and logins. Part of the {@link DispatchCore}.
 *
 * <p>Only one connection keeps the order on the way. So a client with one endpoint sends a write on
 * another connection only after the earlier ones have ended or failed. Those with IDs soon do,
 * because they are copied. Without IDs, nothing may rescue them, so the wait is short.
 *
 * <p>A write with a new token waits in the same way, because the earlier ones may yet be refused.
 *
 * <p>Even one connection keeps the order only for small requests, because HTTP/2 may interleave the
 * frames of larger ones.
 */
final class WriteOrder {

  /** On a network, a larger write has no order to keep, and its upload may take seconds. */
  private static final int MAX_ORDERED_BYTES = 1_024;

  private final EndpointPool endpoints;
  private long writes;

  /** Null until a client with one endpoint has sent a write. */
  private Run run;

  /** Since when a write has waited for the end of the run, on the {@link FailoverClock}. */
  private long switchingSince = FailoverPolicy.NEVER;

  /** Consecutive writes on one connection, with one token. */
  static final class Run {
    private final Connection connection;
    private final String token;
    private int unfinished;
    private int unfinishedWithIds;

    private Run(Connection connection, String token) {
      this.connection = connection;
      this.token = token;
    }

    private boolean continuesWith(Connection next, String nextToken) {
      return connection == next && token.equals(nextToken);
    }
  }

  WriteOrder(EndpointPool endpoints) {
    this.endpoints = endpoints;
  }

  /** Whether the next write has to wait before it takes this connection and token. */
  boolean holdsBack(Connection next, String token) {
    if (run == null
        || run.continuesWith(next, token)
        || run.unfinished == 0
        || endpoints.size() != 1) {
      switchingSince = FailoverPolicy.NEVER;
      return false;
    }
    FailoverClock clock = endpoints.clock();
    switchingSince = switchingSince == FailoverPolicy.NEVER ? clock.now() : switchingSince;
    return run.unfinishedWithIds > 0 || clock.since(switchingSince) < clock.policy().switchDelay();
  }

  /**
   * Whether this is a write that has an order to keep, and that a copy would move to this
   * connection.
   */
  static boolean movesTo(Connection next, Call<?, ?> call) {
    Attempt<?, ?> latest = call.attempts.latest();
    return call.run != null
        && call.runsWithId
        && !call.expired
        && latest != null
        && latest.connection != next;
  }

  /** Counts the attempt of an unsent write. */
  void sending(Attempt<?, ?> attempt) {
    Call<?, ?> write = attempt.call;
    write.place = Math.min(write.place, writes++);
    if (endpoints.size() != 1 || write.run != null) {
      return;
    }
    if (run == null || !run.continuesWith(attempt.connection, attempt.token)) {
      run = new Run(attempt.connection, attempt.token);
      switchingSince = FailoverPolicy.NEVER;
    }
    if (write.bytes > MAX_ORDERED_BYTES && !attempt.connection.endpoint().isInProcess()) {
      return;
    }
    write.run = run;
    write.runsWithId = attempt.writeId != null;
    run.unfinished++;
    run.unfinishedWithIds += write.runsWithId ? 1 : 0;
  }

  /**
   * Notes that a call has ended or that its attempts have failed.
   *
   * @return whether a write that waits may be sent now
   */
  boolean left(Call<?, ?> call) {
    Run counted = call.run;
    if (counted == null) {
      return false;
    }
    call.run = null;
    counted.unfinishedWithIds -= call.runsWithId ? 1 : 0;
    return --counted.unfinished == 0 && switchingSince != FailoverPolicy.NEVER;
  }
}
