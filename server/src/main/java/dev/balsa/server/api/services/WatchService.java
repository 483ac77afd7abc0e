package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.watch.WatchRequest;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@code etcdserverpb.Watch}: the gRPC side of a stream of watchers.
 *
 * <p>Events are sent only while the transport accepts them ({@code isReady}); pending events are
 * kept as revisions in the hub, not as messages here. The client's next request is read only while
 * the transport accepts responses, so that responses cannot pile up either. A half-close by the
 * client ends nothing; the stream lives until the call is cancelled.
 */
final class WatchService {

  /** The smallest possible key: the start of a watch without a key. */
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});

  /** A stream is read only this far ahead of its responses, because their queue is limited. */
  private static final int READ_AHEAD_REQUESTS = 256;

  private final ApiContext context;

  /** Used by the hub's thread only. */
  private final WatchResponseStream.SpareBatches spareBatches =
      new WatchResponseStream.SpareBatches();

  WatchService(ApiContext context) {
    this.context = context;
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder.service(WatchGrpc.SERVICE_NAME).stream(
            MethodType.BIDI_STREAMING, "Watch", this::open)
        .build();
  }

  private ServerCall.Listener<byte[]> open(StreamCall call) {
    Listener listener = new Listener(call);
    call.onEnd(listener.session::close);
    call.onEnd(listener.responses::transportChanged);
    call.sendHeaders();
    call.request(1);
    return listener;
  }

  private static WatchRequest requestOf(WatchCreateRequest create) {
    Set<WatchRequest.Filter> filters = EnumSet.noneOf(WatchRequest.Filter.class);
    for (WatchCreateRequest.FilterType filter : create.getFiltersList()) {
      switch (filter) {
        case NOPUT -> filters.add(WatchRequest.Filter.NO_PUT);
        case NODELETE -> filters.add(WatchRequest.Filter.NO_DELETE);
        case UNRECOGNIZED -> {
          // an unknown type of events is never sent anyway
        }
      }
    }
    return new WatchRequest(
        create.getKey().toByteArray(),
        create.getRangeEnd().toByteArray(),
        create.getStartRevision(),
        create.getProgressNotify(),
        filters,
        create.getPrevKv(),
        create.getWatchId(),
        create.getFragment());
  }

  private final class Listener extends ServerCall.Listener<byte[]> {
    private final StreamCall call;
    private final CallIdentity identity;
    private final WatchResponseStream responses;
    private final WatchSession session;

    /**
     * Whether the client's next request is read only when the transport accepts responses again.
     */
    private final AtomicBoolean readLater = new AtomicBoolean();

    private int requests;

    Listener(StreamCall call) {
      this.call = call;
      this.identity = new CallIdentity(context.authority(), call.credentials());
      this.responses = new WatchResponseStream(call, context, spareBatches, this::onReady);
      this.session = context.watches().openWatch(identity, responses, call::fail);
    }

    @Override
    public void onMessage(byte[] message) {
      if (!call.take(message)) {
        return;
      }
      try {
        if (!act(dev.balsa.api.WatchRequest.parseFrom(message))) {
          call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
        }
      } catch (IOException e) {
        call.end(StatusMapper.malformed(e));
      }
      if (++requests % READ_AHEAD_REQUESTS == 0) {
        session.afterRequests(this::readWhenReady);
      } else {
        readWhenReady();
      }
    }

    private void readWhenReady() {
      readLater.set(true);
      if (call.isReady()) {
        readNext();
      }
    }

    private void readNext() {
      if (readLater.getAndSet(false)) {
        call.request(1);
      }
    }

    private boolean act(dev.balsa.api.WatchRequest request) {
      return switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> session.cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> session.requestProgress();
        case REQUESTUNION_NOT_SET -> true; // etcd ignores it and keeps the stream
      };
    }

    private boolean create(WatchCreateRequest create) {
      WatchRequest request = requestOf(create);
      return session.create(withDenial(request, create));
    }

    /**
     * Marks a watch that is not permitted, so that it is refused in order with the responses of the
     * other watches.
     */
    private WatchRequest withDenial(WatchRequest request, WatchCreateRequest create) {
      ByteString key = create.getKey().isEmpty() ? FIRST_KEY : create.getKey();
      EtcdError refused =
          identity.check((now, caller) -> now.mayRead(caller, key, create.getRangeEnd()));
      if (refused == null) {
        return request;
      }
      call.refused(refused);
      return request.denied(refused.printed());
    }

    @Override
    public void onReady() {
      responses.transportChanged();
      session.drained();
      readNext();
    }

    @Override
    public void onCancel() {
      call.cancelled();
    }
  }
}
