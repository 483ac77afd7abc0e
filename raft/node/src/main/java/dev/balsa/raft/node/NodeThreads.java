package dev.balsa.raft.node;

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
 * between these two. (One write at a time takes 24 context switches on three members, instead of
 * 40.) An agent moves only once, between two turns, and never comes back.
 */
final class NodeThreads implements Agent {

  private final NodeEnvironment environment;
  private final Transport peers;
  private final NodeAgent<?> node;
  private final WalAgent wal;
  private final ApplyAgent<?, ?> apply;
  private final Wakers wakers;

  /** Null while all agents run on one thread. */
  private AgentHandle walHandle;

  private AgentHandle applyHandle;

  /** Null while the node agent runs on this thread. */
  private AgentHandle nodeHandle;

  NodeThreads(
      NodeEnvironment environment,
      Transport peers,
      NodeAgent<?> node,
      WalAgent wal,
      ApplyAgent<?, ?> apply,
      Wakers wakers) {
    this.environment = environment;
    this.peers = peers;
    this.node = node;
    this.wal = wal;
    this.apply = apply;
    this.wakers = wakers;
  }

  /**
   * Starts the agents. All wakers lead to the one thread first; an agent that moves to a thread of
   * its own redirects its waker, and must not be overtaken.
   */
  AgentHandle start() {
    AgentHandle handle = environment.start(this);
    wakers.node().startedFirst(handle);
    wakers.wal().startedFirst(handle);
    wakers.apply().startedFirst(handle);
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
    work += apply.runTasks();
    if (wal.write() > 0) {
      // What tasks propose joins the next batch, which the node agent is about to close.
      work += 1 + apply.runTasks() + node.doWork(environment.nanoTime());
    }
    return work + apply.doWork(environment.nanoTime()) + wal.prepare();
  }

  private void split() {
    walHandle = environment.start(wal);
    applyHandle = environment.start(apply);
    wakers.wal().started(walHandle);
    wakers.apply().started(applyHandle);
    nodeHandle = TransportHooks.of(peers).start(node);
    if (nodeHandle != null) {
      wakers.node().started(nodeHandle);
    }
  }

  /**
   * Without peers there are no heartbeats, and the ticks of consensus can wait for the state
   * machine's deadline, if it has one: an idle server should sleep.
   */
  @Override
  public long deadlineNanos() {
    if (nodeHandle != null) {
      return Long.MAX_VALUE;
    }
    long ofApply = walHandle != null ? Long.MAX_VALUE : apply.deadlineNanos();
    return ofApply != Long.MAX_VALUE ? ofApply : node.deadlineNanos();
  }

  @Override
  public void onFailure(Throwable cause) {
    node.onFailure(cause);
  }

  @Override
  public void onClose() {
    CloseSteps.runAll(
        nodeHandle != null ? nodeHandle::close : node::onClose,
        applyHandle != null ? applyHandle::close : apply::onClose,
        CloseSteps.ifStarted(walHandle, AgentHandle::close));
  }

  /**
   * Closes the agents once more, after this thread has ended. An agent that failed for lack of
   * memory may have been unable to close, and calls may have arrived since.
   */
  void finishClose() {
    CloseSteps.runAll(this::onClose, node::onClose, apply::onClose);
  }

  /** The wakers of the three agents. */
  record Wakers(Waker node, Waker wal, Waker apply) {}
}
