package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.FailoverClock;
import dev.balsa.client.engine.connection.FailoverPolicy;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.env.Recovery;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@code LeaseKeepAlive} stream. A member answers renewals in order, and ends the stream with an
 * error at the first one that it rejects. etcd's gRPC proxy keeps only the order within each lease.
 * Guarded by the monitor of {@link LeaseRenewer}.
 */
final class KeepAliveStream extends ClientCall.Listener<LeaseKeepAliveResponse> {

  private final LeaseRenewer renewer;
  private final Connection connection;
  private final FailoverClock clock;
  private final String token;
  private final RestoreDetector.Position opened;
  private final Deque<Asked> pending = new ArrayDeque<>();
  private ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
  private long answeredAt;
  private boolean ended;

  /** Whether the check for a restore is running or has succeeded. */
  private final AtomicBoolean checked = new AtomicBoolean();

  private record Asked(Lease lease, Timestamp time, long at) {}

  KeepAliveStream(LeaseRenewer renewer, Connection connection, String token) {
    this.renewer = renewer;
    this.connection = connection;
    this.token = token;
    clock = renewer.engine.endpoints().clock();
    opened = renewer.engine.restores().position();
  }

  void open() {
    call = connection.newStream(LeaseGrpc.getLeaseKeepAliveMethod());
    call.start(this, GrpcCalls.headers(token, false));
    call.request(1);
  }

  Connection connection() {
    return connection;
  }

  String token() {
    return token;
  }

  /** Whether a response has been due for at least this long. */
  boolean isOverdue(long nanos) {
    Asked first = pending.peek();
    return first != null && renewer.engine.nanoTime() - first.time().nanos() >= nanos;
  }

  void reportWait() {
    if (!pending.isEmpty()) {
      connection.health().awaits(waitingSince(), 0);
    }
  }

  /** Whether the policy moves the stream, which is the last of this many in a row. */
  boolean isStranded(int copies) {
    return !pending.isEmpty()
        && connection
            .health()
            .strands(FailoverPolicy.Work.STREAM, waitingSince(), copies, false, 0);
  }

  private long waitingSince() {
    return Math.max(pending.element().at(), answeredAt);
  }

  void renew(Lease lease) {
    if (!ended) {
      pending.add(new Asked(lease, renewer.now(), clock.now()));
      clock.wake();
      call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(lease.id()).build());
    }
  }

  /**
   * Asks for nothing more. Renewals that the server still answers count: a server that is slow to
   * answer has renewed the lease nevertheless.
   */
  void finish() {
    call.halfClose();
  }

  void abandon(String reason) {
    ended = true;
    GrpcCalls.cancel(call, reason);
  }

  @Override
  public void onMessage(LeaseKeepAliveResponse response) {
    Recovery.guard(KeepAliveStream::handle, this, response, renewer.restart);
  }

  private void handle(LeaseKeepAliveResponse response) {
    connection.health().messageArrived();
    checkForRestore(response);
    Asked first;
    synchronized (renewer) {
      first = ended ? null : removeOldest(response.getID());
      answeredAt = clock.now();
      renewer.onResponse();
    }
    if (first != null) {
      first.lease().renewed(first.time(), response.getTTL());
    }
    call.request(1);
  }

  /** Returns null if no renewal of the lease is unanswered. */
  private Asked removeOldest(long leaseId) {
    for (Iterator<Asked> all = pending.iterator(); all.hasNext(); ) {
      Asked each = all.next();
      if (each.lease().id() == leaseId) {
        all.remove();
        return each;
      }
    }
    return null;
  }

  /** Renewals do not wait for the check, so that a lagging member costs no lease. */
  private void checkForRestore(LeaseKeepAliveResponse response) {
    if (checked.compareAndSet(false, true)) {
      ByteString anyKey = renewer.engine.settings().anyKey();
      RestoreDetector restores = renewer.engine.restores();
      var verified = restores.verify(connection.endpoint(), opened, response.getHeader(), anyKey);
      for (Lease each : renewer.allLeases()) {
        verified =
            verified.thenCompose(
                done -> new ReturnedKeys(restores, connection.endpoint(), each).verify());
      }
      var unused = verified.whenComplete((done, failure) -> checked.set(failure == null));
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    connection.streamDone();
    synchronized (renewer) {
      if (!ended) {
        ended = true;
        Recovery.guard(KeepAliveStream::lost, this, status, renewer.restart);
      }
    }
    renewer.runDeferred();
  }

  private void lost(Status status) {
    Asked first = pending.peek();
    renewer.lost(this, RetryDecision.of(status, true), first == null ? null : first.lease());
  }
}
