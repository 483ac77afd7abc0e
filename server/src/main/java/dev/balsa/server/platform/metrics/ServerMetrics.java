package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;

/** {@code etcd_server_*}: consensus, requests, health. */
public final class ServerMetrics extends Series {

  public final SampledGauge hasLeader =
      sampled("etcd_server_has_leader", "Whether or not a leader exists. 1 is existence.");
  public final SampledGauge isLeader =
      sampled("etcd_server_is_leader", "Whether or not this member is a leader.");
  public final SampledGauge isLearner =
      sampled("etcd_server_is_learner", "Whether or not this member is a learner.");
  public final Counter leaderChangesSeen =
      counter("etcd_server_leader_changes_seen_total", "Leader changes seen.");
  public final Counter proposalsFailed =
      counter("etcd_server_proposals_failed_total", "Proposals that failed.");
  public final SampledGauge proposalsPending =
      sampled("etcd_server_proposals_pending", "Proposals waiting to be applied.");

  /** The committed index; a gauge, as in etcd. */
  public final SampledGauge proposalsCommitted =
      sampled("etcd_server_proposals_committed_total", "Proposals committed.");

  /** The applied index; a gauge, as in etcd. */
  public final SampledGauge proposalsApplied =
      sampled("etcd_server_proposals_applied_total", "Proposals applied.");

  public final SampledGauge quotaBackendBytes =
      sampled("etcd_server_quota_backend_bytes", "The quota of the store in bytes.");
  public final Counter heartbeatSendFailures =
      counter(
          "etcd_server_heartbeat_send_failures_total", "Heartbeats that the leader sent too late.");
  public final Counter slowApply =
      counter("etcd_server_slow_apply_total", "Applies that took too long.");
  public final Counter slowReadIndexes =
      counter("etcd_server_slow_read_indexes_total", "Slow ReadIndex requests.");
  public final Counter readIndexesFailed =
      counter("etcd_server_read_indexes_failed_total", "Failed ReadIndex requests.");
  public final SampledGauge snapshotApplyInProgress =
      sampled("etcd_server_snapshot_apply_in_progress_total", "1 while a snapshot is installed.");
  public final Counter learnerPromoteSuccesses =
      counter("etcd_server_learner_promote_successes", "Learners promoted here.");

  /** Labels: Reason. */
  public final Counter learnerPromoteFailures =
      counter(
          "etcd_server_learner_promote_failures",
          "Failed learner promotions on this member.",
          "Reason");

  public final Counter healthSuccess =
      counter("etcd_server_health_success", "Health checks that passed.");
  public final Counter healthFailures =
      counter("etcd_server_health_failures", "Health checks that failed.");

  /** Labels: type (livez, readyz), name. 1 if the last check passed. */
  public final Gauge healthcheck =
      gauge("etcd_server_healthcheck", "The result of each check.", "type", "name");

  /** Labels: type, name, status (success, error). */
  public final Counter healthchecks =
      counter(
          "etcd_server_healthchecks_total", "All runs of each check.", "type", "name", "status");

  /** Labels: server_id in hex; always 1. */
  public final SampledFamily id =
      sampledFamily("etcd_server_id", "The member id in hexadecimal.", "server_id");

  /** Labels: server_version; always 1. */
  public final SampledFamily version =
      sampledFamily("etcd_server_version", "The version served.", "server_version");

  /** Labels: server_go_version, which contains the Java version; always 1. */
  public final SampledFamily goVersion =
      sampledFamily(
          "etcd_server_go_version", "The runtime of the server, here Java.", "server_go_version");

  /** Labels: version, commit, commit_date; always 1. */
  public final SampledFamily buildInfo =
      sampledFamily(
          "balsa_build_info", "The release of Balsa.", "version", "commit", "commit_date");

  /** Labels: cluster_version; 1 for the current version. */
  public final SampledFamily clusterVersion =
      sampledFamily("etcd_cluster_version", "The version of the cluster.", "cluster_version");

  /** Labels: name, stage. */
  public final SampledFamily featureEnabled =
      sampledFamily(
          "etcd_server_feature_enabled", "Whether a feature is on: 1 or 0.", "name", "stage");

  /** Seconds. Labels: version (v3), op, success. */
  public final Histogram applySeconds =
      histogram(
          "etcd_server_apply_duration_seconds",
          "Latency of applying requests.",
          tenthsOfMilliseconds(),
          "version",
          "op",
          "success");

  /** Seconds. Labels: success. */
  public final Histogram rangeSeconds =
      histogram(
          "etcd_server_range_duration_seconds",
          "Latency of range requests.",
          tenthsOfMilliseconds(),
          "success");

  /** Seconds. Labels: type, success. */
  public final Histogram requestSeconds =
      histogram(
          "etcd_server_request_duration_seconds",
          "Latency of requests.",
          milliseconds(),
          "type",
          "success");

  /** Rises with every change of users, roles and permissions. */
  public final SampledGauge authRevision =
      sampled("etcd_debugging_auth_revision", "The revision of the users and roles.");

  /** Labels: server_id, alarm_type. */
  public final SampledFamily alarms =
      sampledFamily(
          "etcd_debugging_server_alarms", "Alarms: 1 if active.", "server_id", "alarm_type");

  /** Labels: purpose, state. */
  public final SampledFamily memoryBytes =
      sampledFamily(
          "balsa_memory_bytes",
          "The Java heap of the member by purpose: its budget, and what is used.",
          "purpose",
          "state");

  public final SampledGauge heapShareBytes =
      sampled(
          "balsa_heap_share_bytes",
          "The Java heap that keys, versions, leases and watchers may take.");

  public final SampledGauge heapUsedBytes =
      sampled(
          "balsa_heap_used_bytes",
          "What they take; writes are refused at seven eighths of the share.");

  ServerMetrics(CollectorRegistry registry) {
    super(registry);
  }

  /**
   * Returns the metrics for applying one kind of request, exported from now on.
   *
   * @param op etcd's name for it, such as {@code DeleteRange}
   */
  public KindMetrics apply(String op) {
    return new KindMetrics(applySeconds, "v3", op);
  }

  /**
   * Returns the metrics for requests of one kind, exported from now on.
   *
   * @param type etcd's name for it, such as {@code DeleteRange}
   */
  public KindMetrics request(String type) {
    return new KindMetrics(requestSeconds, type);
  }
}
