package dev.balsa.client;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.SnapshotResponse;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A server that answers a client's requests without storing anything, and records which leases are
 * renewed. It answers renewals only when the client has stopped asking on their stream.
 */
final class ScriptedServer {

  final BlockingQueue<Long> renewed = new LinkedBlockingQueue<>();
  final BlockingQueue<StreamObserver<PutResponse>> unansweredPuts = new LinkedBlockingQueue<>();
  private final long ttlSeconds;
  private final AtomicLong leases = new AtomicLong();
  private final Server server;

  /** Has a permit for each connection that has ended. */
  final Semaphore disconnects = new Semaphore(0);

  private final class Disconnects extends ServerTransportFilter {
    @Override
    public void transportTerminated(Attributes connection) {
      disconnects.release();
    }
  }

  /**
   * @param ttlSeconds the time to live of all leases
   */
  ScriptedServer(long ttlSeconds) throws IOException {
    this.ttlSeconds = ttlSeconds;
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addTransportFilter(new Disconnects())
            .addService(new SilentSnapshots())
            .addService(new Keys())
            .addService(new Leases())
            .addService(new Users())
            .build()
            .start();
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getPort();
  }

  static <A> void response(StreamObserver<A> caller, A response) {
    caller.onNext(response);
    caller.onCompleted();
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
      response(caller, RangeResponse.getDefaultInstance());
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> caller) {
      unansweredPuts.add(caller);
    }
  }

  private static final class Users extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> caller) {
      response(caller, AuthenticateResponse.newBuilder().setToken("good").build());
    }
  }

  private final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> caller) {
      response(
          caller,
          LeaseGrantResponse.newBuilder()
              .setID(leases.incrementAndGet())
              .setTTL(ttlSeconds)
              .build());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> caller) {
      List<Long> asked = new ArrayList<>();
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          asked.add(request.getID());
          renewed.add(request.getID());
        }

        @Override
        public void onError(Throwable gone) {
          // the client has ended its stream
        }

        @Override
        public void onCompleted() {
          for (long id : asked) {
            caller.onNext(LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttlSeconds).build());
          }
          caller.onCompleted();
        }
      };
    }
  }

  /** Stops listening and refuses new calls, but lets the running ones finish. */
  void drain() {
    server.shutdown();
  }

  /** Waits until a draining server has no connection left. */
  void awaitEnd() throws InterruptedException {
    server.awaitTermination();
  }

  void close() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  /** Never answers. An unknown method would be refused even before its request is sent. */
  private static final class SilentSnapshots extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> responses) {}
  }
}
