package dev.balsa.server.cluster.peer;

import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.server.config.UrlList;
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

  /** The page with which a peer port refuses HTTP/1.1 without the join secret. */
  public static final String NEEDS_SECRET = "this port needs the join secret\n";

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
   * @param onOtherSecret runs first if there is no answer because the join secrets differ
   * @return completes with null if there is no answer; cancelling it closes the connection
   */
  public static CompletableFuture<Found> query(
      PeerTransport transport,
      URI url,
      int connectMillis,
      long timeoutMillis,
      Runnable onOtherSecret) {
    CompletableFuture<Found> found = new CompletableFuture<>();
    query(transport, url, connectMillis, timeoutMillis, onOtherSecret, true, found);
    return found;
  }

  private static void query(
      PeerTransport transport,
      URI url,
      int connectMillis,
      long timeoutMillis,
      Runnable onOtherSecret,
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
            if (secretsDiffer(url, error)) {
              onOtherSecret.run();
            }
            if (mayRetry && !found.isDone() && HandshakeErrors.isTlsFailure(error)) {
              loops
                  .messages()
                  .execute(
                      () ->
                          query(
                              transport,
                              url,
                              connectMillis,
                              timeoutMillis,
                              onOtherSecret,
                              false,
                              found));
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

  /** The TLS of an {@code http} URL is the secret's. On other URLs, the call's proof is refused. */
  private static boolean secretsDiffer(URI url, Throwable error) {
    return Status.fromThrowable(error).getCode() == Status.Code.FAILED_PRECONDITION
        || (!UrlList.isSecure(url) && HandshakeErrors.isRejection(error));
  }
}
