package dev.balsa.client;

import com.google.protobuf.BytesValue;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.Event;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ServerError;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.api.WriteId;
import dev.balsa.client.FakeCluster.Fault;
import dev.balsa.client.engine.connection.GrpcCalls;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A call to a member of a {@link FakeCluster}, and that member's answers. */
final class FakeCall<Q, A> extends ClientCall<Q, A> {

  private static final long TTL_SECONDS = 5;
  private static final long FRAME_MILLIS = 65;

  final FakeChannel channel;
  final FakeCluster.Member member;
  private final FakeCluster cluster;
  private final MethodDescriptor<Q, A> method;
  private final CallOptions options;
  private final Queue<Q> unanswered = new ArrayDeque<>();

  /** The next revision of each watch. */
  private final Map<Long, Long> watches = new TreeMap<>();

  /** As in etcd, these watches count as lagging until the client cancels them. */
  private final List<Long> compacted = new ArrayList<>();

  private long tokenIndex;
  private long latestStart;
  private List<ClientStreamTracer> tracers;
  private Listener<A> listener;

  /** Whether the network drops all of this call. */
  boolean forgotten;

  /** Whether new watches are refused as by etcd 3.5.5, which also mutes the watch with that id. */
  boolean tokenExpired;

  FakeCall(
      FakeCluster cluster,
      FakeChannel channel,
      FakeCluster.Member member,
      MethodDescriptor<Q, A> method,
      CallOptions options) {
    this.cluster = cluster;
    this.channel = channel;
    this.member = member;
    this.method = method;
    this.options = options;
  }

  boolean is(String name) {
    return name.equals(method.getBareMethodName());
  }

