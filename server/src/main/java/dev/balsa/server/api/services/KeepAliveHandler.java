package dev.balsa.server.api.services;

import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.calls.StreamHandler;
import dev.balsa.server.api.wire.LeaseResponse;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;

/**
 * {@code LeaseKeepAlive}: renews leases strictly one after another. The next request is read when
 * the last response has been sent; an error about one lease ends the stream.
 */
final class KeepAliveHandler implements StreamHandler.Method {

  private final ApiContext context;

  KeepAliveHandler(ApiContext context) {
    this.context = context;
  }

  @Override
  public ServerCall.Listener<byte[]> open(StreamCall call) {
    call.request(1);
    return new Listener(call);
  }

  private final class Listener extends ServerCall.Listener<byte[]> {
    private final StreamCall call;
    private final CallIdentity identity;

    /** Guards the three fields below, which transport threads and replica threads use. */
    private final Object lock = new Object();

    private boolean renewing;
    private boolean readLater;
    private boolean halfClosed;

    Listener(StreamCall call) {
      this.call = call;
      this.identity = new CallIdentity(context.authority(), call.credentials());
    }

    @Override
    public void onMessage(byte[] message) {
      if (!call.take(message)) {
        return;
      }
      try {
        long id = LeaseKeepAliveRequest.parseFrom(message).getID();
        synchronized (lock) {
          renewing = true;
        }
        renewIfAllowed(id);
      } catch (IOException e) {
        call.end(StatusMapper.malformed(e));
      }
    }

    /**
     * Checks the permission on the calling thread: a renewal that waited for the apply thread would
     * wait for the writes of other clients.
     */
    private void renewIfAllowed(long id) {
      EtcdError refused = identity.check((now, caller) -> refusal(now, caller, id));
      if (refused == null) {
        context.leases().keepAlive(id, new Renewed(id));
      } else {
        call.fail(refused);
      }
    }

    private EtcdError refusal(AuthSnapshot now, Caller caller, long id) {
      EtcdError unknown = now.mustBeKnown(caller);
      return unknown != null
          ? unknown
          : new RequiredPermissions(now, caller, context.reads().view()::keysOfLease, false)
              .lease(id);
    }

    @Override
    public void onHalfClose() {
      synchronized (lock) {
        halfClosed = true;
        if (renewing) {
          return;
        }
      }
      call.end(Status.OK);
    }

    @Override
    public void onReady() {
      synchronized (lock) {
        if (!readLater) {
          return;
        }
        readLater = false;
      }
      call.request(1);
    }

    @Override
    public void onCancel() {
      call.cancelled();
    }

    private void answered() {
      boolean done;
      synchronized (lock) {
        renewing = false;
        done = halfClosed;
        readLater = !done && !call.isReady();
        if (readLater) {
          return;
        }
      }
      if (done) {
        call.end(Status.OK);
      } else {
        call.request(1);
      }
    }

    private final class Renewed implements LeaseReply {
      private final long id;

      Renewed(long id) {
        this.id = id;
      }

      @Override
      public void lease(long revision, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys) {
        call.send(new LeaseResponse(context.headers().at(revision), id, ttlSeconds));
        answered();
      }

      @Override
      public void failed(EtcdError error) {
        call.fail(error);
      }
    }
  }
}
