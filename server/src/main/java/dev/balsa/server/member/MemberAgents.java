package dev.balsa.server.member;

import dev.balsa.server.platform.env.Agent;
import dev.balsa.server.platform.env.AgentHandle;
import dev.balsa.server.platform.env.Environment;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the three agents of a member: on one thread while it has no peers, on a thread each as soon
 * as it has.
 *
 * <p>Between threads every hand-off costs a wake-up, and a put on a single member would need five
 * of them. With peers, though, a slow disk must never delay a heartbeat. Requests that arrive while
 * the disk is busy gather in the inbox as usual and form the next batch.
 *
 * <p>With peers, the node agent moves to the thread that sends and receives its messages, if the
 * transport has one: half of the hand-offs for a put, on the leader and on each follower, are
 * between these two. An agent moves only once, between two turns, and never comes back.
 */
final class MemberAgents implements Agent {

  private final Environment environment;
  private final PeerLink peers;
  private final Node node;
  private final Waker nodeWaker;
  private final WalAgent wal;
  private final Waker walWaker;
  private final ApplyAgent apply;
  private final Waker applyWaker;

  /** Null while all agents run on one thread. */
  private AgentHandle walHandle;

  private AgentHandle applyHandle;

  /** Null while the node agent runs on this thread. */
  private AgentHandle nodeHandle;

  MemberAgents(
      Environment environment,
      PeerLink peers,
      Node node,
      Waker nodeWaker,
      WalAgent wal,
      Waker walWaker,
      ApplyAgent apply,
      Waker applyWaker) {
    this.environment = environment;
    this.peers = peers;
    this.node = node;
    this.nodeWaker = nodeWaker;
    this.wal = wal;
    this.walWaker = walWaker;
    this.apply = apply;
    this.applyWaker = applyWaker;
  }

  /**
   * Starts the agents. All wakers lead to the one thread first; an agent that moves to a thread of
   * its own redirects its waker, and must not be overtaken.
   */
  AgentHandle start() {
    AgentHandle handle = environment.start(this);
    nodeWaker.startedFirst(handle);
    walWaker.startedFirst(handle);
    applyWaker.startedFirst(handle);
    return handle;
  }

  @Override
  public String name() {
    return "balsa-member";
  }

  /** Without peers, one turn takes a batch all the way: proposed, written, applied, answered. */
  @Override
  public int doWork(long nowNanos) throws Exception {
    if (nodeHandle != null) {
      return 0;
    }
    int work = node.doWork(nowNanos);
    if (walHandle != null) {
      return work;
    }
    if (node.hasPeers()) {
      split();
      return work + 1;
    }
    work += apply.serveRequests(nowNanos);
    if (wal.write() > 0) {
      work += 1 + node.doWork(nowNanos);
    }
    return work + apply.doWork(nowNanos) + wal.prepare();
  }

  private void split() {
    walHandle = environment.start(wal);
    applyHandle = environment.start(apply);
    walWaker.started(walHandle);
    applyWaker.started(applyHandle);
    nodeHandle = peers.start(node);
    if (nodeHandle != null) {
      nodeWaker.started(nodeHandle);
    }
  }

  /**
   * Without peers there are no heartbeats, and the ticks of consensus can wait for the apply
   * agent's, of which there are fewer: an idle server should sleep.
   */
  @Override
  public long deadlineNanos() {
    if (nodeHandle != null) {
      return Long.MAX_VALUE;
    }
    return walHandle != null ? node.deadlineNanos() : apply.deadlineNanos();
  }

  @Override
  public void onFailure(Throwable cause) {
    node.onFailure(cause);
  }

  @Override
  public void onClose() {
    if (nodeHandle != null) {
      nodeHandle.close();
    } else {
      node.onClose();
    }
    if (walHandle == null) {
      apply.onClose();
      wal.onClose();
      return;
    }
    if (applyHandle != null) {
      applyHandle.close();
    }
    walHandle.close();
  }

  /**
   * Wakes an agent that may not have been started yet; a call that comes too early takes effect at
   * the start.
   */
  static final class Waker {

    private final AtomicReference<AgentHandle> handle = new AtomicReference<>();

    void wake() {
      AgentHandle started = handle.get();
      if (started != null) {
        started.wake();
      }
    }

    /** Sets the thread to wake. */
    void started(AgentHandle newHandle) {
      handle.set(newHandle);
      newHandle.wake();
    }

    /** Sets the thread to wake, unless the agent has already moved to another one. */
    void startedFirst(AgentHandle newHandle) {
      if (handle.compareAndSet(null, newHandle)) {
        newHandle.wake();
      }
    }
  }
}
