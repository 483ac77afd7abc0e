package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseLeasesRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseRevokeResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.api.WriteId;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WriteCall;
import dev.balsa.server.api.wire.LeaseResponse;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.PooledLeases;
import dev.balsa.server.state.apply.TxnCost;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import dev.balsa.server.state.auth.RequiredPermissions.AttachedKeys;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.List;

/** {@code etcdserverpb.Lease}. */
final class LeaseService {

  /** The longest time to live that can be granted. */
  static final long MAX_TTL_SECONDS = 9_000_000_000L;

  private final ApiContext context;
  private final LeaseLists lists;

  LeaseService(ApiContext context) {
    this.context = context;
    this.lists = new LeaseLists(context);
  }

  ServerServiceDefinition bind(MethodBinder binder, KeepAliveHandler keepAlives) {
    return binder
        .service(LeaseGrpc.SERVICE_NAME)
        .unary("LeaseGrant", this::grant)
        .unary("LeaseRevoke", this::revoke)
        .unary("LeaseTimeToLive", this::timeToLive)
        .unary("LeaseLeases", this::leases)
        .stream(MethodType.BIDI_STREAMING, "LeaseKeepAlive", keepAlives)
        .build();
  }

  private void grant(byte[] bytes, UnaryCall call) throws IOException {
    LeaseGrantRequest request = LeaseGrantRequest.parseFrom(bytes);
    if (!WriteCall.hasRoom(
        context, CommandKind.LEASE_GRANT, TxnCost.LEASE_BYTES, call, this::grant, bytes)) {
      return;
    } else if (request.getTTL() > MAX_TTL_SECONDS) {
      call.fail(EtcdError.LEASE_TTL_TOO_LARGE);
      return;
    }
    WriteCall.propose(
        context,
        CommandKind.LEASE_GRANT,
        complete(request).toByteArray(),
        call,
        CallAuthorizer.KNOWN,
        this::granted);
  }

  /** Chooses the ID and the time to live. */
  private Message complete(LeaseGrantRequest request) {
    long id = request.getID() == 0 ? newId() : request.getID();
    long ttl = Math.max(request.getTTL(), context.leases().minLeaseTtlSeconds());
    boolean pooled =
        request.getID() == 0 && WireExtension.POOLED_LEASE.varintIn(request).orElse(0L) != 0;
    if (!pooled) {
      return request.toBuilder().setID(id).setTTL(PooledLeases.unmarkedTtl(id, ttl)).build();
    }
    Message grant =
        LeaseGrantRequest.newBuilder().setID(PooledLeases.id(id, ttl)).setTTL(ttl).build();
    WriteId writeId = WriteId.in(request);
    return writeId == null ? grant : writeId.addTo(grant);
  }

  /** A positive id; 0 means "no lease" everywhere. */
  private long newId() {
    long id = 0;
    while (id == 0) {
      id = context.writes().nextRequestId() & Long.MAX_VALUE;
    }
    return id;
  }

  private WireMessage granted(CommandOutcome outcome) {
    CommandOutcome.LeaseGranted lease = (CommandOutcome.LeaseGranted) outcome;
    return new LeaseResponse(
        context.headers().at(lease.revision()), lease.id(), lease.ttlSeconds());
  }

  private void revoke(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(LeaseRevokeRequest.parser(), bytes);
    WriteCall.propose(
        context,
        CommandKind.LEASE_REVOKE,
        bytes,
        call,
        CallAuthorizer.KNOWN,
        outcome ->
            WireMessage.of(
                LeaseRevokeResponse.newBuilder().setHeader(context.headers().of(outcome)).build()));
  }

  private void timeToLive(byte[] bytes, UnaryCall call) throws IOException {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.parseFrom(bytes);
    if (!context.authorizer().isPermitted(call, CallAuthorizer.KNOWN)) {
      return;
    }
    context
        .leases()
        .timeToLive(
            request.getID(),
            request.getKeys(),
            new LeaseReply() {
              @Override
              public void lease(
                  long revision, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys) {
                if (!context.authorizer().isPermitted(call, readable(keys))) {
                  return;
                }
                LeaseTimeToLiveResponse.Builder response =
                    LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(context.headers().message(revision))
                        .setID(request.getID())
                        .setTTL(ttlSeconds)
                        .setGrantedTTL(grantedTtlSeconds);
                keys.forEach(key -> response.addKeys(ByteString.copyFrom(key)));
                call.answer(response.build());
              }

              @Override
              public void failed(EtcdError error) {
                call.fail(error);
              }
            });
  }

  /** Listing the keys of a lease requires permission to read them. */
  private static Authority.AccessRule readable(List<byte[]> keys) {
    return (now, caller) ->
        new RequiredPermissions(now, caller, AttachedKeys.NONE, false).keysReadable(keys);
  }

  private void leases(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(LeaseLeasesRequest.parser(), bytes);
    if (context.authorizer().isAuthDisabled()) {
      lists.answer(call);
    } else if (context.authorizer().isPermitted(call, CallAuthorizer.KNOWN)
        && !context.background().execute(() -> listIfPermitted(call))) {
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void listIfPermitted(UnaryCall call) {
    if (context.authorizer().isPermitted(call, this::mayReadAttachedKeys)) {
      lists.answer(call);
    }
  }

  /** Visits the keys one by one: all of them together may not fit into the heap. */
  private EtcdError mayReadAttachedKeys(AuthSnapshot now, Caller caller) {
    return now.mayAdminister(caller) == null
        ? null
        : context
            .reads()
            .view()
            .findInAttachedKeys(
                key -> now.mayRead(caller, UnsafeByteOperations.unsafeWrap(key), ByteString.EMPTY));
  }
}
