package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;
import java.util.stream.Stream;

/**
 * {@code etcd_network_*}: bytes to and from clients and peers. Peer labels hold member ids in
 * hexadecimal.
 */
public final class NetworkMetrics extends Series {

  public final Counter clientReceivedBytes =
      counter("etcd_network_client_grpc_received_bytes_total", "Bytes received from clients.");
  public final Counter clientSentBytes =
      counter("etcd_network_client_grpc_sent_bytes_total", "Bytes sent to clients.");

  /** Labels: From. */
  public final Counter peerReceivedBytes =
      counter("etcd_network_peer_received_bytes_total", "Bytes received from peers.", "From");

  /** Labels: To. */
  public final Counter peerSentBytes =
      counter("etcd_network_peer_sent_bytes_total", "Bytes sent to peers.", "To");

  /** Labels: From. */
  public final Counter peerReceivedFailures =
      counter("etcd_network_peer_received_failures_total", "Failed receives from peers.", "From");

  /** Labels: To. */
  public final Counter peerSentFailures =
      counter("etcd_network_peer_sent_failures_total", "Failed sends to peers.", "To");

  /** Seconds. Labels: To. */
  public final Histogram peerRoundTripSeconds =
      histogram(
          "etcd_network_peer_round_trip_time_seconds",
          "Round-trip time between peers.",
          doubling(0.0001, 16),
          "To");

  /** Labels: Local, Remote. */
  public final Gauge activePeers =
      gauge("etcd_network_active_peers", "Peers connected now.", "Local", "Remote");

  /** Labels: Local, Remote. */
  public final Gauge knownPeers =
      gauge("etcd_network_known_peers", "Peers known.", "Local", "Remote");

  /** Labels: Local, Remote. */
  public final Counter disconnectedPeers =
      counter("etcd_network_disconnected_peers_total", "Peers disconnected.", "Local", "Remote");

  /** Labels: Type, API. */
  public final Counter serverStreamFailures =
      counter("etcd_network_server_stream_failures_total", "Streams that failed.", "Type", "API");

  /** Labels: To. */
  public final Counter snapshotSendSuccess =
      counter("etcd_network_snapshot_send_success", "Snapshots sent.", "To");

  /** Labels: To. */
  public final Counter snapshotSendFailures =
      counter("etcd_network_snapshot_send_failures", "Failed snapshot sends.", "To");

  /** Labels: To. */
  public final Gauge snapshotSendInflights =
      gauge("etcd_network_snapshot_send_inflights_total", "Snapshot sends in progress.", "To");

  /** Seconds. Labels: To. */
  public final Histogram snapshotSendSeconds =
      histogram(
          "etcd_network_snapshot_send_total_duration_seconds",
          "Latency of sending snapshots.",
          doubling(0.1, 10),
          "To");

  /** Labels: From. */
  public final Counter snapshotReceiveSuccess =
      counter("etcd_network_snapshot_receive_success", "Snapshots received.", "From");

  /** Labels: From. */
  public final Counter snapshotReceiveFailures =
      counter("etcd_network_snapshot_receive_failures", "Failed snapshot receives.", "From");

  /** Labels: From. */
  public final Gauge snapshotReceiveInflights =
      gauge(
          "etcd_network_snapshot_receive_inflights_total",
          "Snapshot receives in progress.",
          "From");

  /** Seconds. Labels: From. */
  public final Histogram snapshotReceiveSeconds =
      histogram(
          "etcd_network_snapshot_receive_total_duration_seconds",
          "Latency of receiving snapshots.",
          doubling(0.1, 10),
          "From");

  NetworkMetrics(CollectorRegistry registry) {
    super(registry);
  }

  /** Removes the series about a peer that has left. */
  public void forgetPeer(String local, String remote) {
    Stream.of(activePeers, knownPeers, disconnectedPeers)
        .forEach(each -> each.remove(local, remote));
    Stream.of(
            peerReceivedBytes,
            peerSentBytes,
            peerReceivedFailures,
            peerSentFailures,
            peerRoundTripSeconds,
            snapshotSendSuccess,
            snapshotSendFailures,
            snapshotSendInflights,
            snapshotSendSeconds,
            snapshotReceiveSuccess,
            snapshotReceiveFailures,
            snapshotReceiveInflights,
            snapshotReceiveSeconds)
        .forEach(each -> each.remove(remote));
  }
}
