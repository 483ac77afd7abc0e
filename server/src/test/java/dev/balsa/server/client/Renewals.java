package dev.balsa.server.client;

import dev.balsa.client.Lease;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** Observes the renewals of a lease by its remaining time, which otherwise only falls. */
final class Renewals {

  private Renewals() {}

  /** Waits until the lease is renewed or lost. */
  static void awaitNext(Lease lease) {
    AtomicReference<Duration> before = new AtomicReference<>(lease.remaining());
    Eventually.value(
        "a renewal",
        lease::remaining,
        left -> left.compareTo(before.getAndSet(left)) > 0 || !lease.isAlive());
  }
}
