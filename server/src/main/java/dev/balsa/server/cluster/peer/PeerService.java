package dev.balsa.server.cluster.peer;

import com.google.protobuf.ByteString;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberPromoteResponse;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.raft.Message;
import dev.balsa.server.cluster.join.Joiner;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.health.HealthField;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.LogText;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.prometheus.client.Counter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Implements the gRPC service that other members call. */
final class PeerService {

  private static final Log LOG = Log.of(PeerService.class);

  /** Trailer of a rejection: another process with the caller's ID is certainly alive. */
  private static final Metadata.Key<String> DUPLICATE_KEY =
      Metadata.Key.of("balsa-duplicate", Metadata.ASCII_STRING_MARSHALLER);

  private final PeerTransport transport;

  // The newest stream of each kind from each member.
  private final Map<Long, Receiver> messages = new ConcurrentSkipListMap<>();
  private final Map<Long, Receiver> entries = new ConcurrentSkipListMap<>();

  PeerService(PeerTransport transport) {
    this.transport = transport;
  }

  /** Ends the message streams without an error, by which their callers know an orderly stop. */
  void endStreams() {
    Status stopping = Status.OK.withDescription("it has stopped");
    messages.values().forEach(stream -> stream.end(stopping));
    entries.values().forEach(stream -> stream.end(stopping));
  }

  static boolean indicatesDuplicate(Metadata trailers) {
    return trailers != null && trailers.containsKey(DUPLICATE_KEY);
  }

  ServerServiceDefinition definition() {
    List<Map<Long, Receiver>> kinds = List.of(messages, entries);
    return ServerServiceDefinition.builder(PeerMethods.SERVICE)
        .addMethod(PeerMethods.MESSAGES, receiver(messages, kinds))
        .addMethod(PeerMethods.ENTRIES, receiver(entries, kinds))
        .addMethod(PeerMethods.SNAPSHOT, snapshotReceiver())
        .addMethod(PeerMethods.REVERSE, ServerCalls.asyncBidiStreamingCall(this::reverse))
        .addMethod(PeerMethods.KEEP_ALIVE, ServerCalls.asyncUnaryCall(this::keepAlive))
        .addMethod(PeerMethods.TIME_TO_LIVE, ServerCalls.asyncUnaryCall(this::timeToLive))
        .addMethod(PeerMethods.MEMBERS, ServerCalls.asyncUnaryCall(this::members))
        .addMethod(PeerMethods.JOIN, ServerCalls.asyncUnaryCall(this::join))
        .addMethod(PeerMethods.PROMOTE, ServerCalls.asyncUnaryCall(this::promote))
        .addMethod(PeerMethods.HASH_KV, ServerCalls.asyncUnaryCall(this::hashKv))
        .addMethod(PeerMethods.VERSION, ServerCalls.asyncUnaryCall(this::version))
        .addMethod(PeerMethods.SEND_SNAPSHOT, ServerCalls.asyncUnaryCall(this::sendSnapshot))
        .build();
  }

  /** Accepts a connection that the caller keeps ready so that this member can call it. */
  private StreamObserver<byte[]> reverse(StreamObserver<byte[]> responses) {
    ServerCallStreamObserver<byte[]> stream = (ServerCallStreamObserver<byte[]>) responses;
    stream.disableAutoRequest();
    ByteRelay relay = new ByteRelay(stream);
    stream.setOnCancelHandler(relay::end);
    stream.setOnReadyHandler(relay::ready);
    stream.request(1);
    transport.offered(PeerHandshake.PeerAuthInterceptor.CALLER.get().from(), relay);
    return relay;
  }

  private void join(byte[] request, StreamObserver<byte[]> observer) {
    Joiner joiner = transport.joiner();
    if (joiner == null) {
      observer.onError(Status.UNIMPLEMENTED.asException());
      return;
    }
    // With a handler, the reply to a caller that has given up is dropped instead of throwing.
    ((ServerCallStreamObserver<byte[]>) observer).setOnCancelHandler(() -> {});
    joiner.handle(
        request,
        reply -> {
          observer.onNext(reply);
          observer.onCompleted();
        },
        reason -> observer.onError(Status.UNAUTHENTICATED.withDescription(reason).asException()));
  }

  private void version(StatusRequest request, StreamObserver<StatusResponse> observer) {
    if (!HealthField.isReportOnly(request)) {
      observer.onNext(transport.host().status());
      observer.onCompleted();
      return;
    }
    transport
        .host()
        .health(
            status -> {
              if (status == null) {
                observer.onError(Status.UNAVAILABLE.asException());
              } else {
                observer.onNext(status);
                observer.onCompleted();
              }
            });
  }

  private void hashKv(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
    transport.host().hashKv(request.getRevision(), HashCodec.replyTo(observer));
  }

