package dev.balsa.server.member;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;

/**
 * Coordinates everything that replaces a part of the log with a store: checkpoints of this member's
 * own store ({@link CheckpointFlow}), snapshots for members that lag ({@link SnapshotSender}) and
 * snapshots received from the leader ({@link SnapshotReceiver}). Also how much of the log is kept
 * nevertheless ({@link LogRetention}). Node agent only.
 */
final class Snapshots {

  private final RaftCore core;
  private final LogWriter log;
  private final CheckpointFlow checkpoints;
  private final SnapshotSender delivery;
  private final SnapshotReceiver intake;
  private final LogRetention retention;
  private final HistoryGuard history;

  /**
   * A received snapshot that Raft has accepted and whose mark is not in the log yet; null if none.
   */
  private PreparedStore taken;

  /** The index of the last snapshot that replaced the log. */
  private long jumpedTo;

  Snapshots(
      RaftCore core,
      LogWriter log,
      CheckpointFlow checkpoints,
      SnapshotSender delivery,
      SnapshotReceiver intake,
      LogRetention retention,
      HistoryGuard history) {
    this.history = history;
    this.core = core;
    this.log = log;
    this.checkpoints = checkpoints;
    this.delivery = delivery;
    this.intake = intake;
    this.retention = retention;
  }

  /** Called at each tick. */
  void tick() {
    delivery.tick();
    intake.tick();
    retention.tick();
  }

  /** Called when this member has applied more of the log. */
  void applied() {
    retention.applied();
  }

  /** Handles a notice about a checkpoint or a snapshot. */
  void handle(NodeInbox.Event notice) {
    if (notice instanceof NodeInbox.Event.CheckpointDue due) {
      if (covers(due.index())) {
        checkpoints.finished(due.index());
      } else {
        checkpoints.start(due, core.members());
      }
    } else if (notice instanceof NodeInbox.Event.StoreFlushed flushed) {
      if (!log.save(flushed.mark())) {
        checkpoints.finished(flushed.mark().index());
      }
    } else if (notice instanceof NodeInbox.Event.SnapshotMade made) {
      delivery.made(made.memberId(), made.index());
    } else if (notice instanceof NodeInbox.Event.SnapshotEnded ended) {
      delivery.ended(ended.memberId(), ended.ok());
    } else if (notice instanceof NodeInbox.Event.SnapshotArrived arrived) {
      take(arrived);
    } else {
      throw new IllegalStateException("not a notice: " + notice);
    }
  }

  /** Starts the transfers for SNAPSHOT messages, and returns the other messages. */
  List<Message> deliver(List<Message> messages) {
    List<Message> rest = messages;
    for (Message message : messages) {
      if (message.type() == MessageType.SNAPSHOT) {
        rest = rest == messages ? new ArrayList<>(messages) : rest;
        rest.remove(message);
        delivery.send(message);
      }
    }
    return rest;
  }

  /**
   * Raft decides whether the snapshot is needed: the missing entries may have arrived in the
   * meantime.
   */
  private void take(NodeInbox.Event.SnapshotArrived arrived) {
    if (taken == null && !core.awaitsSnapshot() && history.admits(arrived.message())) {
      core.step(arrived.message());
      if (core.awaitsSnapshot()) {
        taken = arrived.snapshot();
        history.replacedBy(arrived.message());
        return;
      }
    }
    intake.discard(arrived.snapshot());
  }

  /** Called when the log has the mark of the accepted snapshot; returns the work to install it. */
  ApplyAgent.Work.Installation replaced(SnapshotMetadata mark) {
    jumpedTo = mark.index();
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
    return index <= jumpedTo;
  }
}
