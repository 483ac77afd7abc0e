package dev.balsa.client.engine.connection;

import dev.balsa.client.engine.failure.ConnectionError;
import dev.balsa.client.engine.settings.LocalMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes why the servers of a client do not serve it.
 *
 * @param connected the connections that take new work
 */
public record Outages(Optional<LocalMember> local, List<Endpoint> all, List<Connection> connected) {

  /** Why no server is connected: the address and the error of each. */
  public ConnectionError connectionError() {
    var outage = local.flatMap(LocalMember::outage);
    if (outage.isPresent() && !outage.get().hasFallback()) {
      return new ConnectionError(outage.get().reason(), outage.get().cause());
    }
    List<String> texts = new ArrayList<>();
    outage.ifPresent(own -> texts.add(own.reason()));
    Throwable cause = null;
    for (Endpoint each : all) {
      ConnectionError its = each.connectionError();
      texts.add(each.name() + ": " + (its.text().isEmpty() ? "no response" : its.text()));
      cause = cause == null ? its.cause() : cause;
    }
    return new ConnectionError(String.join("; ", texts), cause);
  }

  /** Describes the cluster if it seems to have no quorum; otherwise empty. */
  public Optional<String> missingQuorum() {
    Optional<String> known = local.flatMap(LocalMember::missingQuorum);
    if (known.isPresent()
        || connected.isEmpty()
        || !connected.stream().allMatch(each -> each.health().isLeaderless())) {
      return known;
    }
    return Optional.of(
        all.stream()
            .map(
                each ->
                    each.name()
                        + (connected.contains(each.connection())
                            ? " has no leader"
                            : " is unreachable"))
            .sorted()
            .collect(Collectors.joining(", ", "no quorum: ", "")));
  }
}
