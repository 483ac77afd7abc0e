package dev.balsa.server.cluster.peer;

import com.google.protobuf.ByteString;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.HashKv;
import dev.balsa.raft.Message;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.LeaseReply;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Client for queries to another member that are not part of consensus.
 *
 * @param channel the connection to it; null if there is none
 * @param greeting the handshake of this member
 * @param patienceNanos timeout of a query
 */
record RemoteQueryClient(ManagedChannel channel, PeerHandshake greeting, long patienceNanos)
    implements PeerQueryService {

  private static final long HASH_PATIENCE_NANOS = 120_000_000_000L;

  /** Longer than any transfer: the caller gives up when it loses the connection to the member. */
  private static final long SNAPSHOT_PATIENCE_NANOS = TimeUnit.DAYS.toNanos(1);

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    ask(
        PeerMethods.KEEP_ALIVE,
        LeaseKeepAliveRequest.newBuilder().setID(leaseId).build(),
        lease ->
            reply.lease(lease.getHeader().getRevision(), lease.getTTL(), lease.getTTL(), List.of()),
        status -> reply.failed(PeerMethods.Errors.of(status)));
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    ask(
        PeerMethods.TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).setKeys(withKeys).build(),
        lease ->
            reply.lease(
                lease.getHeader().getRevision(),
                lease.getTTL(),
                lease.getGrantedTTL(),
                lease.getKeysList().stream().map(ByteString::toByteArray).toList()),
        status -> reply.failed(PeerMethods.Errors.of(status)));
  }

  @Override
  public void promote(long learnerId, CommandReply reply) {
    ask(
        PeerMethods.PROMOTE,
        MemberPromoteRequest.newBuilder().setID(learnerId).build(),
        now ->
            reply.done(
                new CommandOutcome.MembersChanged(
                    learnerId, MemberInfo.fromWire(now.getMembersList()))),
        status -> {
          EtcdError error = PeerMethods.Errors.ofChange(status);
          // The other member is no longer the leader, so the client may retry.
          EtcdError told = error == EtcdError.NOT_LEADER ? EtcdError.LEADER_CHANGED : error;
          reply.done(new CommandOutcome.Failed(told));
        });
  }

  /** Takes as long as reading the whole store. */
  @Override
  public void hashKv(long revision, HashReply reply) {
    ask(
        PeerMethods.HASH_KV,
        HashKVRequest.newBuilder().setRevision(revision).build(),
        HASH_PATIENCE_NANOS,
        hash ->
            reply.hash(
                new HashKv(
                    hash.getHash(),
                    hash.getCompactRevision(),
                    hash.getHashRevision(),
                    hash.getHeader().getRevision())),
        status -> reply.failed(PeerMethods.Errors.of(status)));
  }

  @Override
  public void sendSnapshot(Message request, Consumer<Message> whenOver) {
    ask(
        PeerMethods.SEND_SNAPSHOT,
        request,
        SNAPSHOT_PATIENCE_NANOS,
        whenOver,
        status -> whenOver.accept(null));
  }

  @Override
  public void version(Consumer<String> whenKnown) {
    status(
        status ->
            whenKnown.accept(
                status == null || status.getVersion().isEmpty() ? null : status.getVersion()));
  }

  @Override
  public void status(Consumer<StatusResponse> whenKnown) {
    ask(
        PeerMethods.VERSION,
        StatusRequest.getDefaultInstance(),
        whenKnown,
        status -> whenKnown.accept(null));
  }

  private <Q, A> void ask(
      MethodDescriptor<Q, A> method, Q question, Consumer<A> answered, Consumer<Status> failed) {
    ask(method, question, patienceNanos, answered, failed);
  }

  private <Q, A> void ask(
      MethodDescriptor<Q, A> method,
      Q question,
      long nanos,
      Consumer<A> answered,
      Consumer<Status> failed) {
    if (channel == null) {
      failed.accept(EtcdError.NO_LEADER.status());
      return;
    }
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
    ClientCall<Q, A> call = channel.newCall(method, options);
    call.start(new Answer<>(answered, failed), greeting.toMetadata());
    call.request(2);
    call.sendMessage(question);
    call.halfClose();
  }

  /** Delivers the answer only when the call has completed with OK. */
  private static final class Answer<A> extends ClientCall.Listener<A> {
    private final Consumer<A> answered;
    private final Consumer<Status> failed;
    private A answer;

    Answer(Consumer<A> answered, Consumer<Status> failed) {
      this.answered = answered;
      this.failed = failed;
    }

    @Override
    public void onMessage(A message) {
      answer = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.isOk() && answer != null) {
        answered.accept(answer);
      } else {
        failed.accept(status);
      }
    }
  }
}