  private void sendSnapshot(Message request, StreamObserver<Message> observer) {
    if (request.snapshot() == null) {
      observer.onError(Status.INVALID_ARGUMENT.asException());
      return;
    }
    transport
        .host()
        .sendSnapshot(
            request,
            sent -> {
              if (sent == null) {
                observer.onError(
                    Status.ABORTED.withDescription("snapshot transfer failed").asException());
              } else {
                observer.onNext(sent);
                observer.onCompleted();
              }
            });
  }

  /**
   * Accepts the streams of one kind.
   *
   * @param newest the newest of them from each member
   * @param kinds the newest of each kind, always in the same order, so that all streams of a second
   *     process are refused with the same text, which both sides log once
   */
  private ServerCallHandler<Message, Pong> receiver(
      Map<Long, Receiver> newest, List<Map<Long, Receiver>> kinds) {
    return (call, headers) -> {
      PeerHandshake caller = PeerHandshake.PeerAuthInterceptor.CALLER.get();
      for (Map<Long, Receiver> kind : kinds) {
        Receiver other = kind.get(caller.from());
        if (other != null && other.isDuplicate(caller)) {
          return other.refuseDuplicate(call, caller);
        }
      }
      Receiver receiver = new Receiver(call, caller, transport, newest);
      Receiver older = newest.put(caller.from(), receiver);
      if (older != null) {
        older.end(Status.ABORTED.withDescription("a newer stream is open"));
      }
      transport.outdated().accepted(transport.host(), caller.from());
      transport.learn(caller);
      if (call.getMethodDescriptor().equals(PeerMethods.ENTRIES)) {
        ArrivalTracer.listen(receiver::sendPong);
      }
      call.sendHeaders(new Metadata()); // tells the caller that the stream is accepted
      call.request(1);
      return receiver;
    };
  }

  private ServerCallHandler<PeerMethods.SnapshotPart, Pong> snapshotReceiver() {
    return (call, headers) ->
        transport.receive(call, PeerHandshake.PeerAuthInterceptor.CALLER.get());
  }

  /**
   * Receives one message stream of another member. A newer stream of the same kind ends it, so that
   * delayed messages of an old connection cannot arrive after newer ones.
   */
  private static final class Receiver extends ServerCall.Listener<Message> {
    private final ServerCall<Message, Pong> call;
    private final PeerHandshake caller;
    private final PeerTransport transport;
    private final PeerHost host;
    private final Counter.Child receivedBytes;
    private final Counter.Child failures;
    private boolean ended;
    private ClusterSnapshot lastCluster;
    private boolean removed;
    private final Map<Long, Receiver> newest;
    private final InboundStreams streams;
    private final Clock clock;
    private final long timeoutNanos;
    private long lastReceivedNanos;
    private boolean releaseKnown;
    private long askAgainNanos;

    /** The process that was last logged as a duplicate of the caller. */
    private String loggedDuplicate = "";

    /** When that process first called. */
    private long duplicateNanos;

    /** Whether the caller opened the connection itself. */
    private final boolean dialled;

    private Receiver(
        ServerCall<Message, Pong> call,
        PeerHandshake caller,
        PeerTransport transport,
        Map<Long, Receiver> newest) {
      this.newest = newest;
      this.streams = transport.inboundStreams();
      this.clock = transport.environment().clock();
      this.timeoutNanos = transport.timeoutNanos();
      this.lastReceivedNanos = clock.nanoTime();
      this.askAgainNanos = lastReceivedNanos;
      this.transport = transport;
      this.dialled =
          !(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof LocalAddress);
      streams.opened(caller.from(), dialled);
      this.call = call;
      this.caller = caller;
      this.host = transport.host();
      String from = Long.toHexString(caller.from());
      this.receivedBytes = transport.metrics().peerReceivedBytes.labels(from);
      this.failures = transport.metrics().peerReceivedFailures.labels(from);
    }

    /**
     * Whether the other call comes from a second process with the same identity while this stream
     * is alive.
     */
    private synchronized boolean isDuplicate(PeerHandshake other) {
      return !ended
          && !other.process().isEmpty()
          && !caller.process().isEmpty()
          && !other.process().equals(caller.process())
          && clock.nanoTime() - lastReceivedNanos < timeoutNanos;
    }

    private synchronized ServerCall.Listener<Message> refuseDuplicate(
        ServerCall<Message, Pong> second, PeerHandshake other) {
      String address = addressOf(call);
      if (!other.process().equals(loggedDuplicate)) {
        loggedDuplicate = other.process();
        duplicateNanos = clock.nanoTime();
        LOG.warn(
            "rejected a second process with the same member ID; one data directory must be a"
                + " copy of the other",
            "peer-id",
            Long.toHexString(caller.from()),
            "first",
            address,
            "second",
            addressOf(second));
      }
      String reason = "another process with the same member ID is connected from " + address;
      Metadata trailers = new Metadata();
      // A restarted member may meet the stream of its killed predecessor, but that one is silent.
      if (lastReceivedNanos - duplicateNanos > 2 * timeoutNanos) {
        trailers.put(DUPLICATE_KEY, "true");
        host.foundDuplicate(caller.from(), addressOf(second));
      }
      second.close(Status.FAILED_PRECONDITION.withDescription(reason), trailers);
      return new ServerCall.Listener<>() {};
    }

