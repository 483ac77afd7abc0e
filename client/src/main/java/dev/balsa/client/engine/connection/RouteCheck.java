package dev.balsa.client.engine.connection;

import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides, for one piece of work, what it means that a proxy has no route for it. Either the proxy
 * has withdrawn the route of a dead member, or it never routes this method. The latter holds if a
 * member has answered on the same connection between two such refusals. Not thread-safe.
 */
public final class RouteCheck {

  private final List<Connection> refusing = new ArrayList<>();

  /** Returns the decision on a refusal. The caller doubts the connection unless that is final. */
  public RetryDecision judge(Connection connection, Failure refusal) {
    refusing.removeIf(Connection::isClosed);
    if (!refusing.contains(connection)) {
      refusing.add(connection);
    } else if (connection.isHealthy()) {
      return new RetryDecision(Advice.FINAL, refusal.as(Kind.INVALID));
    }
    return new RetryDecision(Advice.UNKNOWN, refusal.as(Kind.OUTCOME_UNKNOWN));
  }
}
