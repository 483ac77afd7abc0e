package dev.balsa.server.api;

import dev.balsa.server.audit.UsageMeter;
import dev.balsa.server.env.Clock;
import dev.balsa.server.metrics.Metrics;
import dev.balsa.server.node.Replica;

/**
 * What all services share.
 *
 * @param observers tracing and the audit log
 * @param usage sums up what calls cost
 */
record ApiContext(
    Replica replica,
    CallAuthorizer authorizer,
    ResponseHeaderBytes.OfMember headers,
    ApiSettings settings,
    Metrics metrics,
    Clock clock,
    CallObservers observers,
    UsageMeter usage,
    ShortRequests shortRequests) {

  ApiContext(
      Replica replica,
      ApiSettings settings,
      Metrics metrics,
      Clock clock,
      CallObservers observers) {
    this(
        replica,
        new CallAuthorizer(replica),
        new ResponseHeaderBytes.OfMember(replica),
        settings,
        metrics,
        clock,
        observers,
        new UsageMeter(replica.authority(), clock::nanoTime),
        new ShortRequests(clock::nanoTime));
  }
}