    private static String addressOf(ServerCall<?, ?> from) {
      return LogText.of(from.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }

    private synchronized void end(Status status) {
      if (!ended) {
        ended = true;
        call.close(status, new Metadata());
      }
    }

    private synchronized void sendPong() {
      if (!ended && call.isReady()) {
        call.sendMessage(Pong.PONG);
      }
    }

    @Override
    public synchronized void onMessage(Message message) {
      if (ended) {
        return;
      }
      lastReceivedNanos = clock.nanoTime();
      if (isRemoved()) {
        ended = true;
        Status rejection =
            Status.FAILED_PRECONDITION.withDescription("this member was removed from the cluster");
        call.close(rejection, PeerHandshake.removedTrailers());
        return;
      }
      if (transport.outdated().hasNamedOldRelease(caller)) {
        String reason = PeerHandshake.PeerAuthInterceptor.forCaller(OutdatedPeers.TOO_OLD);
        end(Status.FAILED_PRECONDITION.withDescription(reason));
        return;
      }
      askForRelease();
      if (PeerMethods.isPing(message)) {
        sendPong();
        call.request(1);
        return;
      }
      receivedBytes.inc(MessageCodec.size(message));
      if (message.from() != caller.from() || !host.receive(message)) {
        failures.inc();
      }
      call.request(1);
    }

    /** Messages do not wait for the answer, so that a current member loses no time. */
    private void askForRelease() {
      if (!releaseKnown
          && lastReceivedNanos - askAgainNanos >= 0
          && transport.isConnected(caller.from())) {
        askAgainNanos = lastReceivedNanos + timeoutNanos;
        transport.queriesTo(caller.from()).status(this::checkRelease);
      }
    }

    private synchronized void checkRelease(StatusResponse status) {
      if (status != null && !ended) {
        releaseKnown = true;
        transport.outdated().check(host, caller, status);
      }
    }

    /**
     * Whether the caller was removed while its stream was open. Looked up again only when the
     * membership has changed.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean isRemoved() {
      ClusterSnapshot now = host.cluster();
      if (now != lastCluster) {
        lastCluster = now;
        removed = caller.isRemoved(host);
      }
      return removed;
    }

    @Override
    public synchronized void onHalfClose() {
      if (!ended) {
        ended = true;
        call.close(Status.OK, new Metadata());
      }
    }

    @Override
    public synchronized void onCancel() {
      ended = true;
      onComplete();
    }

    @Override
    public void onComplete() {
      newest.remove(caller.from(), this);
      streams.ended(caller.from(), dialled);
    }
  }

  private void keepAlive(
      LeaseKeepAliveRequest request, StreamObserver<LeaseKeepAliveResponse> observer) {
    transport
        .host()
        .keepAlive(
            request.getID(),
            new Answer<>(observer) {
              @Override
              public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
                answer(
                    LeaseKeepAliveResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                        .setID(request.getID())
                        .setTTL(ttl)
                        .build());
              }
            });
  }

  private void timeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
    transport
        .host()
        .timeToLive(
            request.getID(),
            request.getKeys(),
            new Answer<>(observer) {
              @Override
              public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
                answer(
                    LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                        .setID(request.getID())
                        .setTTL(ttl)
                        .setGrantedTTL(granted)
                        .addAllKeys(keys.stream().map(ByteString::copyFrom).toList())
                        .build());
              }
            });
  }

  private void members(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
    PeerHost host = transport.host();
    observer.onNext(
        MemberListResponse.newBuilder()
            .setHeader(
                ResponseHeader.newBuilder()
                    .setClusterId(host.clusterId())
                    .setMemberId(host.memberId()))
            .addAllMembers(MemberInfo.toWire(host.cluster().members()))
            .build());
    observer.onCompleted();
  }

  private void promote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> observer) {
    transport
        .host()
        .promote(
            request.getID(),
            outcome -> {
              if (outcome instanceof CommandOutcome.MembersChanged changed) {
                observer.onNext(
                    MemberPromoteResponse.newBuilder()
                        .addAllMembers(MemberInfo.toWire(changed.members()))
                        .build());
                observer.onCompleted();
              } else {
                observer.onError(((CommandOutcome.Failed) outcome).error().asException());
              }
            });
  }

  private abstract static class Answer<A> implements LeaseReply {
    private final StreamObserver<A> observer;

    private Answer(StreamObserver<A> observer) {
      this.observer = observer;
    }

    final void answer(A value) {
      observer.onNext(value);
      observer.onCompleted();
    }

    @Override
    public final void failed(EtcdError error) {
      observer.onError(error.asException());
    }
  }
}
