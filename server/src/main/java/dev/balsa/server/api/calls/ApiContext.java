package dev.balsa.server.api.calls;

import dev.balsa.server.api.audit.UsageMeter;
import dev.balsa.server.api.wire.ResponseHeaderBytes;
import dev.balsa.server.member.Replica;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.Metrics;

/**
 * What all services share.
 *
 * @param observers tracing and the audit log
 * @param usage sums up what calls cost
 */
public record ApiContext(
    Replica replica,
    CallAuthorizer authorizer,
    ResponseHeaderBytes.OfMember headers,
    ApiSettings settings,
    Metrics metrics,
    Clock clock,
    CallObservers observers,
    UsageMeter usage,
    ShortRequests shortRequests) {

  public ApiContext(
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
