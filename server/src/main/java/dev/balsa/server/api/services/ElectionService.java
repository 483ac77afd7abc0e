package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.CampaignResponse;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaderKey;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.LeaderResponse;
import dev.balsa.api.ProclaimRequest;
import dev.balsa.api.ProclaimResponse;
import dev.balsa.api.ResignRequest;
import dev.balsa.api.ResignResponse;
import dev.balsa.mvcc.OpResult;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.ShortageWait;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WaitingCalls;
import dev.balsa.server.api.recipe.CleanUpRetries;
import dev.balsa.server.api.recipe.GrantedKeys;
import dev.balsa.server.api.recipe.LeaderWatch;
import dev.balsa.server.api.recipe.QueueAcquisition;
import dev.balsa.server.api.recipe.QueueRequests;
import dev.balsa.server.api.recipe.ReplicaCalls;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code v3electionpb.Election}: the owner of the oldest key below a prefix is the leader, and the
 * key's value is what the leader proclaims.
 */
record ElectionService(
    ApiContext context, WaitingCalls waiting, CleanUpRetries cleanUps, GrantedKeys granted) {

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(ElectionGrpc.SERVICE_NAME)
        .unary("Campaign", this::campaign)
        .unary("Proclaim", this::proclaim)
        .unary("Leader", this::leader)
        .stream(MethodType.SERVER_STREAMING, "Observe", this::observe)
        .unary("Resign", this::resign)
        .build();
  }

  private ReplicaCalls calls(UnaryCall call) {
    return new ReplicaCalls(
        context.memberApi(),
        call.credentials(),
        (error, step) -> ShortageWait.repeats(call, error, step));
  }

  private void campaign(byte[] bytes, UnaryCall call) throws IOException {
    CampaignRequest request = CampaignRequest.parseFrom(bytes);
    ReplicaCalls calls = calls(call);
    ByteString name = request.getName(); // a call that waits must not keep the value
    Supplier<ByteString> value = call.whileOpen(request.getValue());
    QueueAcquisition acquisition = new QueueAcquisition(calls, cleanUps, granted, name);
    if (waiting.add(call, acquisition)) {
      CompletableFuture<QueueAcquisition.Place> unused =
          acquisition
              .enter(request.getLease(), value, /* keepsValue= */ false)
              .whenComplete((place, failure) -> call.dropStep())
              .thenCompose(acquisition::whenFirst)
              .thenCompose(
                  place ->
                      acquisition
                          .verifyExists(place, EtcdError.LEASE_NOT_FOUND)
                          .thenApply(
                              present ->
                                  present.createRevision() == place.createRevision()
                                      ? place
                                      : present))
              .whenComplete((place, failure) -> elected(call, name, acquisition, place, failure));
    }
  }

  private void elected(
      UnaryCall call,
      ByteString name,
      QueueAcquisition acquisition,
      QueueAcquisition.Place place,
      Throwable failure) {
    if (failure != null) {
      if (waiting.done(call)) {
        acquisition.leave();
      }
      call.fail(StatusMapper.ofStep(failure));
    } else if (waiting.done(call)) {
      acquisition.granted();
      LeaderKey leader =
          LeaderKey.newBuilder()
              .setName(name)
              .setKey(ByteString.copyFrom(place.key()))
              .setRev(place.createRevision())
              .setLease(place.leaseId())
              .build();
      call.answer(
          CampaignResponse.newBuilder()
              .setHeader(context.headers().message(place.revision()))
              .setLeader(leader)
              .build());
    }
  }

  private void proclaim(byte[] bytes, UnaryCall call) throws IOException {
    ProclaimRequest request = ProclaimRequest.parseFrom(bytes);
    if (!call.isValid(request.hasLeader() ? null : EtcdError.MISSING_LEADER_KEY)) {
      return;
    }
    LeaderKey leader = request.getLeader();
    ReplicaCalls calls = calls(call);
    answer(
        call,
        calls.txn(
            QueueRequests.proclamation(
                leader.getKey(), leader.getRev(), request.getValue(), leader.getLease())),
        result -> {
          requireLeader(result);
          return WireMessage.of(
              ProclaimResponse.newBuilder()
                  .setHeader(context.headers().message(result.revision()))
                  .build());
        });
  }

  private static void requireLeader(OpResult.TxnResult result) {
    if (!result.succeeded()) {
      throw EtcdError.ELECTION_NOT_LEADER.asException();
    }
  }

  private void leader(byte[] bytes, UnaryCall call) throws IOException {
    LeaderRequest request = LeaderRequest.parseFrom(bytes);
    answer(
        call,
        LeaderWatch.leaderOf(calls(call), request.getName()),
        found -> {
          if (found.kvs().isEmpty()) {
            throw EtcdError.ELECTION_NO_LEADER.asException();
          }
          return WireMessage.of(response(found.kvs().get(0), found.revision()));
        });
  }

  private LeaderResponse response(dev.balsa.mvcc.KeyValue kv, long revision) {
    try {
      return LeaderResponse.newBuilder()
          .setHeader(context.headers().message(revision))
          .setKv(KeyValue.parseFrom(kv.wire()))
          .build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse a stored key-value", e);
    }
  }

  private void resign(byte[] bytes, UnaryCall call) throws IOException {
    ResignRequest request = ResignRequest.parseFrom(bytes);
    if (!call.isValid(request.hasLeader() ? null : EtcdError.MISSING_LEADER_KEY)) {
      return;
    }
    LeaderKey leader = request.getLeader();
    // Resigning without being the leader succeeds and changes nothing.
    answer(
        call,
        calls(call).txn(QueueRequests.resignation(leader.getKey(), leader.getRev())),
        result ->
            WireMessage.of(
                ResignResponse.newBuilder()
                    .setHeader(context.headers().message(result.revision()))
                    .build()));
  }

  private static <T> void answer(
      UnaryCall call, CompletableFuture<T> step, Function<T, WireMessage> response) {
    CompletableFuture<Void> unused =
        step.thenApply(response)
            .thenAccept(call::answer)
            .exceptionally(
                failure -> {
                  call.fail(StatusMapper.ofStep(failure));
                  return null;
                });
  }

  private ServerCall.Listener<byte[]> observe(StreamCall call) {
    call.sendHeaders();
    call.request(1);
    return new Observer(call);
  }

  /** A client that observes an election. */
  private final class Observer extends ServerCall.Listener<byte[]> implements LeaderWatch.Listener {
    private final StreamCall call;
    private LeaderWatch watch;

    Observer(StreamCall call) {
      this.call = call;
    }

    @Override
    public void onMessage(byte[] message) {
      if (watch != null || !call.take(message)) {
        return;
      }
      try {
        ByteString name = LeaderRequest.parseFrom(message).getName();
        watch =
            new LeaderWatch(
                new ReplicaCalls(context.memberApi(), call.credentials()),
                name,
                call::isReady,
                this);
        call.onEnd(watch::close);
        watch.readLeader();
      } catch (InvalidProtocolBufferException e) {
        call.end(StatusMapper.malformed(e));
      }
    }

    @Override
    public void leader(dev.balsa.mvcc.KeyValue kv, long revision) {
      call.send(response(kv, revision));
    }

    @Override
    public void failed(Throwable cause) {
      call.end(StatusMapper.ofStep(cause));
    }

    @Override
    public void onReady() {
      if (watch != null) {
        watch.drained();
      }
    }

    @Override
    public void onCancel() {
      call.cancelled();
    }
  }
}
