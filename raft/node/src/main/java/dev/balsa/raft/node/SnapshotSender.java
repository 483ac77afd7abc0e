package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;
import java.lang.System.Logger.Level;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;

/**
 * Sends snapshots of this member's store to members that need entries the log no longer has. Node
 * agent only. If an observer needs one and another observer has a current store, that one sends it
 * ({@link SnapshotProvider}); this member does so only if the other fails.
 *
 * <pre>
 *   node agent    Raft asks for one (SNAPSHOT, with the least index it must have)
 *   background    StateMachine.snapshot(): the snapshot names its real index
 *                                             -&gt; SnapshotMade: consensus counts from there on
 *   transport     Transport.sendSnapshot()     -&gt; SnapshotEnded: consensus goes on, or asks again
 * </pre>
 *
 * <p>After a failure, the next snapshot for that member has to wait, longer each time (backoff).
 * Requests in between fail at once, and Raft asks again when the member next responds.
 */
final class SnapshotSender {

  /** Snapshots under way at once: each needs a file on disk and a share of the network. */
  static final int MAX_UNDER_WAY = 2;

  private static final int SETTLING_TICKS = 50;
  private static final int FIRST_PAUSE_TICKS = 2;
  static final int MAX_PAUSE_TICKS = 128;

  /** A snapshot that an observer sends in place of this member. */
  private static final class Delegation {
    final long providerId;

    /** Set by the first of two: the provider's reply, and the loss of the provider. */
    final AtomicBoolean over = new AtomicBoolean();

    Delegation(long providerId) {
      this.providerId = providerId;
    }
  }

  /** The state of one member's snapshots. */
  private static final class Lagging {
    boolean underWay;

    /** Null if this member sends the snapshot itself. */
    Delegation delegation;

    /** Whether the next snapshot has the fallback form; the forms alternate after failures. */
    boolean fallback;

    /** Whether the last provider has failed. */
    boolean mustSendHere;

    /** The snapshot's index; the least index it must have until the real one is known. */
    long index;

    long term;
    int pauseTicks = FIRST_PAUSE_TICKS;
    long notBeforeTick;

    /**
     * Until this tick an arrived snapshot still counts as under way, so that the member has time to
     * confirm it.
     */
    long settledAtTick;
  }

  private final RaftCore core;
  private final SnapshotMaker maker;
  private final LongPredicate isObserver;
  private final NodeListener listener;
  private final NodeEnvironment environment;
  private final Transport peers;
  private final NodeInbox<?> inbox;
  private final TreeMap<Long, Lagging> members = new TreeMap<>();
  private long ticks;

  SnapshotSender(NodeContext<?, ?> node, Transport peers, NodeListener listener) {
    this.core = node.core();
    this.maker = new SnapshotMaker(node.machine(), listener);
    this.isObserver = node.settings().raft().batchedLearners();
    this.environment = node.environment();
    this.inbox = node.inbox();
    this.peers = peers;
    this.listener = listener;
  }

  /** Called at each tick. */
  void tick() {
    ticks++;
    for (var entry : members.entrySet()) {
      Delegation delegation = entry.getValue().delegation;
      if (delegation != null
          && !peers.isConnected(delegation.providerId)
          && delegation.over.compareAndSet(false, true)) {
        ended(entry.getKey(), false);
      }
    }
  }

  /** Starts a snapshot that Raft asks for. */
  void send(Message message) {
    long to = message.to();
    Lagging member = members.computeIfAbsent(to, id -> new Lagging());
    boolean mayStart = !member.underWay && ticks >= member.notBeforeTick;
    boolean fallback = member.fallback;
    long providerId = mayStart && !member.mustSendHere ? providerFor(message) : 0;
    if (providerId != 0) {
      delegate(message, member, providerId);
    } else if (!mayStart
        || underWayHere() >= MAX_UNDER_WAY
        || !environment.execute(
            NodeEnvironment.Job.SNAPSHOT, () -> makeAndSend(message, fallback))) {
      core.reportSnapshot(to, false);
      return;
    }
    member.underWay = true;
    member.term = core.term();
    member.index = message.snapshot().index();
  }

