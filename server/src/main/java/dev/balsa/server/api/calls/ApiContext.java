package dev.balsa.server.api.calls;

import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.wire.ResponseHeaderBytes;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MembershipApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.WatchApi;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.member.leases.LeaseApi;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.auth.Authority;

/**
 * What all services share.
 *
 * @param observers tracing and the audit log
 * @param usage sums up what calls cost
 */
public record ApiContext(
    MemberApi memberApi,
    CallAuthorizer authorizer,
    ResponseHeaderBytes.OfMember headers,
    ApiSettings settings,
    Metrics metrics,
    Clock clock,
    CallObservers observers,
    UsageMeter usage,
    PiecewiseResponses piecewise,
    MemoryAccount memory) {

  public ApiContext(
      MemberApi memberApi,
      ApiSettings settings,
      Metrics metrics,
      Clock clock,
      CallObservers observers,
      MemoryAccount memory) {
    this(
        memberApi,
        new CallAuthorizer(memberApi.cluster(), memberApi.reads(), memberApi.authority()),
        new ResponseHeaderBytes.OfMember(memberApi.cluster()),
        settings,
        metrics,
        clock,
        observers,
        new UsageMeter(memberApi.authority(), clock::nanoTime),
        new PiecewiseResponses(memberApi.background(), clock, memory),
        memory);
  }

  public ClusterView cluster() {
    return memberApi.cluster();
  }

  public WriteApi writes() {
    return memberApi.writes();
  }

  public ReadApi reads() {
    return memberApi.reads();
  }

  public WatchApi watches() {
    return memberApi.watches();
  }

  public LeaseApi leases() {
    return memberApi.leases();
  }

  public MembershipApi membership() {
    return memberApi.membership();
  }

  public MaintenanceApi maintenance() {
    return memberApi.maintenance();
  }

  public BackgroundExecutor background() {
    return memberApi.background();
  }

  public Authority authority() {
    return memberApi.authority();
  }
}
