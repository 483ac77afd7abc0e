package dev.balsa.server.member;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.raft.node.MessageGuard;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps messages of another history away from Raft, which assumes that no member loses its disk and
 * would merge two histories or overwrite one with the other. Node agent only.
 *
 * <pre>
 *   the sender has another {@link HistoryId}           its messages are dropped, and it is notified
 *   so many do that no majority is left               this member stops
 *   the leader's log contradicts committed entries    this member stops; this needs no IDs
 *   the leader counts on entries that the log lacks   this member stops as damaged
 * </pre>
 *
 * <p>{@link DamagePolicy#isExcluded} decides each of these stops. {@link RaftExtensions} puts the
 * ID into messages.
 *
 * <p>A member whose ID is missing takes that of its leader, and a leader that of a follower. If all
 * members report in one term that it is missing, as after an upgrade, the leader draws one. No
 * second one can be drawn, because every later leader has to ask this one, too.
 *
 * <p>A member whose ID is missing may also have lost it, and belong to another history. So members
 * with an ID ignore its pre-votes until they have had the time to elect one of their own.
 */
final class HistoryGuard implements MessageGuard {

  private static final Log LOG = Log.of(HistoryGuard.class);

  /** The election timeouts without a leader after which a candidate needs no ID. */
  private static final int HEAD_START_ELECTIONS = 5;

  private final HistoryId id;
  private final RaftCore core;
  private final LongSupplier random;
  private final PeerLink peers;
  private final SnapshotGate snapshots;
  private final long headStartTicks;
  private long leaderlessTicks;

  /** The members whose last known ID was another one, with that ID. */
  private final TreeMap<Long, Long> foreign = new TreeMap<>();

  /** The members that have reported in {@link #reportedTerm} that their ID is missing. */
  private final Set<Long> missing = new TreeSet<>();

  private long reportedTerm;

  /** The leader's ID, for a member that has yet to derive its own. */
  private long leadersId;

  // The newest committed entry whose term is known here.
  private long committedIndex;
  private long committedTerm;

  HistoryGuard(
      HistoryId id,
      RaftCore core,
      RestoredState log,
      PeerLink peers,
      SnapshotGate snapshots,
      LongSupplier random,
      int electionTicks) {
    headStartTicks = (long) HEAD_START_ELECTIONS * electionTicks;
    this.snapshots = snapshots;
    this.id = id;
    this.core = core;
    this.peers = peers;
    this.random = random;
    committedAt(log.snapshot().index(), log.snapshot().term());
    for (Entry entry : log.entries()) {
      if (entry.index() <= log.hardState().commit()) {
        committedAt(entry.index(), entry.term());
      }
    }
  }

  /** Leaders of etcd do not; their messages carry no ID. */
  @Override
  public boolean checksProposalTerm(Message fromLeader) {
    return RaftExtensions.historyIdIn(fromLeader) != HistoryId.UNKNOWN;
  }

  /** Returns the messages with this member's ID, and the mark for {@link SnapshotGate}. */
  @Override
  public List<Message> stamp(List<Message> messages) {
    if (messages.isEmpty()) {
      return messages;
    }
    List<Message> stamped = new ArrayList<>(messages.size());
    for (Message each : messages) {
      stamped.add(stamp(each));
    }
    return stamped;
  }

  /** A follower without an ID also reports its commit index, for the leader to check. */
  private Message stamp(Message message) {
    boolean reportsCommit =
        message.type() == MessageType.HEARTBEAT_REPLY
            && message.term() == core.term()
            && !HistoryId.isKnown(id.value());
    long commit = reportsCommit ? core.commitIndex() : message.commit();
    boolean disputed = message.type() == MessageType.SNAPSHOT && snapshots.isDisputed();
    return RaftExtensions.stamp(message, id.value(), commit, disputed);
  }

  /**
   * Whether Raft may see an incoming message.
   *
   * @throws HistoryMismatchException if this member has to stop
   */
  @Override
  public boolean admits(Message message) {
    long theirs = RaftExtensions.historyIdIn(message);
    boolean notification = RaftExtensions.isNotification(message);
    if (HistoryId.differ(id.value(), theirs)) {
      if (!notification) {
        notify(message.from(), 0);
      }
      noteForeign(message.from(), theirs);
      return false;
    }
    if (notification) {
      if (message.index() != 0 && message.index() < core.commitIndex()) {
        conflict(true, mismatch(theirs, "the log of its leader ends at index " + message.index()));
      }
      return false;
    }
    if (!foreign.isEmpty() && foreign.containsKey(message.from())) {
      if (theirs != id.value()) {
        return false;
      }
      foreign.remove(message.from());
    }
    if (message.type() == MessageType.PRE_VOTE && theirs == HistoryId.MISSING) {
      return !HistoryId.isKnown(id.value()) || leaderlessTicks >= headStartTicks;
    } else if (message.term() >= core.term() && isFromLeader(message)) {
      checkLeader(message, theirs);
    } else if (message.term() == core.term() && core.isLeader()) {
      return admitsFromFollower(message, theirs);
    }
    return true;
  }

  private static boolean isFromLeader(Message message) {
    return switch (message.type()) {
      case APPEND, COMMIT, HEARTBEAT, SNAPSHOT -> true;
      default -> false;
    };
  }

  private void checkLeader(Message message, long theirs) {
    if (message.type() == MessageType.HEARTBEAT && message.commit() > core.lastIndex()) {
      // A heartbeat's commit index is never beyond what its receiver has acknowledged.
      conflict(
          true,
          () ->
              new UncheckedIOException(
                  new DataDamagedException(
                      "its log ends at index %d, although it has acknowledged index %d: an older copy of its data was put back, or its disk has lost writes"
                          .formatted(core.lastIndex(), message.commit()))));
    }
    checkPosition(message.index(), message.logTerm(), theirs);
    List<Entry> entries = message.entries();
    if (!entries.isEmpty()) {
      // Terms never fall along a log, so the entry nearest to the committed one decides.
      long offset = Math.min(committedIndex - message.index(), entries.size()) - 1;
      Entry nearest = entries.get((int) Math.max(0, offset));
      checkPosition(nearest.index(), nearest.term(), theirs);
    }
    if (message.snapshot() != null) {
      checkPosition(message.snapshot().index(), message.snapshot().term(), theirs);
    }
    if (HistoryId.isKnown(theirs)) {
      leadersId = theirs;
      if (id.value() == HistoryId.MISSING && message.commit() >= core.commitIndex()) {
        id.set(theirs);
      }
    }
  }

  /** A leader has all committed entries (Raft paper, section 5.4.3), whose terms never fall. */
  private void checkPosition(long index, long term, long theirs) {
    if (term != 0
        && ((index <= committedIndex && term > committedTerm)
            || (index >= committedIndex && term < committedTerm))) {
      conflict(
          true,
          mismatch(
              theirs,
              "its leader has term %d at index %d, this member term %d at index %d"
                  .formatted(term, index, committedTerm, committedIndex)));
    }
  }

  private boolean admitsFromFollower(Message message, long theirs) {
    long claimed =
        switch (message.type()) {
          case APPEND_REPLY -> message.reject() ? 0 : message.index();
          case HEARTBEAT_REPLY -> message.commit();
          default -> 0;
        };
    if (claimed > core.lastIndex()) {
      notify(message.from(), core.lastIndex()); // it has committed entries that no leader may lack
      return false;
    }
    if (id.value() == HistoryId.MISSING && message.type() == MessageType.HEARTBEAT_REPLY) {
      if (HistoryId.isKnown(theirs)) {
        id.set(theirs);
      } else if (theirs == HistoryId.MISSING) {
        reports().add(message.from());
      }
    }
    return true;
  }

  private Set<Long> reports() {
    if (reportedTerm != core.term()) {
      reportedTerm = core.term();
      missing.clear();
    }
    return missing;
  }

  private void notify(long memberId, long lastIndex) {
    peers.send(
        List.of(RaftExtensions.notification(core.memberId(), memberId, id.value(), lastIndex)));
  }

  private void noteForeign(long memberId, long theirs) {
    Long before = foreign.put(memberId, theirs);
    if (before == null || before != theirs) {
      LOG.error(
          "ignoring a member whose data belong to another founding of this cluster",
          "peer-id",
          Long.toHexString(memberId),
          "peer-history",
          HistoryId.format(theirs),
          "local-history",
          HistoryId.format(id.value()));
    }
    if (core.appliedIndex() < core.commitIndex()) {
      return; // after a restart, the member list may be incomplete yet
    }
    String voters =
        core.members().voters().stream()
            .filter(foreign::containsKey)
            .map(Long::toHexString)
            .collect(Collectors.joining(", ", "members ", ""));
    conflict(false, mismatch(theirs, voters));
  }

  /**
   * Notes committed entries, before they are applied.
   *
   * @throws HistoryMismatchException if they are left from another history than the leader's
   */
  @Override
  public void committed(List<Entry> entries) {
    Entry first = id.value() == HistoryId.UNKNOWN ? HistoryId.firstCommand(entries) : null;
    if (first != null) {
      id.set(HistoryId.of(first));
      if (HistoryId.differ(id.value(), leadersId)) {
        conflict(
            true, mismatch(leadersId, "its leader has another entry at index " + first.index()));
      }
    }
    Entry last = entries.get(entries.size() - 1);
    committedAt(last.index(), last.term());
  }

  /** Notes that Raft has accepted the snapshot of this message in place of the log. */
  @Override
  public void replacedBy(Message message) {
    if (!HistoryId.isKnown(id.value())) {
      if (HistoryId.isKnown(RaftExtensions.historyIdIn(message))) {
        id.set(RaftExtensions.historyIdIn(message));
      } else {
        id.markMissing();
      }
    }
    SnapshotMetadata mark = message.snapshot();
    committedAt(mark.index(), mark.term());
  }

  private void committedAt(long index, long term) {
    if (index > committedIndex) {
      committedIndex = index;
      committedTerm = term;
    }
  }

  /** Draws an ID if this member leads and all members lack one. Called at each tick. */
  @Override
  public void tick() {
    leaderlessTicks = core.leaderId() == 0 ? leaderlessTicks + 1 : 0;
    if (id.value() != HistoryId.MISSING || !core.isLeader() || core.isChangingMembers()) {
      return;
    }
    Members members = core.members();
    if (Stream.concat(members.voters().stream(), members.learners().stream())
        .allMatch(each -> each == core.memberId() || reports().contains(each))) {
      id.set(HistoryId.ofBits(random.getAsLong()));
    }
  }

  /** Stops this member before Raft takes another step, if the policy says so. */
  private void conflict(boolean withLeader, Supplier<RuntimeException> failure) {
    if (DamagePolicy.isExcluded(core.members().voters(), foreign.keySet(), withLeader)) {
      throw failure.get();
    }
  }

  private Supplier<RuntimeException> mismatch(long theirs, String evidence) {
    return () -> new HistoryMismatchException(id.value(), core.commitIndex(), theirs, evidence);
  }
}
