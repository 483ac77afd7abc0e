package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Histogram;

/** {@code etcd_debugging_lease_*}: leases. */
public final class LeaseMetrics extends Series {

  public final Counter granted = counter("etcd_debugging_lease_granted_total", "Leases granted.");
  public final Counter revoked = counter("etcd_debugging_lease_revoked_total", "Leases revoked.");
  public final Counter renewed =
      counter("etcd_debugging_lease_renewed_total", "Renewals seen by the leader.");

  /** Time to live of granted leases in seconds; a histogram, as in etcd. */
  public final Histogram ttlSeconds =
      histogram("etcd_debugging_lease_ttl_total", "TTLs of granted leases.", doubling(1, 24));

  public final Counter expired =
      counter("etcd_debugging_server_lease_expired_total", "Leases expired.");

  LeaseMetrics(CollectorRegistry registry) {
    super(registry);
  }
}
