package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.HashKv;
import dev.balsa.raft.Message;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.HistoryId;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A member for tests of the transport: it only records what it receives. */
public class StubHost implements PeerHost {
  private final long id;
  private final long cluster;
  private final HealthBoard health = new HealthBoard();
  public final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  public final BlockingQueue<Long> unreachable = new LinkedBlockingQueue<>();
  public final BlockingQueue<Long> gone = new LinkedBlockingQueue<>();
  public final BlockingQueue<Message> undelivered = new LinkedBlockingQueue<>();
  public volatile List<MemberInfo> members = List.of();
  public volatile boolean removed;
  final AtomicInteger statusCalls = new AtomicInteger();
  volatile StatusResponse status = StatusResponse.getDefaultInstance();
  volatile int format = ClusterFormat.FIRST;

  /** A member of the given cluster. */
  public StubHost(long id, long cluster) {
    this.id = id;
    this.cluster = cluster;
  }

  @Override
  public long memberId() {
    return id;
  }

  @Override
  public long clusterId() {
    return cluster;
  }

  @Override
  public long historyId() {
    return HistoryId.UNKNOWN;
  }

  @Override
  public EtcdMode etcdMode() {
    return EtcdMode.OFF;
  }

  @Override
  public void onDataMismatch(String how) {
    removed();
  }

  @Override
  public String version() {
    return null;
  }

  @Override
  public StatusResponse status() {
    statusCalls.incrementAndGet();
    return status;
  }

  @Override
  public void sendSnapshot(Message request, Consumer<Message> whenOver) {
    whenOver.accept(null);
  }

  @Override
  public ClusterSnapshot cluster() {
    return new ClusterSnapshot(
        members, List.of(), List.of(), null, Downgrade.NONE, false, AutopilotState.OFF, format);
  }

  @Override
  public boolean receive(Message message) {
    return received.add(message);
  }

  @Override
  public void unreachable(long memberId) {
    unreachable.add(memberId);
  }

  @Override
  public void gone(long memberId) {
    gone.add(memberId);
  }

  @Override
  public void undelivered(Message message) {
    undelivered.add(message);
  }

  @Override
  public StoreLocation.Incoming receiveSnapshot(Message message, long sizeBytes)
      throws IOException {
    throw new IOException("nothing was to be sent");
  }

  @Override
  public void hashKv(long revision, HashReply reply) {
    if (revision > 100) {
      reply.failed(EtcdError.FUTURE_REV);
    } else {
      reply.hash(new HashKv(-7, -1, revision, 100));
    }
  }

  @Override
  public void snapshotEnded(long memberId, boolean ok) {
    assertFalse(ok);
  }

  @Override
  public void removed() {
    removed = true;
  }

  @Override
  public void reportedRemoved(long peerId) {
    removed();
  }

  @Override
  public void refusedAsDuplicate(long peerId, String reason) {}

  @Override
  public void foundDuplicate(long memberId, String address) {}

  @Override
  public HealthBoard health() {
    return health;
  }

  @Override
  public void promote(long learnerId, CommandReply reply) {
    reply.done(new CommandOutcome.MembersChanged(learnerId, cluster().members()));
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    reply.lease(5, 60, 60, List.of());
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    reply.failed(EtcdError.NO_LEADER);
  }
}
