package dev.balsa.client;

import dev.balsa.client.RetryDecision.Advice;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides, for one piece of work, what it means that a proxy has no route for it. Either the proxy
 * has withdrawn the route of a dead member, or it never routes this method. The latter holds if a
 * member has answered on the same connection between two such refusals. Thread-safe.
 */
final class RouteCheck {

  private final List<Connection> refusing = new ArrayList<>();

  /** Returns the decision on a refusal. The caller doubts the connection unless that is final. */
  synchronized RetryDecision judge(Connection connection, BalsaException refusal) {
    refusing.removeIf(Connection::isClosed);
    if (!refusing.contains(connection)) {
      refusing.add(connection);
    } else if (connection.isHealthy()) {
      return new RetryDecision(
          Advice.FINAL, new InvalidRequestException(refusal.getMessage(), refusal.reason()));
    }
    return new RetryDecision(
        Advice.UNKNOWN, new OutcomeUnknownException(refusal.getMessage(), refusal.reason()));
  }

  /** Forgets the refusals, because the work has reached a member. */
  synchronized void reset() {
    refusing.clear();
  }
}
