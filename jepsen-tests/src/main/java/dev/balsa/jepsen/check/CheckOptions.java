package dev.balsa.jepsen.check;

/**
 * Assumptions and limits of the checkers.
 *
 * @param maxClockDrift how much faster a member's clock may run than that of the history, as a
 *     fraction: 0.01 for one percent
 * @param leaseGoneAfterNanos how long after its end a lease and its keys must be gone in a healthy
 *     cluster; new leaders extend leases, so this is at least one more TTL
 * @param maxExecutions maximum number of requests that the search for an order executes before it
 *     gives up and reports that
 * @param maxFindings maximum number of findings per checker
 */
public record CheckOptions(
    double maxClockDrift, long leaseGoneAfterNanos, long maxExecutions, int maxFindings) {

  /** Two percent of clock drift, no limit for expired leases, 100 million executions. */
  public static final CheckOptions DEFAULT =
      new CheckOptions(0.02, Long.MAX_VALUE, 100_000_000, 10);

  public CheckOptions withMaxExecutions(long executions) {
    return new CheckOptions(maxClockDrift, leaseGoneAfterNanos, executions, maxFindings);
  }
}
