package dev.balsa.server.member.leases;

import dev.balsa.raft.node.NodeStatus;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;

/**
 * Sends a client's lease request to the leader, and again to its successor if it meets a change of
 * leader. As in etcd, it waits up to an election timeout for that.
 *
 * <p>A member that is cut off sees no new term and no leader that answers. It refuses at once, so
 * that the client has time to turn to another member. Thread-safe.
 */
final class LeaseRouter {

  /** A request that may be repeated. */
  @FunctionalInterface
  interface Request {

    /**
     * Makes one attempt.
     *
     * @param leaderId the member that leads; 0 if no other member does
     */
    void sendTo(long leaderId, LeaseReply reply);
  }

  private final RaftNode<?, ?> node;
  private final LeaseForwarder peers;
  private final LeaderWaitQueue queue;
  private final Clock clock;
  private final long electionNanos;

  /** The last term in which this member knew a leader, and until when it did. */
  private volatile long ledTerm;

  private volatile long ledNanos;

  LeaseRouter(
      RaftNode<?, ?> node,
      LeaseForwarder peers,
      LeaderWaitQueue queue,
      Clock clock,
      long electionNanos) {
    this.node = node;
    this.peers = peers;
    this.queue = queue;
    this.clock = clock;
    this.electionNanos = electionNanos;
    ledNanos = clock.nanoTime() - electionNanos;
  }

  void route(Request request, LeaseReply reply) {
    new Routed(request, reply).send();
  }

  /** Takes note of the leader, and resumes the requests that have waited for one. Node agent. */
  void observe(long nowNanos) {
    NodeStatus status = node.status();
    if (status.leaderId() != 0) {
      ledTerm = status.term();
      ledNanos = nowNanos;
    }
    queue.resume();
  }

  /** Used by one thread at a time. */
  private final class Routed implements LeaseReply {
    private final Request request;
    private final LeaseReply reply;

    /** The state of this member at the last attempt. */
    private NodeStatus sent;

    private boolean refused;

    /** The end of all waiting; set at the first refusal. */
    private long untilNanos;

    Routed(Request request, LeaseReply reply) {
      this.request = request;
      this.reply = reply;
    }

    void send() {
      sent = node.status();
      request.sendTo(node.isStopped() || sent.leader() ? 0 : sent.leaderId(), this);
    }

    @Override
    public void lease(long revision, long ttlSeconds, long grantedSeconds, List<byte[]> keys) {
      reply.lease(revision, ttlSeconds, grantedSeconds, keys);
    }

    @Override
    public void failed(EtcdError error) {
      if (error != EtcdError.NO_LEADER || (refused && clock.nanoTime() - untilNanos >= 0)) {
        reply.failed(error);
        return;
      } else if (!refused) {
        refused = true;
        untilNanos = ledNanos + electionNanos;
      }
      queue.await(() -> !expectsLeader() || hasNewLeader(), untilNanos, this::resume);
    }

    private void resume() {
      if (hasNewLeader()) {
        send();
      } else {
        reply.failed(node.isStopped() ? EtcdError.STOPPED : EtcdError.NO_LEADER);
      }
    }

    private boolean hasNewLeader() {
      NodeStatus now = node.status();
      return now.leaderId() != 0 && (sent.leaderId() == 0 || now.term() != sent.term());
    }

    /** The refusal of a leader that has stepped down may arrive before the news of the election. */
    private boolean expectsLeader() {
      NodeStatus now = node.status();
      return now.leaderId() == 0
          ? now.term() > ledTerm
          : now.leader() || peers.isConnected(now.leaderId());
    }
  }
}
