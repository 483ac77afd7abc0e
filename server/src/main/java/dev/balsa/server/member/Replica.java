package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.history.RevisionTimes;
import dev.balsa.watch.StreamReport;
import dev.balsa.watch.WatchSink;
import java.util.List;
import java.util.function.Consumer;

/**
 * The running member as its services use it.
 *
 * <p>Every method may be called from any thread and none of them blocks. Calls that take time
 * answer through a reply object, which is called exactly once, on one of the member's threads, and
 * must not block either. When the member is full or stopped the reply is called at once, on the
 * caller's thread.
 */
public interface Replica {

  /** This member's id. */
  long memberId();

  /** The id of this member's cluster. */
  long clusterId();

  /** Whether the cluster may have etcd members, and what follows from that. */
  default EtcdMode etcdMode() {
    return EtcdMode.OFF;
  }

  /** Whether entries have to be in a form that etcd members can apply. */
  default boolean isEtcdLog() {
    return etcdMode().isOn();
  }

  /**
   * A number that is unique among the cluster's requests; its lower 63 bits serve as a lease id if
   * the client does not choose one.
   */
  long nextRequestId();

  /**
   * The shortest time to live that a lease may be granted, in seconds; a grant is raised to it
   * before it is proposed.
   */
  long minLeaseTtlSeconds();

  /** The current state of consensus; immutable. */
  ReplicaStatus status();

  /** The newest state that this member has applied; serializable reads use it. */
  View view();

  /** The times of the revisions that this member has applied. */
  RevisionTimes times();

  /**
   * Whether a request that adds this many bytes fits into the store's quota. If it does not, the
   * alarm that makes all members refuse more data has been proposed, and the request must be
   * answered with "database space exceeded".
   *
   * @param costBytes what the request would add; 0 for a request that only removes
   */
  boolean admits(long costBytes);

  /**
   * Puts a command into the replicated log.
   *
   * @param kind the kind of command
   * @param body the request's own protobuf bytes, never modified afterwards; they are spliced into
   *     the log entry as they are
   * @param reply gets the outcome after the command was applied here; for a physical compaction,
   *     after the removal has finished
   */
  default void propose(CommandKind kind, byte[] body, CommandReply reply) {
    propose(kind, body, Caller.ANONYMOUS, reply);
  }

