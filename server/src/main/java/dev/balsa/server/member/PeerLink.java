package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.node.Snapshot;
import dev.balsa.raft.node.Transport;
import dev.balsa.raft.node.TransportHooks;
import dev.balsa.server.member.leases.LeaseForwarder;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.List;
import java.util.function.Consumer;

/**
 * The connections to the other members: the Raft node's transport, and the queries between members.
 * No call blocks; the methods added here may be called from any thread.
 */
public interface PeerLink extends Transport, TransportHooks, LeaseForwarder, AutoCloseable {

  /**
   * Sends a snapshot of this member's store to the receiver of a SNAPSHOT message, together with
   * the message. The link closes the snapshot, and reports the result exactly once to {@link
   * PeerHost#snapshotEnded}. Any thread.
   */
  void sendSnapshot(Message message, StoreLocation.Outgoing snapshot);

  /** The snapshots of {@link KvStateMachine} are always of that type. */
  @Override
  default void sendSnapshot(Message message, Snapshot snapshot) {
    sendSnapshot(message, (StoreLocation.Outgoing) snapshot);
  }

  @Override
  default void sendSnapshotFrom(long memberId, Message request, Consumer<Message> whenOver) {
    queriesTo(memberId).sendSnapshot(request, whenOver);
  }

  /**
   * Makes sure that other members can reach this one, before one is added. Any thread.
   *
   * @param whenDone receives whether they can, on any thread
   */
  default void makeReachable(Consumer<Boolean> whenDone) {
    whenDone.accept(true);
  }

  @Override
  default boolean defersCampaign() {
    return reachesEtcd();
  }

  /** Whether a connected member may be an etcd, which this one lets campaign first. Any thread. */
  default boolean reachesEtcd() {
    return false;
  }

  /**
   * Whether messages from that member can arrive, as far as this one knows: a member may be
   * reachable but unable to connect back. Any thread.
   */
  default boolean canReceiveFrom(long memberId) {
    return isConnected(memberId);
  }

  /** Whether there is a connection to that member that this one has opened itself. Any thread. */
  default boolean isDialled(long memberId) {
    return isConnected(memberId);
  }

  /**
   * Also dials a member at URLs that the member list does not have yet. Any thread.
   *
   * @param urls empty to use only those of the member list again
   */
  default void redirect(long memberId, List<String> urls) {}

  /** Why a reachable member refuses this one; empty if it does not. */
  default String refusal(long memberId) {
    return "";
  }

  /**
   * The number of ticks since the connection to that member was made, at least one; 0 if there is
   * no connection. Any thread.
   */
  long connectedTicks(long memberId);

  /** The queries to a member; {@link PeerQueryService#UNREACHABLE} if it cannot be reached. */
  default PeerQueryService queriesTo(long memberId) {
    return PeerQueryService.UNREACHABLE;
  }

  /** Calls {@link PeerQueryService#promote(long, CommandReply)} on the leader. */
  default void promote(long leaderId, long learnerId, CommandReply reply) {
    queriesTo(leaderId).promote(learnerId, reply);
  }

  /**
   * Calls {@link PeerQueryService#promote(long, String, CommandReply)} on the leader, which may
   * require a token.
   */
  default void promote(long leaderId, long learnerId, String token, CommandReply reply) {
    promote(leaderId, learnerId, reply);
  }

  @Override
  default void keepAlive(long leaderId, long leaseId, LeaseReply reply) {
    queriesTo(leaderId).keepAlive(leaseId, reply);
  }

  @Override
  default void timeToLive(long leaderId, long leaseId, boolean withKeys, LeaseReply reply) {
    queriesTo(leaderId).timeToLive(leaseId, withKeys, reply);
  }

  /** Calls {@link PeerQueryService#hashKv} on a member. */
  default void hashKv(long memberId, long revision, HashReply reply) {
    queriesTo(memberId).hashKv(revision, reply);
  }

  /** Calls {@link PeerQueryService#health} on a member. */
  default void health(long memberId, Consumer<StatusResponse> whenKnown) {
    queriesTo(memberId).health(whenKnown);
  }

  /** Closes all connections. */
  @Override
  void close();

  /** Connects members. */
  @FunctionalInterface
  interface Network {

    /** The network of a member that never has peers. */
    Network NONE = self -> new Alone();

    /**
     * Connects a member that is about to start.
     *
     * @param self receives what arrives for the member, but not before this call has returned
     */
    PeerLink join(PeerHost self);

    /**
     * The link of a single-member cluster, which never has anything to send; sending is an error.
     */
    final class Alone implements PeerLink {

      @Override
      public void send(List<Message> messages) {
        if (!messages.isEmpty()) {
          throw new IllegalStateException(
              "a cluster of one has no member to send to: " + messages.get(0));
        }
      }

      @Override
      public void sendSnapshot(Message message, StoreLocation.Outgoing snapshot) {
        snapshot.close();
        throw new IllegalStateException(
            "a cluster of one has no member to send a snapshot to: " + message);
      }

      @Override
      public void setMembers(Members members) {
        if (members.voters().size() + members.learners().size() > 1) {
          throw new IllegalStateException("no peer transport is configured for members " + members);
        }
      }

      @Override
      public boolean isConnected(long memberId) {
        return false;
      }

      @Override
      public long connectedTicks(long memberId) {
        return 0;
      }

      @Override
      public void close() {
        // nothing is open
      }
    }
  }
}
