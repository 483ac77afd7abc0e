package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SimRandom;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The network between an application and one address, with its faults. */
final class Route {

  static final long MAX_LATE_MILLIS = 8_000;
  static final String BALANCER_URL = "http://balancer:2379";

  final String url;

  /** Whether the member runs in the application's process. */
  final boolean local;

  /** The kind of proxy that has the address; null for none. */
  final ProxyModel proxy;

  /** The number of calls after which the server ends a connection; 0 for no limit. */
  final long callsUntilGoAway;

  /** For how long a connection, or a call through a proxy, may be idle; 0 for no limit. */
  private final long idleNanos;

  private final AppRun run;
  private final SimRandom random;
  private final long latencyNanos;
  private long requestsHeldUntil;
  private long responsesHeldUntil;
  private long lostOneIn;
  private long lateOneIn;

  Route(AppRun run, String application, String url, boolean local, ProxyModel proxy) {
    this.proxy = proxy;
    this.run = run;
    this.url = url;
    this.local = local;
    random = SimRandom.of(run.seed, "route " + application + url);
    latencyNanos = local ? 1_000 : random.logBetween(50_000, 3 * MILLI);
    callsUntilGoAway = run.settings.has(AppFault.GOAWAY) ? random.logBetween(50, 1_000) : 0;
    idleNanos = !local && run.settings.has(AppFault.IDLE) ? random.between(5, 20) * SECOND : 0;
  }

  /** The member that a new connection, or a proxy's next call, reaches; null if there is none. */
  MemberProcess selectMember() {
    if (!url.equals(BALANCER_URL)) {
      return run.cluster.processAt(url);
    }
    List<MemberProcess> members = run.healthyMembers();
    return members.isEmpty() ? null : random.pick(members);
  }

  /** Cuts a connection or call once its last activity is too long ago, until the faults end. */
  void cutWhenIdle(LongSupplier activeNanos, BooleanSupplier hasEnded, Runnable cut) {
    if (idleNanos == 0 || hasEnded.getAsBoolean() || run.isStopping()) {
      return;
    }
    long leftNanos = activeNanos.getAsLong() + idleNanos - run.now();
    if (leftNanos > 0) {
      run.after(leftNanos, () -> cutWhenIdle(activeNanos, hasEnded, cut));
    } else {
      run.cluster.count("fault " + AppFault.IDLE);
      cut.run();
    }
  }

  /** The time until something that is sent now arrives; the member is null for a proxy. */
  long delay(boolean toMember, MemberProcess member) {
    long held = (toMember ? requestsHeldUntil : responsesHeldUntil) - run.now();
    return Math.max(run.outages.unreachableNanos(member), held)
        + random.between(latencyNanos, 2 * latencyNanos);
  }

  /** Holds up all traffic in one direction, which then arrives in order, as with TCP. */
  void hold(boolean toMember, long nanos) {
    if (local) {
      return;
    } else if (toMember) {
      requestsHeldUntil = Math.max(requestsHeldUntil, run.now() + nanos);
    } else {
      responsesHeldUntil = Math.max(responsesHeldUntil, run.now() + nanos);
    }
  }

  /** Makes one in this many messages break its connection; 0 for none. */
  void lose(long oneIn) {
    lostOneIn = oneIn;
  }

  /** Makes one in this many requests arrive long after its connection broke; 0 for none. */
  void makeLate(long oneIn) {
    lateOneIn = oneIn;
  }

  boolean losesMessage() {
    return !local && random.oneIn(lostOneIn);
  }

  /** How much later than usual the next request arrives; mostly 0. */
  long lateness() {
    return !local && random.oneIn(lateOneIn) ? random.logBetween(20, MAX_LATE_MILLIS) * MILLI : 0;
  }

  /** How long a proxy holds back the responses of one watch or lease. */
  long proxyDelay(long maxNanos) {
    return random.logBetween(1_000, maxNanos);
  }

  /** Whether the end of the member's process goes unnoticed, as after a power failure. */
  boolean hidesEnd() {
    return !local && random.oneIn(3);
  }
}
