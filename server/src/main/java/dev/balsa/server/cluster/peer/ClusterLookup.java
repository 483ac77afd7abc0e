package dev.balsa.server.cluster.peer;

import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.HandshakeErrors;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Fetches the member list from a peer URL, for a member that does not know its cluster yet. */
public final class ClusterLookup {

  private static final Log LOG = Log.of(ClusterLookup.class);

  /**
   * The answer of a member.
   *
   * @param members the member list as far as the answering member has applied the log
   */
  public record Found(long clusterId, List<MemberInfo> members) {
    public Found {
      members = List.copyOf(members);
    }
  }

  private ClusterLookup() {}

  /**
   * Asks one URL in Balsa's protocol.
   *
   * @param transport provides the threads
   * @param connectMillis a host that takes longer to accept a connection counts as unreachable
   * @return completes with null if there is no answer; cancelling it closes the connection
   */
  public static CompletableFuture<Found> query(
      PeerTransport transport, URI url, int connectMillis, long timeoutMillis) {
    CompletableFuture<Found> found = new CompletableFuture<>();
    query(transport, url, connectMillis, timeoutMillis, true, found);
    return found;
  }

  private static void query(
      PeerTransport transport,
      URI url,
      int connectMillis,
      long timeoutMillis,
      boolean mayRetry,
      CompletableFuture<Found> found) {
    PeerEventLoops loops = transport.loops();
    ManagedChannel channel = loops.open(url, loops.messages(), connectMillis);
    CompletableFuture<Found> unused = found.whenComplete((any, error) -> channel.shutdownNow());
    ClientCalls.asyncUnaryCall(
        ClientInterceptors.intercept(channel, transport.anonymousProof())
            .newCall(
                PeerMethods.MEMBERS,
                CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)),
        MemberListRequest.getDefaultInstance(),
        new StreamObserver<>() {
          @Override
          public void onNext(MemberListResponse response) {
            List<MemberInfo> members = MemberInfo.fromWire(response.getMembersList());
            found.complete(
                members.isEmpty() ? null : new Found(response.getHeader().getClusterId(), members));
          }

          @Override
          public void onError(Throwable error) {
            LOG.debug("no member list", "url", url, "status", Status.fromThrowable(error));
            if (mayRetry && !found.isDone() && HandshakeErrors.isTlsFailure(error)) {
              loops
                  .messages()
                  .execute(() -> query(transport, url, connectMillis, timeoutMillis, false, found));
            } else {
              found.complete(null);
            }
          }

          @Override
          public void onCompleted() {
            found.complete(null);
          }
        });
  }
}