  /**
   * Puts a command into the replicated log on behalf of a caller.
   *
   * @param caller the user whose permissions are checked when it is applied
   */
  void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply);

  /** Listener for commands that a member proposes by itself. */
  @FunctionalInterface
  interface OwnCommandListener {

    /**
     * Called when one of the member's own commands was applied or failed. Apply thread; must not
     * block.
     */
    void done(CommandKind kind, byte[] body, CommandOutcome outcome);

    /** Wraps a reply so that this listener hears of the outcome, too. */
    default CommandReply hearing(CommandKind kind, byte[] body, CommandReply reply) {
      return reply.instead(
          outcome -> {
            done(kind, body, outcome);
            reply.done(outcome);
          });
    }
  }

  /** Authentication and permissions. */
  Authority authority();

  /** Gathers the keys of all leases in the background, as far as this member has applied. */
  void keysOfLeases(Consumer<List<byte[]>> keys, Consumer<EtcdError> failed);

  /**
   * Waits until this member's state contains everything that was acknowledged anywhere before this
   * call (Raft thesis, section 6.4).
   *
   * <p>In a single-member cluster the reply is called at once, on the caller's thread.
   */
  void linearize(ReadReply reply);

  /**
   * Starts a group of watchers that share one stream.
   *
   * @param sink called on the apply thread only; its {@code isReady} says whether the stream can
   *     take more
   * @param overloaded called when too many answers already wait for the client to read them: the
   *     request is dropped, and the stream should end with {@code too many requests}
   */
  WatchSession openWatch(WatchSink sink, Runnable overloaded);

  /**
   * Asks for the state of the watch streams.
   *
   * @param whenKnown gets the answer, which is empty if this member is stopped or full; once, on
   *     any thread; must not block
   */
  default void watchReport(Consumer<List<StreamReport>> whenKnown) {
    whenKnown.accept(List.of());
  }

  /**
   * How many leases will expire in each of the next seconds because their owners have stopped
   * renewing them; null if another member leads, because only the leader knows. Call it in the
   * background.
   */
  default int[] expiringLeases() {
    return null;
  }

  /**
   * Renews a lease; answered with the granted time to live, or 0 seconds if there is no such lease.
   */
  void keepAlive(long leaseId, LeaseReply reply);

  /** Asks for the remaining time of a lease; {@code ttlSeconds} is -1 if there is no such lease. */
  void timeToLive(long leaseId, boolean withKeys, LeaseReply reply);

  /**
   * Asks for the ids of all leases, those that expire first in front; answered in the background,
   * because there may be many.
   */
  void leases(LeaseListReply reply);

  /** The members of the cluster, sorted by id (unsigned). */
  List<MemberInfo> members();

  /**
   * Changes the cluster's membership, by etcd's rules.
   *
   * @param reply gets {@link dev.balsa.server.state.apply.CommandOutcome.MembersChanged} when the
   *     change is in force here, or at the leader for a promotion
   */
  void changeMembers(MemberChange change, CommandReply reply);

  /**
   * Why {@link #changeMembers} would refuse a change at once, because it endangers the quorum; null
   * if it would not. Needs no leader.
   */
  default EtcdError refusalOf(MemberChange change) {
    return null;
  }

  /** The queries to another member. */
  default PeerQueryService queriesTo(long otherId) {
    return PeerQueryService.UNREACHABLE;
  }

  /**
   * Asks another member for its status.
   *
   * @param whenKnown gets the answer, or null if there is none; once, on any thread
   */
  default void statusOf(long otherId, Consumer<StatusResponse> whenKnown) {
    queriesTo(otherId).status(whenKnown);
  }

  /** The label of the zone where this member runs; empty if it has none. */
  default String zone() {
    return "";
  }

  /** The alarms in force, sorted by member id, then type. */
  List<Alarm> alarms();

  /** The cluster version as {@code major.minor.0}, or null while it is not decided. */
  String clusterVersion();

  /** Whether a downgrade of the cluster is under way, and to which version. */
  Downgrade downgrade();

  /** Size of the store on disk, in bytes. */
  long storeSizeBytes();

  /** Bytes of the store that hold live data. */
  long storeSizeInUseBytes();

  /**
   * Pins this member's whole state at one moment, for a long read while writes go on. The caller
   * must close it.
   *
   * @throws dev.balsa.mvcc.MvccException when the store fails or is closed
   */
  BackendSnapshot pin();

  /**
   * Returns the space of removed revisions to the file system while reads and writes go on. A
   * second call during a defragmentation starts after it.
   *
   * @param whenDone called with null when finished, else with what went wrong
   */
  void defragment(Consumer<Throwable> whenDone);

  /**
   * Transfers leadership to another member.
   *
   * @param target the voter that is to lead
   * @param whenDone called once, with null when it leads, else with what went wrong
   */
  void moveLeader(long target, Consumer<EtcdError> whenDone);

  /**
   * Runs a task that would hold up an event loop on a bounded pool of background threads.
   *
   * @return false if the pool's queue is full; the task was not taken
   */
  boolean execute(Runnable task);

  /**
   * Runs a long read in the background; everything else takes precedence over it.
   *
   * @return false if too many wait already; the task was not taken
   */
  default boolean executeLongRead(Runnable task) {
    return execute(task);
  }

  /**
   * Runs a long read of a client that has sent several at a time. It gives way to those of {@link
   * #executeLongRead}, too.
   *
   * @return false if too many wait already; the task was not taken
   */
  default boolean executeBulkRead(Runnable task) {
    return executeLongRead(task);
  }
}
