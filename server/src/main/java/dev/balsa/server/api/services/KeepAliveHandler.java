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
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * {@code LeaseKeepAlive}: renews leases, and responds in the order of the requests; an error about
 * one lease ends the stream. Several renewals are under way at once, because a client may renew
 * thousands of leases over one stream, and a renewal may wait for the leader or for a commit.
 */
final class KeepAliveHandler implements StreamHandler.Method {

  /** The most unanswered requests of a stream; the next one is read when there are fewer. */
  static final int MAX_IN_FLIGHT = 512;

  private final ApiContext context;
  private final Set<Listener> withToken = ConcurrentHashMap.newKeySet();

  KeepAliveHandler(ApiContext context) {
    this.context = context;
  }

  @Override
  public ServerCall.Listener<byte[]> open(StreamCall call) {
    call.request(1);
    Listener listener = new Listener(call);
    if (call.credentials().token() != null) {
      withToken.add(listener);
      call.onEnd(() -> withToken.remove(listener));
    }
    return listener;
  }

  /**
   * Uses the token of each stream that keeps a lease alive. Renewals may be further apart than a
   * token lasts, and jetcd reopens a broken stream without logging in again.
   */
  void tick() {
    long now = context.clock().nanoTime();
    // The order has no visible effect.
    for (Listener listener : withToken) {
      if (listener.leasesEndNanos - now > 0) {
        context.authority().tokens().prolong(listener.call.credentials().token());
      }
    }
  }

  private final class Listener extends ServerCall.Listener<byte[]> {
    private final StreamCall call;
    private final CallIdentity identity;

    /** Guards the fields below, which transport threads and replica threads use. */
    private final Object lock = new Object();

    /** The unanswered requests, oldest first. */
    private final ArrayDeque<Renewal> renewals = new ArrayDeque<>(2);

    /** Whether a thread is sending responses; it also sends those that others complete. */
    private boolean responding;

    private boolean readLater;
    private boolean halfClosed;

    /** When the last of the renewed leases ends. Written by the thread that responds. */
    private volatile long leasesEndNanos = context.clock().nanoTime();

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
        Renewal renewal = new Renewal(LeaseKeepAliveRequest.parseFrom(message).getID());
        synchronized (lock) {
          renewals.add(renewal);
        }
        renewIfAllowed(renewal);
      } catch (IOException e) {
        call.end(StatusMapper.malformed(e));
      }
    }

    /**
     * Checks the permission on the calling thread: a renewal that waited for the apply thread would
     * wait for the writes of other clients.
     */
    private void renewIfAllowed(Renewal renewal) {
      EtcdError refused = identity.check((now, caller) -> refusal(now, caller, renewal.id));
      if (refused != null) {
        renewal.failed(refused);
        return;
      }
      context.leases().keepAlive(renewal.id, renewal);
      synchronized (lock) {
        readLater = true;
      }
      onReady();
    }

    private EtcdError refusal(AuthSnapshot now, Caller caller, long id) {
      EtcdError unknown = now.mustBeKnown(caller);
      return unknown != null
          ? unknown
          : new RequiredPermissions(now, caller, context.leases()::allKeysMatch, false).lease(id);
    }

    @Override
    public void onHalfClose() {
      synchronized (lock) {
        halfClosed = true;
        if (responding || !renewals.isEmpty()) {
          return;
        }
      }
      call.end(Status.OK);
    }

    @Override
    public void onReady() {
      synchronized (lock) {
        if (!readLater || renewals.size() >= MAX_IN_FLIGHT || !call.isReady()) {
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

    /** Sends the responses that are due, without holding the lock meanwhile. */
    private void respond(Renewal completed, Runnable response) {
      synchronized (lock) {
        completed.response = response;
        if (responding) {
          return;
        }
        responding = true;
      }
      boolean done;
      while (true) {
        Runnable next;
        synchronized (lock) {
          next = renewals.isEmpty() ? null : renewals.peek().response;
          if (next == null) {
            responding = false;
            done = halfClosed && renewals.isEmpty();
            break;
          }
          renewals.remove();
        }
        next.run();
      }
      if (done) {
        call.end(Status.OK);
      } else {
        onReady();
      }
    }

    private final class Renewal implements LeaseReply {
      private final long id;

      /** Null until the outcome is known. */
      private Runnable response;

      Renewal(long id) {
        this.id = id;
      }

      @Override
      public void lease(long revision, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys) {
        respond(
            this,
            () -> {
              long now = context.clock().nanoTime();
              leasesEndNanos =
                  now + Math.max(leasesEndNanos - now, TimeUnit.SECONDS.toNanos(ttlSeconds));
              call.send(new LeaseResponse(context.headers().at(revision), id, ttlSeconds));
            });
      }

      @Override
      public void failed(EtcdError error) {
        respond(this, () -> call.fail(error));
      }
    }
  }
}
