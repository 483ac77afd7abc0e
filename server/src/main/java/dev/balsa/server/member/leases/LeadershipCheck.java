package dev.balsa.server.member.leases;

import dev.balsa.raft.node.Failure;
import dev.balsa.raft.node.NodeStatus;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.raft.node.ReadCallback;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back the answer to a renewal until a majority has recently confirmed this leader. A leader
 * that was paused or cut off would otherwise promise time that its successor does not know about.
 * One round of heartbeats serves all renewals for {@link #VALID_NANOS}. Thread-safe.
 */
final class LeadershipCheck {

  /** How long after a confirmation was requested a renewal may rely on it. */
  private static final long VALID_NANOS = 400_000_000L;

  /** How long after an election the old leader may still renew leases, allowing for clock drift. */
  static final long OVERLAP_NANOS = 500_000_000L;

  private record Waiting(Runnable answer, LeaseReply reply) {}

  private final RaftNode<?, ?> node;
  private final Clock clock;
  private volatile long validUntilNanos;

  /** Oldest first; several if a round trip outlasts one. Guarded by this, like their renewals. */
  private final ArrayDeque<Confirmation<?>> underWay = new ArrayDeque<>();

  LeadershipCheck(RaftNode<?, ?> node, Clock clock) {
    this.node = node;
    this.clock = clock;
    validUntilNanos = clock.nanoTime() - 1;
  }

  /**
   * Wraps the reply to a renewal that only this member knows about.
   *
   * @param delayed takes the answer instead if it had to wait
   */
  LeaseReply confirmed(LeaseReply reply, LeaseReply delayed) {
    return new LeaseReply() {
      @Override
      public void lease(long revision, long ttlSeconds, long grantedSeconds, List<byte[]> keys) {
        long nowNanos = clock.nanoTime();
        if (ttlSeconds == 0 || nowNanos - validUntilNanos <= 0) {
          reply.lease(revision, ttlSeconds, grantedSeconds, keys);
        } else {
          Runnable answer = () -> delayed.lease(revision, ttlSeconds, grantedSeconds, keys);
          await(node, nowNanos, new Waiting(answer, reply));
        }
      }

      @Override
      public void failed(EtcdError error) {
        reply.failed(error);
      }
    };
  }

  private <V> void await(RaftNode<?, V> leader, long renewedNanos, Waiting renewal) {
    Confirmation<V> next;
    synchronized (this) {
      Confirmation<?> last = underWay.peekLast();
      if (last != null && renewedNanos - last.untilNanos <= 0) {
        last.renewals.add(renewal);
        return;
      }
      next = new Confirmation<>(clock.nanoTime() + VALID_NANOS, leader.status().term());
      next.renewals.add(renewal);
      underWay.add(next);
    }
    leader.read(next);
  }

  /**
   * Refuses the renewals that wait, if this member no longer leads. The next leader would answer
   * their confirmations only after several round trips, which the holders need for asking it.
   */
  void refuseUnlessLeading() {
    if (!node.status().leader()) {
      pending().forEach(confirmation -> confirmation.fail(EtcdError.NO_LEADER));
    }
  }

  private synchronized List<Confirmation<?>> pending() {
    return underWay.isEmpty() ? List.of() : List.copyOf(underWay);
  }

  /** Returns the renewals of a confirmation; none if it has ended before. */
  private synchronized List<Waiting> end(Confirmation<?> confirmation) {
    return underWay.remove(confirmation) ? confirmation.renewals : List.of();
  }

  private final class Confirmation<V> implements ReadCallback<V> {
    private final List<Waiting> renewals = new ArrayList<>();
    private final long untilNanos;
    private final long term;

    Confirmation(long untilNanos, long term) {
      this.untilNanos = untilNanos;
      this.term = term;
    }

    @Override
    public void ready(V view) {
      NodeStatus status = node.status();
      if (!status.leader() || status.term() != term) { // the next leader has answered
        fail(EtcdError.NO_LEADER);
        return;
      }
      validUntilNanos = untilNanos;
      end(this).forEach(each -> each.answer().run());
    }

    @Override
    public void onFailure(Failure failure) {
      fail(failure == Failure.STOPPED ? EtcdError.STOPPED : EtcdError.NO_LEADER);
    }

    private void fail(EtcdError error) {
      end(this).forEach(each -> each.reply().failed(error));
    }

    /** A busy member must not lose its clients' leases. */
    @Override
    public boolean isHealthCheck() {
      return true;
    }

    @Override
    public boolean onlyConfirmsLeader() {
      return true;
    }

    @Override
    public boolean passesViewOn() {
      return true;
    }
  }
}
