package dev.balsa.server.member.leases;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.node.NodeStatus;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Handles lease requests: on the leader from the {@link LeaseExpiryTracker}, elsewhere by
 * forwarding them.
 */
public final class LocalLeases implements LeaseApi {

  /** Waits until this member has applied every acknowledged write. */
  @FunctionalInterface
  public interface ReadBarrier {

    /** Calls exactly one of the two callbacks. */
    void await(Runnable passed, Consumer<EtcdError> failed);
  }

  private final RaftNode<?, ?> node;
  private final Store store;
  private final LeaseExpiryTracker tracker;
  private final LeaseCheckpointer checkpointer;
  private final LeadershipCheck leadership;
  private final LeaderWaitQueue waiting;
  private final LeaseRouter router;
  private final OutageMonitor outages;
  private final long electionNanos;
  private final ReadBarrier barrier;
  private final LeaseForwarder peers;
  private final Environment environment;
  private final Metrics metrics;
  private final long minTtlSeconds;

  /** Creates the handler of one member. */
  public LocalLeases(
      RaftNode<?, ?> node,
      Store store,
      LeaseTimekeeper timekeeper,
      ReadBarrier barrier,
      LeaseForwarder peers,
      Environment environment,
      Metrics metrics,
      long minTtlSeconds) {
    this.node = node;
    this.store = store;
    this.tracker = timekeeper.tracker();
    this.checkpointer = timekeeper.checkpointer();
    this.leadership = new LeadershipCheck(node, environment.clock());
    this.waiting = timekeeper.waiting();
    this.outages = timekeeper.outages();
    this.electionNanos = timekeeper.electionNanos();
    this.router = new LeaseRouter(node, peers, waiting, environment.clock(), electionNanos);
    this.barrier = barrier;
    this.peers = peers;
    this.environment = environment;
    this.metrics = metrics;
    this.minTtlSeconds = minTtlSeconds;
  }

  @Override
  public long minLeaseTtlSeconds() {
    return minTtlSeconds;
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    router.route(
        (leaderId, next) -> {
          if (leaderId == 0) {
            keepAliveHere(leaseId, next);
          } else {
            peers.keepAlive(leaderId, leaseId, next);
          }
        },
        reply);
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    router.route(
        (leaderId, next) -> {
          if (leaderId == 0) {
            timeToLiveHere(leaseId, withKeys, next);
          } else {
            peers.timeToLive(leaderId, leaseId, withKeys, next);
          }
        },
        reply);
  }

  @Override
  public void observeLeader(long nowNanos) {
    leadership.refuseUnlessLeading();
    router.observe(nowNanos);
    NodeStatus status = node.status();
    if (status.leaderId() != 0 && status.term() == store.view().appliedTerm()) {
      outages.sawLeader(nowNanos);
    }
  }

  /**
   * Renews a lease on this member, without forwarding the request. A new leader first waits until
   * it has taken the leases over, which is a round trip sooner than a linearizable read would end.
   */
  public void keepAliveHere(long leaseId, LeaseReply reply) {
    if (tracker.isPrimary()) {
      renewIfLeader(leaseId, reply);
    } else {
      waiting.await(
          () -> tracker.isPrimary() || !node.status().leader(),
          environment.clock().nanoTime() + electionNanos,
          () -> renewIfLeader(leaseId, reply));
    }
  }

  private void renewIfLeader(long leaseId, LeaseReply reply) {
    EtcdError error = checkLeader();
    if (error != null) {
      reply.failed(error);
      return;
    }
    // Read before the renewal: the lease may be revoked right after it.
    long revision = store.view().revision();
    long arrivedNanos = environment.clock().nanoTime();
    long seconds = tracker.renewNow(leaseId, environment.clock());
    if (seconds > 0) {
      metrics.lease.renewed.inc();
      confirmed(leaseId, arrivedNanos, reply).lease(revision, seconds, seconds, List.of());
      return;
    }
    onApply(
        reply::failed,
        now -> {
          // The ID of an expired lease may have been granted again in entries that are not applied.
          if (tracker.isPrimary()
              && store.leases().contains(leaseId)
              && !tracker.isOver(leaseId, now)) {
            renew(leaseId, now, reply);
          } else {
            afterAllAcknowledged(reply, later -> renew(leaseId, later, reply));
          }
        });
  }

  private void renew(long leaseId, long nowNanos, LeaseReply reply) {
    if (!tracker.isPrimary()) {
      reply.failed(EtcdError.NO_LEADER);
      return;
    }
    metrics.lease.renewed.inc();
    checkpointer.releaseIfUnrecorded(leaseId, nowNanos);
    tracker.renew(
        leaseId,
        store.view().revision(),
        nowNanos,
        confirmed(leaseId, nowNanos, reply),
        checkpointer.committed(
            leaseId, delayed(leaseId, nowNanos, true, reply), () -> keepAliveHere(leaseId, reply)));
  }