  private long underWayHere() {
    return members.values().stream()
        .filter(member -> member.underWay && member.delegation == null)
        .count();
  }

  /** The observer that can send a snapshot to another observer; 0 if there is none. */
  private long providerFor(Message message) {
    Members now = core.members();
    if (!observes(now, message.to())) {
      return 0;
    }
    long best = 0;
    long bestIndex = message.snapshot().index() - 1;
    for (RaftStatus.Peer peer : core.status().peers()) {
      if (peer.matchIndex() > bestIndex
          && peer.memberId() != message.to()
          && peer.recentlyActive()
          && observes(now, peer.memberId())
          && peers.isConnected(peer.memberId())
          && !provides(peer.memberId())) {
        best = peer.memberId();
        bestIndex = peer.matchIndex();
      }
    }
    return best;
  }

  private boolean observes(Members now, long id) {
    return isObserver.test(id) && now.learners().contains(id);
  }

  private boolean provides(long id) {
    return members.values().stream()
        .anyMatch(member -> member.delegation != null && member.delegation.providerId == id);
  }

  private void delegate(Message message, Lagging member, long providerId) {
    long to = message.to();
    listener.log(
        Level.INFO,
        "delegating snapshot to an observer",
        null,
        "from",
        hex(providerId),
        "to",
        hex(to));
    Delegation delegation = new Delegation(providerId);
    member.delegation = delegation;
    TransportHooks.of(peers)
        .sendSnapshotFrom(
            providerId,
            message,
            sent -> {
              if (!delegation.over.compareAndSet(false, true)) {
                return;
              }
              if (sent != null) {
                inbox.post(new NodeInbox.Event.SnapshotMade(to, sent.snapshot().index()));
              }
              inbox.post(new NodeInbox.Event.SnapshotEnded(to, sent != null));
            });
  }

  /** Makes and sends a snapshot. Background thread. */
  private void makeAndSend(Message message, boolean fallback) {
    Snapshot snapshot = maker.make(message, fallback);
    if (snapshot == null) {
      inbox.post(new NodeInbox.Event.SnapshotEnded(message.to(), false));
      return;
    }
    inbox.post(new NodeInbox.Event.SnapshotMade(message.to(), snapshot.mark().index()));
    peers.sendSnapshot(message.withSnapshot(snapshot.mark()), snapshot);
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }

  /** Notes at which index the snapshot for a member was made. */
  void made(long to, long index) {
    Lagging member = members.get(to);
    if (member != null && member.underWay) {
      member.index = index;
      core.snapshotSent(to, index);
    }
  }

  /** Notes whether the snapshot for a member has arrived. */
  void ended(long to, boolean ok) {
    Lagging member = members.get(to);
    if (member != null && member.underWay) {
      member.underWay = false;
      boolean wasDelegated = member.delegation != null;
      member.delegation = null;
      member.mustSendHere = wasDelegated && !ok;
      if (ok) {
        member.pauseTicks = FIRST_PAUSE_TICKS;
        member.settledAtTick = ticks + SETTLING_TICKS;
      } else if (!wasDelegated) {
        member.fallback = !member.fallback;
        member.notBeforeTick = ticks + member.pauseTicks;
        member.pauseTicks = Math.min(MAX_PAUSE_TICKS, 2 * member.pauseTicks);
      }
    }
    core.reportSnapshot(to, ok);
  }

  /** The index of the last snapshot that was started for a member in this term; 0 if none. */
  long lastIndexSentTo(long member) {
    Lagging lagging = members.get(member);
    return lagging != null && lagging.term == core.term() ? lagging.index : 0;
  }

  /** The index of a snapshot that is under way to a member, or arrived recently; -1 if none. */
  long indexOnTheWayTo(long member) {
    Lagging lagging = members.get(member);
    boolean counts = lagging != null && (lagging.underWay || ticks < lagging.settledAtTick);
    return counts ? lagging.index : -1;
  }
}
