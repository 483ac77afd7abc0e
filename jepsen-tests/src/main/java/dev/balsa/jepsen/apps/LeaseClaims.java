package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.client.Lease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Checks that a client never counts on a lease for longer than the cluster has promised: the TTL
 * from when the last answered grant or renewal was sent.
 *
 * <p>Two holders show such a mistake only if the lease expires at once and a rival is waiting. So
 * the application asks its client after every event, which includes the worst moments: a late
 * answer, the end of a pause or a sleep before any timer has run, and the end of the promise.
 */
final class LeaseClaims {

  /** The wall clock counts whole milliseconds. */
  private static final long ROUNDING_NANOS = 3 * MILLI;

  private final AppRun run;
  private final AppProcess process;
  private final List<Claim> claims = new ArrayList<>();

  /** When the promise for each lease ends. Only accessed by key. */
  private final Map<Long, Long> promised = new HashMap<>();

  /**
   * @param remainingNanos asks the client for how long it is sure of the lease; 0 if it is not
   */
  private record Claim(String what, long lease, LongSupplier remainingNanos) {}

  LeaseClaims(AppProcess process) {
    this.run = process.run;
    this.process = process;
  }

  /** Notes a member's response to a request that was sent at this time. */
  void answered(Object response, long sentNanos) {
    if (response instanceof LeaseGrantResponse granted) {
      promise(granted.getID(), sentNanos + granted.getTTL() * SECOND);
    } else if (response instanceof LeaseKeepAliveResponse renewed && renewed.getTTL() > 0) {
      promise(renewed.getID(), sentNanos + renewed.getTTL() * SECOND);
    }
  }

  private void promise(long lease, long untilNanos) {
    promised.merge(lease, untilNanos, Math::max);
    run.after(Math.max(0, untilNanos + 2 * ROUNDING_NANOS - run.now()), this::check);
  }

  /** Keeps asking about a lease of the application. */
  void follow(Lease lease) {
    claims.add(new Claim("a lease", lease.id(), () -> lease.remaining().toNanos()));
  }

  /**
   * Keeps asking about a lock with this lease.
   *
   * @return an action that ends this
   */
  Runnable follow(String lock, long lease, BooleanSupplier isHeld) {
    Claim claim = new Claim(lock, lease, () -> isHeld.getAsBoolean() ? 1 : 0);
    claims.add(claim);
    return () -> claims.remove(claim);
  }

  /** Asks the client, if the application can run; called after every event. */
  void check() {
    if (process.hasEnded() || process.isPaused() || process.hidesSleep(run.ttl.toNanos())) {
      return;
    }
    for (Claim claim : claims) {
      long remainingNanos = claim.remainingNanos().getAsLong();
      long excessNanos = run.now() + remainingNanos - promised.getOrDefault(claim.lease(), 0L);
      if (remainingNanos > 0 && excessNanos > ROUNDING_NANOS) {
        run.violated(
            "lease-overrated",
            "%s counts on %s for %d ms longer than its lease %x is sure to last"
                .formatted(process.name, claim.what(), excessNanos / MILLI, claim.lease()));
      }
    }
  }
}
