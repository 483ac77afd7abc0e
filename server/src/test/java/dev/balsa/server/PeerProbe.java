package dev.balsa.server;

import dev.balsa.server.cluster.peer.ClusterLookup;
import dev.balsa.server.cluster.peer.PeerTiming;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.cluster.peer.PeerTransport;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import java.net.URI;

/** Connects to a member as another member would. */
final class PeerProbe {

  private static final long TIMEOUT_MILLIS = 10_000;

  private PeerProbe() {}

  /** Returns the member list; null if the member does not answer. */
  static ClusterLookup.Found send(PeerTls tls, String url) {
    SystemEnvironment environment = new SystemEnvironment("probe");
    PeerTransport transport =
        new PeerTransport(
            new Metrics().network,
            environment,
            PeerTiming.of(25_000_000L, 40, 5_000_000_000L),
            whenDone -> whenDone.accept(true),
            tls,
            "");
    try {
      return ClusterLookup.query(transport, URI.create(url), 1_000, TIMEOUT_MILLIS, () -> {})
          .join();
    } finally {
      transport.close();
      environment.close();
    }
  }
}
