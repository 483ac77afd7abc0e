package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Coordinates everything that replaces a part of the log with a store: checkpoints of this member's
 * own store ({@link CheckpointFlow}), snapshots for members that lag ({@link SnapshotSender}) and
 * snapshots received from the leader. Also how much of the log is kept nevertheless, in memory
 * ({@link LogRetention}) and on disk ({@link DiskRetention}, {@link CatchUpSender}). Node agent
 * only.
 */
final class Snapshots {

  private static final int RETENTION_TICKS = 4;

  private final RaftCore core;
  private final LogWriter log;
  private final CheckpointFlow checkpoints;
  private final SnapshotSender sender;
  private final StateMachine<?, ?> machine;
  private final LogRetention retention;
  private final AtomicLong logBytes;
  private final long catchUpBytes;
  private final MessageGuard guard;
  private final CatchUpSender catchUp;
  private final CatchUpMonitor monitor;
  private final Transport peers;
  private DiskRetention kept = new DiskRetention(Long.MAX_VALUE, Long.MAX_VALUE);
  private long ticks;
  private long withheld;

  /**
   * A received snapshot that Raft has accepted and whose mark is not in the log yet; null if none.
   */
  private Snapshot taken;

  /** The index of the last snapshot that replaced the log. */
  private long replacedUpTo;

  Snapshots(NodeContext<?, ?> node, LogWriter log, CheckpointFlow checkpoints, NodePorts ports) {
    this.core = node.core();
    this.logBytes = node.logBytes();
    this.catchUpBytes = node.settings().logMemory().catchUpBytes();
    this.machine = node.machine();
    this.log = log;
    this.checkpoints = checkpoints;
    this.guard = ports.guard();
    this.sender = new SnapshotSender(node, ports.transport(), ports.listener());
    this.peers = ports.transport();
    this.catchUp = new CatchUpSender(node, log::segments, ports.listener());
    this.monitor = new CatchUpMonitor(ports.listener(), node.settings().tickNanos());
    this.retention =
        new LogRetention(
            core,
            sender::indexOnTheWayTo,
            ports.transport()::isConnected,
            node.settings().catchUpEntries(),
            node.settings().logMemory());
  }

  /** Called at each tick. */
  void tick() {
    sender.tick();
    retention.tick();
    logBytes.set(retention.bytes());
    catchUp.tick();
    if (++ticks % RETENTION_TICKS == 0) {
      retainOnDisk();
    }
    withhold();
  }

  /** Drops the entries that must reach other members only as part of a snapshot. */
  private void withhold() {
    long index = machine instanceof SnapshotHooks hooks ? hooks.lastWithheldIndex() : 0;
    if (index > withheld && core.appliedIndex() >= index) {
      withheld = index;
      if (core.firstIndex() <= index) {
        core.compactLog(index);
      }
      catchUp.withholdUpTo(index);
    }
  }

  private void retainOnDisk() {
    RaftStatus status = core.status();
    List<DiskRetention.Need> needs = new ArrayList<>();
    status.peers().forEach(peer -> needs.add(needOf(peer)));
    long snapshotBytes = machine instanceof SnapshotHooks hooks ? hooks.snapshotBytes() : 0;
    kept = DiskRetention.of(needs, log.segments(), log.segmentBytes(), snapshotBytes, catchUpBytes);
    log.keepFrom(kept.keptFrom());
    catchUp.offerFrom(kept.offeredFrom());
    monitor.check(status, ticks);
  }

  private DiskRetention.Need needOf(RaftStatus.Peer peer) {
    long id = peer.memberId();
    long next = Math.max(peer.matchIndex(), sender.lastIndexSentTo(id)) + 1;
    boolean served =
        peer.state() == RaftStatus.PeerState.REPLICATE
            || sender.indexOnTheWayTo(id) >= 0
            || next >= kept.offeredFrom();
    return new DiskRetention.Need(next, served && peers.isConnected(id));
  }

  /** Serves the members that wait for entries from the disk. Called in each turn. */
  void serveFromDisk() {
    catchUp.run();
  }

  /** Called when this member begins to lead. */
  void elected() {
    catchUp.announce();
  }

  /** Called when this member has applied more of the log. */
  void applied() {
    retention.applied();
    withhold();
  }

  /** Whether a message fits into the log's memory; the leader repeats entries that are dropped. */
  boolean hasRoomFor(Message message) {
    return message.type() != MessageType.APPEND
        || message.entries().isEmpty()
        || retention.hasRoom();
  }

  /** Handles a notice about a checkpoint or a snapshot. */
  void handle(NodeInbox.Event.ForSnapshots notice) {
    switch (notice) {
      case NodeInbox.Event.CheckpointDue due when covers(due.index()) ->
          checkpoints.finished(due.index());
      case NodeInbox.Event.CheckpointDue due -> checkpoints.start(due, core.members());
      case NodeInbox.Event.StoreFlushed(var mark) -> {
        if (!log.save(mark)) {
          checkpoints.finished(mark.index());
        }
      }
      case NodeInbox.Event.SnapshotMade(long memberId, long index) -> sender.made(memberId, index);
      case NodeInbox.Event.SnapshotEnded(long memberId, boolean ok) -> sender.ended(memberId, ok);
      case NodeInbox.Event.EntriesRead(long memberId, var entries) ->
          catchUp.onRead(memberId, entries);
      case NodeInbox.Event.SnapshotArrived arrived -> take(arrived);
    }
  }

  /** Starts the transfers for SNAPSHOT messages, and returns the other messages. */
  @SuppressWarnings("ReferenceEquality")
  List<Message> deliver(List<Message> messages) {
    List<Message> rest = messages;
    for (Message message : messages) {
      if (message.type() == MessageType.SNAPSHOT) {
        rest = rest == messages ? new ArrayList<>(messages) : rest;
        rest.remove(message);
        sender.send(message);
      }
    }
    return rest;
  }

  /**
   * Raft decides whether the snapshot is needed: the missing entries may have arrived in the
   * meantime.
   */
  private void take(NodeInbox.Event.SnapshotArrived arrived) {
    if (taken == null && !core.awaitsSnapshot() && guard.admits(arrived.message())) {
      core.step(arrived.message());
      if (core.awaitsSnapshot()) {
        taken = arrived.snapshot();
        guard.replacedBy(arrived.message());
        return;
      }
    }
    arrived.snapshot().close();
  }

  /** Called when the log has the mark of the accepted snapshot; returns the work to install it. */
  ApplyAgent.Work.Installation replaced(SnapshotMetadata mark) {
    replacedUpTo = mark.index();
    ApplyAgent.Work.Installation next = new ApplyAgent.Work.Installation(mark, taken);
    taken = null;
    checkpoints.overtaken(mark.index());
    return next;
  }

  /** Called when the log has a mark of this member's own store. */
  void marked(SnapshotMetadata mark) {
    core.snapshotted(mark);
    retention.marked(mark.index());
    checkpoints.finished(mark.index());
  }

  /** Whether an index is covered by a snapshot that has replaced the log. */
  boolean covers(long index) {
    return index <= replacedUpTo;
  }
}
