package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.cluster.peer.PeerTransport;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.EtcdSnapshot;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.List;
import java.util.function.Consumer;

/**
 * The link of a member whose move from etcd is unfinished. It uses etcd's peer protocol, and
 * switches to Balsa's when the move is finished.
 *
 * <p>Only the listening sockets are replaced at once. The established streams of etcd's protocol
 * carry the messages to each member until that one is connected in the new way, so that the switch
 * causes no election. A member that has missed the finish learns of it when another one answers its
 * request for a stream with 426 (Upgrade Required).
 */
public final class SwitchingLink implements PeerLink {

  /** The election timeouts for which the old streams stay open after the switch. */
  private static final int OVERLAP_ELECTIONS = 10;

  private static final int LEASE_ATTEMPTS = 30;
  private static final long LEASE_RETRY_MILLIS = 100;

  private static final Log LOG = Log.of(SwitchingLink.class);

  /** Replaces the peer port with one for Balsa's protocol. */
  @FunctionalInterface
  public interface PortSwitch {

    /**
     * Starts the replacement in the background.
     *
     * @param then runs afterwards on the same thread, unless the member is stopping
     * @return false if the member is too busy; nothing has happened then
     */
    boolean start(Runnable then);
  }

  private final EtcdLink etcd;
  private final PeerTransport balsa;
  private final PeerHost host;
  private final PortSwitch port;

  /** Whether the port is replaced and the new connections are being opened. */
  private volatile boolean prepared;

  private volatile boolean switched;
  private volatile boolean etcdClosed;

  // Node agent only.
  private Members members = Members.NONE;
  private boolean preparing;
  private long overlapTicksLeft;

  /**
   * @param etcd a link that the member has joined, and that uses the threads of {@code balsa}
   */
  public SwitchingLink(
      EtcdLink etcd, PeerTransport balsa, PeerHost host, int electionTicks, PortSwitch port) {
    this.etcd = etcd;
    this.balsa = balsa;
    this.host = host;
    this.port = port;
    this.overlapTicksLeft = (long) OVERLAP_ELECTIONS * electionTicks;
  }

  @Override
  public void tick() {
    if (!preparing && isFinished()) {
      prepare();
    }
    if (prepared && !switched) {
      balsa.setMembers(members);
      switched = true;
      LOG.info("the move from etcd is finished; switched to Balsa's peer protocol");
    }
    if (switched) {
      balsa.tick();
    }
    if (overlapTicksLeft > 0) {
      etcd.tick();
      if (switched && --overlapTicksLeft == 0) {
        closeEtcd();
      }
    }
  }

  @Override
  public void redirect(long memberId, List<String> urls) {
    if (switched) {
      balsa.redirect(memberId, urls);
    }
  }

  /** In the background, because loading gRPC and its TLS contexts would delay heartbeats. */
  private void prepare() {
    Members current = members;
    balsa.join(host);
    preparing =
        port.start(
            () -> {
              balsa.setMembers(current);
              prepared = true;
            });
  }

  /** The link that reaches a member best. */
  private PeerLink linkTo(long memberId) {
    return switched && (balsa.isConnected(memberId) || !etcd.isConnected(memberId)) ? balsa : etcd;
  }

  /** The link for everything that needs a connection of its own. */
  private PeerLink current() {
    return switched ? balsa : etcd;
  }

  @Override
  public AgentHandle start(Agent consensus) {
    return balsa.start(consensus);
  }

  @Override
  public void send(List<Message> messages) {
    if (!switched || overlapTicksLeft == 0) {
      current().send(messages);
    } else {
      messages.forEach(message -> linkTo(message.to()).send(List.of(message)));
    }
  }

  @Override
  public void sendSnapshot(Message message, StoreLocation.Outgoing snapshot) {
    boolean inEtcdsFormat = snapshot instanceof EtcdSnapshot;
    PeerLink link = current();
    if (inEtcdsFormat == (link == etcd)) {
      link.sendSnapshot(message, snapshot);
    } else { // made during the switch; Raft asks for another one
      snapshot.close();
      host.snapshotEnded(message.to(), false);
    }
  }

  @Override
  public void setMembers(Members next) {
    members = next;
    current().setMembers(next);
    if (next.voters().size() + next.learners().size() > 1) {
      makeReachable(reachable -> {});
    }
  }

  @Override
  public void makeReachable(Consumer<Boolean> whenDone) {
    balsa.makeReachable(whenDone); // opens the port of either protocol
  }

  @Override
  public boolean isSettled() {
    return overlapTicksLeft == 0 && balsa.isSettled();
  }

  @Override
  public boolean isConnected(long memberId) {
    return linkTo(memberId).isConnected(memberId);
  }

  @Override
  public boolean isDialled(long memberId) {
    return linkTo(memberId).isDialled(memberId);
  }

  @Override
  public boolean reachesEtcd() {
    return current().reachesEtcd();
  }

  @Override
  public boolean canReceiveFrom(long memberId) {
    return etcd.canReceiveFrom(memberId) || balsa.canReceiveFrom(memberId);
  }

  @Override
  public String refusal(long memberId) {
    return current().refusal(memberId);
  }

  @Override
  public long connectedTicks(long memberId) {
    return Math.max(etcd.connectedTicks(memberId), balsa.connectedTicks(memberId));
  }

  @Override
  public PeerQueryService queriesTo(long memberId) {
    return current().queriesTo(memberId);
  }

  @Override
  public void promote(long leaderId, long learnerId, String token, CommandReply reply) {
    current().promote(leaderId, learnerId, token, reply);
  }

  @Override
  public void keepAlive(long leaderId, long leaseId, LeaseReply reply) {
    askLeader(next -> current().keepAlive(leaderId, leaseId, next), reply, LEASE_ATTEMPTS);
  }

  @Override
  public void timeToLive(long leaderId, long leaseId, boolean withKeys, LeaseReply reply) {
    askLeader(
        next -> current().timeToLive(leaderId, leaseId, withKeys, next), reply, LEASE_ATTEMPTS);
  }

  /** Repeats a lease request while this member and the leader may be using different protocols. */
  private void askLeader(Consumer<LeaseReply> request, LeaseReply reply, int attempts) {
    request.accept(
        new LeaseReply() {
          @Override
          public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
            reply.lease(revision, ttl, granted, keys);
          }

          @Override
          public void failed(EtcdError error) {
            if (error == EtcdError.NO_LEADER && attempts > 1 && !etcdClosed && isFinished()) {
              etcd.later(() -> askLeader(request, reply, attempts - 1), LEASE_RETRY_MILLIS);
            } else {
              reply.failed(error);
            }
          }
        });
  }

  private boolean isFinished() {
    return host.cluster().moveFinished() || etcd.isUpgradeRequired();
  }

  private void closeEtcd() {
    etcdClosed = true;
    etcd.close();
  }

  @Override
  public void close() {
    CloseSteps.runAll(this::closeEtcd, balsa::close);
  }
}
