package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.raft.Message;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.function.Consumer;

/** The requests that other members can make besides Raft messages. Any thread; no method blocks. */
public interface PeerQueryService {

  /** The service of a member that cannot be reached: every request fails. */
  PeerQueryService UNREACHABLE =
      new PeerQueryService() {
        @Override
        public void promote(long learnerId, CommandReply reply) {
          reply.done(new CommandOutcome.Failed(EtcdError.NO_LEADER));
        }

        @Override
        public void keepAlive(long leaseId, LeaseReply reply) {
          reply.failed(EtcdError.NO_LEADER);
        }

        @Override
        public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
          reply.failed(EtcdError.NO_LEADER);
        }

        @Override
        public void hashKv(long revision, HashReply reply) {
          reply.failed(EtcdError.MEMBER_NOT_FOUND);
        }
      };

  /** Promotes a learner to voter if that member leads; it does not forward the request. */
  void promote(long learnerId, CommandReply reply);

  /**
   * The same with the client's token, for leaders that check permissions themselves, as etcd does.
   *
   * @param token the client's token; empty for none
   */
  default void promote(long learnerId, String token, CommandReply reply) {
    promote(learnerId, reply);
  }

  /** Renews a lease if that member leads; it does not forward the request. */
  void keepAlive(long leaseId, LeaseReply reply);

  /**
   * Returns the remaining time of a lease if that member leads; it does not forward the request.
   */
  void timeToLive(long leaseId, boolean withKeys, LeaseReply reply);

  /**
   * Hashes that member's key space up to a revision, in the background. Only one such request runs
   * at a time, because each reads the whole key space.
   */
  void hashKv(long revision, HashReply reply);

  /**
   * Asks the member to send a snapshot of its store to a third one, in place of the leader.
   *
   * @param request the leader's SNAPSHOT message to the receiver
   * @param whenOver called once with the message that went with the snapshot; null if it did not
   *     arrive
   */
  default void sendSnapshot(Message request, Consumer<Message> whenOver) {
    whenOver.accept(null);
  }

  /**
   * Asks for the version that the member runs.
   *
   * @param whenKnown called once with the version as {@code 3.6.0}, without the patch level, or
   *     null if unknown
   */
  default void version(Consumer<String> whenKnown) {
    whenKnown.accept(null);
  }

  /**
   * Asks whether the member can apply the entry that finishes a move from etcd.
   *
   * @param whenKnown called once
   */
  default void moveReadiness(Consumer<MoveReadiness> whenKnown) {
    whenKnown.accept(MoveReadiness.NO_ANSWER);
  }

  /**
   * Asks for the member's status.
   *
   * @param whenKnown called once with the answer, or null if there is none
   */
  default void status(Consumer<StatusResponse> whenKnown) {
    whenKnown.accept(null);
  }

  /** As {@link #status}, but the answer need have nothing but the member's health report. */
  default void health(Consumer<StatusResponse> whenKnown) {
    status(whenKnown);
  }
}