  private LeaseReply confirmed(long leaseId, long renewedNanos, LeaseReply reply) {
    return leadership.confirmed(reply, delayed(leaseId, renewedNanos, false, reply));
  }

  /**
   * Wraps the reply to a renewal that waits for the log or for a majority. Clients of etcd count
   * the time from the answer, so it starts again then. If the lease has expired or got a checkpoint
   * meanwhile, the renewal is decided anew.
   */
  private LeaseReply delayed(long leaseId, long renewedNanos, boolean committed, LeaseReply reply) {
    return new LeaseReply() {
      @Override
      public void lease(long revision, long ttlSeconds, long grantedSeconds, List<byte[]> keys) {
        long promisedNanos = renewedNanos + TimeUnit.SECONDS.toNanos(ttlSeconds);
        if (tracker.renewAtAnswer(leaseId, committed, promisedNanos, environment.clock())) {
          reply.lease(revision, ttlSeconds, grantedSeconds, keys);
        } else {
          keepAliveHere(leaseId, reply);
        }
      }

      @Override
      public void failed(EtcdError error) {
        reply.failed(error);
      }
    };
  }

  /**
   * Runs a task after this member has applied every acknowledged write. Needed before a client is
   * told whether a lease exists, and which keys it has: another member may have applied and
   * acknowledged a change of these earlier than this one, which may no longer be the leader.
   */
  private void afterAllAcknowledged(LeaseReply reply, LongConsumer task) {
    barrier.await(() -> onApply(reply::failed, task), reply::failed);
  }

  /** Answers with a lease's remaining time from this member, without forwarding the request. */
  public void timeToLiveHere(long leaseId, boolean withKeys, LeaseReply reply) {
    EtcdError error = checkLeader();
    if (error != null) {
      reply.failed(error);
      return;
    }
    afterAllAcknowledged(reply, now -> replyWithTimeToLive(leaseId, withKeys, now, reply));
  }

  private void replyWithTimeToLive(
      long leaseId, boolean withKeys, long nowNanos, LeaseReply reply) {
    Lease lease = store.leases().get(leaseId);
    if (lease == null) {
      reply.lease(store.view().revision(), -1, 0, List.of());
      return;
    } else if (!tracker.isPrimary()) {
      reply.failed(EtcdError.NO_LEADER); // another member took over during the linearizable read
      return;
    }
    long left = tracker.remainingSeconds(leaseId, nowNanos);
    List<byte[]> keys = withKeys ? store.leases().keysOf(leaseId) : List.of();
    reply.lease(store.view().revision(), left, lease.ttlSeconds(), keys);
  }

  /** Only the leader knows the remaining time of a lease. */
  private EtcdError checkLeader() {
    if (node.isStopped()) {
      return EtcdError.STOPPED;
    }
    return node.status().leader() ? null : EtcdError.NO_LEADER;
  }

  @Override
  public int[] expiringLeases() {
    return tracker.isPrimary() ? tracker.listing().expiring(environment.clock().nanoTime()) : null;
  }

  @Override
  public void overdueLeases(LongConsumer count, Consumer<EtcdError> failed) {
    LongConsumer task =
        now -> {
          if (tracker.isPrimary()) {
            count.accept(LongStream.of(tracker.ids()).filter(id -> isOverdue(id, now)).count());
          } else {
            failed.accept(EtcdError.NO_LEADER);
          }
        };
    barrier.await(() -> onApply(failed, task), failed);
  }

  /** Asking for the remaining time gives an inherited lease its deadline. */
  private boolean isOverdue(long id, long nowNanos) {
    return tracker.remainingSeconds(id, nowNanos) == 0 && tracker.isOver(id, nowNanos);
  }

  @Override
  public void leases(LeaseListReply reply) {
    onApply(
        reply::failed,
        now -> {
          long revision = store.view().revision();
          LeaseListing listing = tracker.listing();
          inBackground(reply::failed, () -> reply.leases(revision, listing.inOrder()));
        });
  }

  @Override
  public boolean allKeysMatch(long leaseId, Predicate<byte[]> test, long generation) {
    return store.leases().allKeysMatch(leaseId, test, generation);
  }

  private void inBackground(Consumer<EtcdError> refuse, Runnable task) {
    if (node.isStopped()) {
      refuse.accept(EtcdError.STOPPED);
    } else if (!environment.execute(task)) {
      refuse.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void onApply(Consumer<EtcdError> refuse, LongConsumer task) {
    LongConsumer unlessStopped =
        now -> {
          if (node.isStopped()) {
            refuse.accept(EtcdError.STOPPED);
          } else {
            task.accept(now);
          }
        };
    if (!node.tryExecute(unlessStopped)) {
      refuse.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }
}
