package dev.balsa.jepsen.apps;

import dev.balsa.jepsen.sim.MemberProcess;
import io.grpc.Status;
import java.util.function.Consumer;

/**
 * The way of one call from a gRPC proxy to a member. Like nginx, the proxy selects a member for
 * each call, answers for one that is down, and ends a call on which the member has long been
 * silent.
 */
final class ProxyHop {

  private static final long LATENCY_NANOS = 100_000;

  /** Null if none took the proxy's connection. */
  final MemberProcess member;

  private final AppRun run;
  private final Route route;
  private final Consumer<Status> onFailure;
  private long lastAtMember;
  private long lastAtProxy;
  private long heardNanos;
  private boolean answered;
  private boolean memberGone;
  private boolean ended;

  /**
   * @param onFailure receives what gRPC makes of the proxy's own answer
   */
  ProxyHop(AppRun run, Route route, Consumer<Status> onFailure) {
    this.run = run;
    this.route = route;
    this.onFailure = onFailure;
    member = route.selectMember();
    heardNanos = run.now();
    if (member == null) {
      run.after(LATENCY_NANOS, () -> fail(route.proxy.outage().answer(false)));
    }
    route.cutWhenIdle(
        () -> heardNanos, () -> ended, () -> fail(ProxyModel.page(Status.UNAVAILABLE, 504)));
  }

  void toMember(Runnable arrival) {
    if (member != null) {
      lastAtMember = Math.max(lastAtMember, arrivalNanos());
      member.after(lastAtMember - run.now(), arrival);
    }
  }

  void toProxy(Runnable arrival) {
    lastAtProxy = Math.max(lastAtProxy, arrivalNanos());
    run.after(
        lastAtProxy - run.now(),
        () -> {
          if (!ended) {
            answered = true;
            heardNanos = run.now();
            arrival.run();
          }
        });
  }

  private long arrivalNanos() {
    return run.now() + run.outages.unreachableNanos(member) + LATENCY_NANOS;
  }

  /** Notices the end of the member's process, at the latest when its successor runs. */
  void watchMember() {
    if (!ended && member != null && !member.isAlive()) {
      if (memberGone ? run.cluster.processAt(member.url()) != null : !route.hidesEnd()) {
        fail(route.proxy.outage().answer(true));
      }
      memberGone = true;
    }
  }

  void end() {
    ended = true;
  }

  private void fail(Status answer) {
    if (!ended) {
      ended = true;
      run.cluster.count("calls ended by a proxy");
      onFailure.accept(
          answered
              ? Status.INTERNAL.withDescription(
                  "RST_STREAM closed stream. HTTP/2 error code: INTERNAL_ERROR")
              : answer);
    }
  }
}
