package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.node.Inbound;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.health.HealthField;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.member.leases.LocalLeases;
import dev.balsa.server.member.membership.AutopilotReport;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.command.FormatProto.Release;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The running member as other members see it. */
final class LocalHost implements PeerHost {

  /** The parts of the member that serve requests. */
  record Services(
      MemberApi api, LocalLeases leases, LocalMembership membership, Supplier<Release> release) {}

  private final LocalClusterView cluster;
  private final HistoryId history;
  private final SnapshotReceiver snapshots;
  private final Inbound inbound;
  private final RemovalClaims claims;
  private final DuplicateGuard duplicates;

  /** Whether a hash is being computed for another member. */
  private final AtomicBoolean hashing = new AtomicBoolean();

  /** Null until the member is about to run. */
  private volatile Services services;

  LocalHost(
      LocalClusterView cluster,
      HistoryId history,
      SnapshotReceiver snapshots,
      RemovalClaims claims,
      DuplicateGuard duplicates) {
    this.claims = claims;
    this.duplicates = duplicates;
    this.cluster = cluster;
    this.history = history;
    this.snapshots = snapshots;
    this.inbound = cluster.node().inbound();
  }

  /**
   * Starts serving requests. This is a second step because the services need the connections to the
   * other members, and those need this object.
   */
  void serve(Services ready) {
    services = ready;
  }

  @Override
  public long memberId() {
    return cluster.memberId();
  }

  @Override
  public String version() {
    return etcdMode().version(cluster.config().clusterVersion());
  }

  @Override
  public StatusResponse status() {
    AutopilotReport report = services.membership().report();
    StatusResponse status = MemberStatus.of(cluster, services.api().maintenance(), version());
    return ReleaseReport.add(
        HealthField.add(report.addTo(status), services.membership().healthReport()),
        services.release().get());
  }

  @Override
  public void health(Consumer<StatusResponse> whenKnown) {
    Services self = services;
    whenKnown.accept(
        self == null
            ? null
            : HealthField.add(
                StatusResponse.getDefaultInstance(), self.membership().healthReport()));
  }

  @Override
  public HealthBoard health() {
    return cluster.health();
  }

  @Override
  public long clusterId() {
    return cluster.clusterId();
  }

  @Override
  public long historyId() {
    return history.value();
  }

  @Override
  public ClusterSnapshot cluster() {
    return cluster.state().cluster().snapshot();
  }

  @Override
  public boolean receive(Message message) {
    return inbound.receive(message);
  }

  @Override
  public void unreachable(long id) {
    inbound.unreachable(id);
  }

  @Override
  public void gone(long id) {
    inbound.gone(id);
  }

  @Override
  public void undelivered(Message message) {
    inbound.undelivered(message);
  }

  @Override
  public StoreLocation.Incoming receiveSnapshot(Message message, long sizeBytes)
      throws IOException {
    if (message.to() != memberId() || message.type() != MessageType.SNAPSHOT) {
      throw new IOException("not a snapshot for this member: " + message);
    }
    if (services == null) {
      throw new IOException("this member is starting");
    }
    if (HistoryId.differ(history.value(), RaftExtensions.historyIdIn(message))) {
      throw new IOException("this member has another history: " + HistoryId.format(historyId()));
    }
    long applied = cluster.status().appliedIndex();
    if (message.snapshot().index() <= applied) {
      throw new IOException("this member has applied the log up to " + applied + " already");
    }
    if (!services.api().maintenance().damage().snapshots().admits(message)) {
      throw new IOException("the leader's data are disputed, so this member keeps its own");
    }
    return snapshots.receive(message, sizeBytes);
  }

  @Override
  public void snapshotEnded(long id, boolean ok) {
    inbound.snapshotEnded(id, ok);
    if (!ok) {
      services.api().maintenance().damage().verifyAsSuspect();
    }
  }

  @Override
  public void sendSnapshot(Message request, Consumer<Message> whenOver) {
    if (DamagePolicy.isDisputed(memberId(), cluster.alarms())) {
      whenOver.accept(null); // the receiver has weighed only the leader's data
    } else {
      inbound.provideSnapshot(request, whenOver);
    }
  }

  @Override
  public void removed() {
    cluster.node().fail(new MemberRemovedException());
  }

  @Override
  public void reportedRemoved(long peerId) {
    claims.add(peerId);
  }

  @Override
  public void refusedAsDuplicate(long peerId, String reason) {
    duplicates.refusedBy(peerId, reason);
  }

  @Override
  public void foundDuplicate(long memberId, String address) {
    duplicates.report(memberId, address);
  }

  @Override
  public EtcdMode etcdMode() {
    return cluster.etcdMode();
  }

  @Override
  public void onDataMismatch(String how) {
    services
        .api()
        .maintenance()
        .damage()
        .report(
            new DataDamagedException(
                "its data differ from the other members'", new IOException(how)),
            Effect.WRONG_ANSWERS);
  }

  @Override
  public void promote(long learnerId, CommandReply reply) {
    Services self = services;
    if (self == null) {
      reply.done(new CommandOutcome.Failed(EtcdError.NO_LEADER));
    } else {
      self.membership().promoteHere(learnerId, reply);
    }
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    Services self = services;
    if (self == null) {
      reply.failed(EtcdError.NO_LEADER);
    } else {
      self.leases().keepAliveHere(leaseId, reply);
    }
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    Services self = services;
    if (self == null) {
      reply.failed(EtcdError.NO_LEADER);
    } else {
      self.leases().timeToLiveHere(leaseId, withKeys, reply);
    }
  }

  @Override
  public void hashKv(long revision, HashReply reply) {
    Services self = services;
    if (self == null) {
      reply.failed(EtcdError.NO_LEADER);
    } else if (revision == WireExtension.COMPARE_REVISION) {
      self.api().maintenance().damage().requestComparison();
      reply.hash(new HashKv(0, 0, revision, 0)); // only a receipt
    } else if (!hashing.compareAndSet(false, true)) {
      reply.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else if (!self.api()
        .background()
        .execute(() -> computeHash(self.api().reads(), revision, reply))) {
      hashing.set(false);
      reply.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void computeHash(ReadApi reads, long revision, HashReply reply) {
    Provenance provenance = cluster.state().provenance();
    boolean independent = provenance.isIndependent();
    HashKv hash;
    try {
      hash = reads.view().hashKv(revision);
    } catch (MvccException e) {
      reply.failed(
          switch (e.kind()) {
            case COMPACTED -> EtcdError.COMPACTED;
            case FUTURE_REVISION -> EtcdError.FUTURE_REV;
            default -> EtcdError.CORRUPT;
          });
      return;
    } finally {
      hashing.set(false);
    }
    reply.hash(hash, independent && provenance.isIndependent());
  }
}
