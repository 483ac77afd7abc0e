package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.node.Inbound;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The running member as other members see it. */
final class LocalHost implements PeerHost {

  private final long memberId;
  private final long clusterId;
  private final HistoryId history;
  private final ClusterState cluster;
  private final Inbound inbound;
  private final SnapshotReceiver snapshots;
  private final String version;
  private final EtcdMode etcdMode;
  private final Consumer<Throwable> stop;

  /** Whether a hash is being computed for another member. */
  private final AtomicBoolean hashing = new AtomicBoolean();

  /** Null until the member is about to run. */
  private volatile LocalReplica replica;

  /**
   * @param version the version that this member is configured with
   * @param stop stops the member for the given reason; must not block
   */
  LocalHost(
      long memberId,
      long clusterId,
      HistoryId history,
      ClusterState cluster,
      Inbound inbound,
      SnapshotReceiver snapshots,
      String version,
      EtcdMode etcdMode,
      Consumer<Throwable> stop) {
    this.stop = stop;
    this.etcdMode = etcdMode;
    this.version = version;
    this.snapshots = snapshots;
    this.memberId = memberId;
    this.clusterId = clusterId;
    this.history = history;
    this.cluster = cluster;
    this.inbound = inbound;
  }

  /**
   * Sets what answers other members' requests. Called once, before the agents start: the replica
   * needs the connections to the other members, and these need this object.
   */
  void serve(LocalReplica self) {
    this.replica = self;
  }

  @Override
  public long memberId() {
    return memberId;
  }

  @Override
  public String version() {
    return etcdMode.version(version);
  }

  @Override
  public StatusResponse status() {
    return MemberStatus.of(replica, replica, version());
  }

  @Override
  public long clusterId() {
    return clusterId;
  }

  @Override
  public long historyId() {
    return history.value();
  }

  @Override
  public ClusterSnapshot cluster() {
    return cluster.snapshot();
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
    if (message.to() != memberId || message.type() != MessageType.SNAPSHOT) {
      throw new IOException("not a snapshot for this member: " + message);
    }
    LocalReplica self = replica;
    if (self == null) {
      throw new IOException("this member is starting");
    }
    if (HistoryId.differ(history.value(), HistoryGuard.idIn(message))) {
      throw new IOException("this member has another history: " + HistoryId.format(historyId()));
    }
    long applied = self.status().appliedIndex();
    if (message.snapshot().index() <= applied) {
      throw new IOException("this member has applied the log up to " + applied + " already");
    }
    return snapshots.receive(message, sizeBytes);
  }

  @Override
  public void snapshotEnded(long id, boolean ok) {
    inbound.snapshotEnded(id, ok);
  }

  @Override
  public void sendSnapshot(Message request, Consumer<Message> whenOver) {
    inbound.provideSnapshot(request, whenOver);
  }

  @Override
  public void removed() {
    stop.accept(new MemberRemovedException());
  }

  @Override
  public EtcdMode etcdMode() {
    return etcdMode;
  }

  @Override
  public void differs(String how) {
    stop.accept(
        new StartException(
            "this member's data are not those of the others, and so it leaves: "
                + how
                + "; remove it from the cluster"));
  }

  @Override
  public void promote(long learnerId, CommandReply reply) {
    LocalReplica self = replica;
    if (self == null) {
      reply.done(new CommandOutcome.Failed(EtcdError.NO_LEADER));
    } else {
      self.promoteHere(learnerId, reply);
    }
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    LocalReplica self = replica;
    if (self == null) {
      reply.failed(EtcdError.NO_LEADER);
    } else {
      self.keepAliveHere(leaseId, reply);
    }
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    LocalReplica self = replica;
    if (self == null) {
      reply.failed(EtcdError.NO_LEADER);
    } else {
      self.timeToLiveHere(leaseId, withKeys, reply);
    }
  }

  @Override
  public void hashKv(long revision, HashReply reply) {
    LocalReplica self = replica;
    if (self == null) {
      reply.failed(EtcdError.NO_LEADER);
    } else if (!hashing.compareAndSet(false, true)) {
      reply.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else if (!self.api().background().execute(() -> answer(self, revision, reply))) {
      hashing.set(false);
      reply.failed(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void answer(LocalReplica self, long revision, HashReply reply) {
    HashKv hash;
    try {
      hash = self.view().hashKv(revision);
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
    reply.hash(hash);
  }
}