  @Override
  public void start(Listener<A> responses, Metadata headers) {
    listener = responses;
    String token = headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER));
    tokenIndex = token == null ? 0 : Long.parseLong(token.substring("token.".length()));
    forgotten = tokenIndex > cluster.lastToken; // etcd waits for that index
    cluster.calls.add(this);
    tracers =
        options.getStreamTracerFactories().stream()
            .map(each -> each.newClientStreamTracer(null, headers))
            .toList();
    if (cluster.unsent != null) {
      end(cluster.unsent);
      cluster.unsent = null;
      return;
    }
    tracers.forEach(ClientStreamTracer::outboundHeaders);
    if (options.getDeadline() != null) {
      later(
          options.getDeadline().timeRemaining(TimeUnit.MILLISECONDS),
          () -> end(Status.DEADLINE_EXCEEDED));
    }
    if (member.fault == Fault.BAD_GATEWAY) {
      end(Status.UNAVAILABLE.withDescription("HTTP status code 502"));
    } else if (member.fault == Fault.NOT_FOUND
        || cluster.unrouted.contains(method.getBareMethodName())) {
      end(Status.UNIMPLEMENTED.withDescription("HTTP status code 404"));
    } else if (is("Ticket") && cluster.ticketPage != null) {
      end(cluster.ticketPage);
    } else if (member.fault == Fault.CUT_OFF
        && !member.knowsLeader()
        && headers.containsKey(GrpcCalls.REQUIRE_LEADER)) {
      end(Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
    }
  }

  @Override
  public void sendMessage(Q message) {
    tracers.forEach(each -> each.outboundMessageSent(0, -1, -1));
    if (is("Ticket") && cluster.epoch == 0) {
      end(Status.UNIMPLEMENTED.withDescription("unknown service balsa.Writes"));
      return;
    }
    if (is("Put") && cluster.uploadMillis > 0) {
      channel.busyUntil = Math.max(channel.busyUntil, cluster.time.now()) + cluster.uploadMillis;
    }
    cluster.requests.add(message);
    unanswered.add(message);
    if (!cluster.scriptedStreams || method.getType().clientSendsOneMessage()) {
      later(1, this::serve);
    }
  }

  /** Returns the requests that have arrived since the last call, for the test to answer. */
  List<Q> takeRequests() {
    List<Q> taken = List.copyOf(unanswered);
    unanswered.clear();
    return taken;
  }

  /** Sends what the member can send in its state. */
  void serve() {
    boolean local =
        member.fault == Fault.CUT_OFF
            ? is("Status") || is("Watch")
            : member.fault == Fault.STALLED && is("Status");
    if (!forgotten && (member.fault == Fault.NONE || local)) {
      sendEvents();
      while (!unanswered.isEmpty()) {
        answer(unanswered.remove());
        sendEvents();
      }
    }
  }

  private void answer(Q request) {
    boolean foreign = cluster.separateKeys && !member.equals(cluster.issuers.get(tokenIndex));
    if (tokenIndex > 0 && (tokenIndex <= cluster.expiredToken || foreign)) {
      end(Status.UNAUTHENTICATED.withDescription(ServerError.INVALID_AUTH_TOKEN.text()));
    } else if (is("Authenticate") && cluster.loginRefusal != null) {
      end(cluster.loginRefusal);
    } else if (is("Authenticate") && cluster.loginMillis > 0) {
      later(cluster.loginMillis, () -> respond(execute(request)));
    } else if (request instanceof WatchRequest watch) {
      if (watch.hasCreateRequest()) {
        create(watch.getCreateRequest());
      } else if (watch.hasCancelRequest()) {
        compacted.remove(Long.valueOf(watch.getCancelRequest().getWatchId()));
      } else if (member.version.equals("3.5.5") // answers without regard to its watches
          || (compacted.isEmpty() && latestStart <= member.revision())) {
        respond(about(-1).build());
      }
    } else if (request instanceof StatusRequest) {
      respond(
          StatusResponse.newBuilder()
              .setHeader(member.header())
              .setVersion(member.version)
              .setLeader(member.knowsLeader() ? 1 : 0)
              .build());
    } else if (request instanceof RangeRequest) {
      later(cluster.quorumMillis + cluster.rangeMillis, this::sendRange);
    } else if (request instanceof PutRequest put) {
      cluster.diskBusyUntil =
          Math.max(cluster.diskBusyUntil, cluster.time.now()) + cluster.diskMillis;
      later(cluster.quorumMillis + cluster.diskBusyUntil - cluster.time.now(), () -> apply(put));
    } else {
      long backlog = Math.max(0, cluster.diskBusyUntil - cluster.time.now());
      later(
          cluster.quorumMillis + (cluster.readsWaitForDisk ? backlog : 0),
          () -> respond(execute(request)));
    }
  }

  private void apply(PutRequest put) {
    WriteId id = WriteId.in(put);
    if (id != null && id.position() < cluster.horizon) {
      end(Status.FAILED_PRECONDITION.withDescription(ServerError.WRITE_ID_EXPIRED.text()));
      return;
    } else if (id == null || cluster.executed.add(id)) {
      cluster.revision++;
      cluster.stored.add(put.getValue().toStringUtf8());
    }
    respond(PutResponse.newBuilder().setHeader(member.header()).build());
  }

  private Object execute(Q request) {
    if (is("Ticket")) {
      return BytesValue.of(new WriteId(cluster.epoch, cluster.revision, 0, 0).encode());
    } else if (request instanceof AuthenticateRequest) {
      cluster.issuers.put(++cluster.lastToken, member);
      return AuthenticateResponse.newBuilder().setToken("token." + cluster.lastToken).build();
    } else if (request instanceof LeaseGrantRequest) {
      return LeaseGrantResponse.newBuilder().setID(++cluster.lastLease).setTTL(TTL_SECONDS).build();
    } else if (request instanceof LeaseKeepAliveRequest renewal) {
      return LeaseKeepAliveResponse.newBuilder().setID(renewal.getID()).setTTL(TTL_SECONDS).build();
    }
    return MemberListResponse.newBuilder().setHeader(member.header()).build();
  }

  private void sendRange() {
    listener.onHeaders(new Metadata());
    channel.busyUntil = cluster.time.now() + cluster.transferMillis;
    for (long at = 0; at < cluster.transferMillis; at += FRAME_MILLIS) {
      later(at, () -> tracers.forEach(each -> each.inboundWireSize(16 << 10)));
    }
    respond(RangeResponse.newBuilder().setHeader(member.header()).build());
  }

  private void create(WatchCreateRequest create) {
    long id = create.getWatchId();
    long start = create.getStartRevision();
    if (tokenExpired) {
      watches.remove(id);
      respond(about(id).setCreated(true).setCanceled(true).build());
      return;
    } else if (watches.containsKey(id)) {
      respond(about(-1).setCreated(true).setCanceled(true).build());
      return;
    }
    respond(about(id).setCreated(true).build());
    if (start > 0 && start < cluster.compacted) {
      compacted.add(id);
      respond(about(id).setCanceled(true).setCompactRevision(cluster.compacted).build());
    } else {
      latestStart = Math.max(latestStart, start);
      watches.put(id, start == 0 ? member.revision() + 1 : start);
    }
  }

  private void sendEvents() {
    for (Map.Entry<Long, Long> watch : watches.entrySet()) {
      for (long revision : cluster.events) {
        if (revision >= watch.getValue() && revision <= member.revision()) {
          watch.setValue(revision + 1);
          respond(
              about(watch.getKey())
                  .addEvents(
                      Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(revision)))
                  .build());
        }
      }
    }
  }

  WatchResponse.Builder about(long watchId) {
    return WatchResponse.newBuilder().setHeader(member.header()).setWatchId(watchId);
  }

  @SuppressWarnings("unchecked") // each request gets its type of response
  void respond(Object response) {
    later(
        Math.max(0, channel.busyUntil - cluster.time.now()),
        () -> {
          listener.onMessage((A) response);
          if (method.getType().serverSendsOneMessage()) {
            end(Status.OK);
          }
        });
  }

  private void later(long millis, Runnable step) {
    cluster.time.in(
        millis,
        () -> {
          if (cluster.calls.contains(this)) {
            step.run();
          }
        });
  }

  void end(Status status) {
    if (cluster.calls.remove(this)) {
      Metadata trailers = new Metadata();
      if (cluster.serverHeader != null) {
        trailers.put(
            Metadata.Key.of("server", Metadata.ASCII_STRING_MARSHALLER), cluster.serverHeader);
      }
      cluster.time.in(1, () -> listener.onClose(status, trailers));
    }
  }

  @Override
  public void cancel(String message, Throwable cause) {
    end(Status.CANCELLED);
  }

  @Override
  public void request(int messages) {}

  @Override
  public void halfClose() {
    if (is("LeaseKeepAlive") && member.fault == Fault.CUT_OFF) {
      later(7_000, () -> end(Status.UNAVAILABLE.withDescription("etcdserver: no leader")));
    }
  }
}
