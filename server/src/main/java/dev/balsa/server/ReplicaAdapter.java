package dev.balsa.server;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.node.Replica;
import dev.balsa.server.node.ReplicaStatus;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.watch.StreamReport;
import java.util.List;
import java.util.function.Consumer;

/** Implements the deprecated {@link Replica} on top of a member's interfaces. */
@SuppressWarnings("deprecation")
record ReplicaAdapter(MemberApi api) implements Replica {

  @Override
  public long memberId() {
    return api.cluster().memberId();
  }

  @Override
  public long clusterId() {
    return api.cluster().clusterId();
  }

  @Override
  public boolean isEtcdLog() {
    return api.cluster().isEtcdLog();
  }

  @Override
  public List<MemberInfo> members() {
    return api.cluster().members();
  }

  @Override
  public List<Alarm> alarms() {
    return api.cluster().alarms();
  }

  @Override
  public String clusterVersion() {
    return api.cluster().clusterVersion();
  }

  @Override
  public String zone() {
    return api.cluster().zone();
  }

  @Override
  public ReplicaStatus status() {
    ConsensusStatus now = api.cluster().status();
    return new ReplicaStatus(
        now.term(),
        now.leaderId(),
        now.committedIndex(),
        now.appliedIndex(),
        now.leader(),
        now.learner(),
        now.observer());
  }

  @Override
  public void statusOf(long otherId, Consumer<StatusResponse> callback) {
    api.membership().queriesTo(otherId).status(callback);
  }

  @Override
  public void moveLeader(long target, Consumer<EtcdError> callback) {
    api.membership().moveLeader(target, callback);
  }

  @Override
  public long nextRequestId() {
    return api.writes().nextRequestId();
  }

  @Override
  public boolean admits(long costBytes) {
    return api.writes().admits(costBytes);
  }

  @Override
  public View view() {
    return api.reads().view();
  }

  @Override
  public void watchReport(Consumer<List<StreamReport>> callback) {
    api.watches().watchReport(callback);
  }

  @Override
  public long minLeaseTtlSeconds() {
    return api.leases().minLeaseTtlSeconds();
  }

  @Override
  public int[] expiringLeases() {
    return api.leases().expiringLeases();
  }

  @Override
  public void keysOfLeases(Consumer<List<byte[]>> keys, Consumer<EtcdError> failed) {
    api.leases().keysOfLeases(keys, failed);
  }

  @Override
  public long storeSizeBytes() {
    return api.maintenance().storeSizeBytes();
  }

  @Override
  public long storeSizeInUseBytes() {
    return api.maintenance().storeSizeInUseBytes();
  }

  @Override
  public BackendSnapshot pin() {
    return api.maintenance().pin();
  }

  @Override
  public void defragment(Consumer<Throwable> callback) {
    api.maintenance().defragment(callback);
  }

  @Override
  public boolean execute(Runnable task) {
    return api.background().execute(task);
  }

  @Override
  public boolean executeLongRead(Runnable task) {
    return api.background().executeLongRead(task);
  }

  @Override
  public boolean executeBulkRead(Runnable task) {
    return executeLongRead(task);
  }
}
