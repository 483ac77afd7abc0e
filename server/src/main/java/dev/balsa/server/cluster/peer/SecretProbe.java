package dev.balsa.server.cluster.peer;

import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.server.member.health.HandshakeProbe;
import dev.balsa.server.platform.tls.HandshakeErrors;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Asks for the member list on a new connection, to see whether the join secrets fit together. */
public record SecretProbe(PeerTransport transport) implements HandshakeProbe {

  private static final int TIMEOUT_MILLIS = 10_000;

  @Override
  public void probe(URI url, Consumer<Result> whenDone) {
    PeerEventLoops loops = transport.loops();
    ManagedChannel channel = loops.open(url, loops.copies(), TIMEOUT_MILLIS);
    ClientCalls.asyncUnaryCall(
        ClientInterceptors.intercept(channel, transport.anonymousProof())
            .newCall(
                PeerMethods.MEMBERS,
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)),
        MemberListRequest.getDefaultInstance(),
        new StreamObserver<>() {
          @Override
          public void onNext(MemberListResponse members) {
            // only the outcome counts
          }

          @Override
          public void onError(Throwable error) {
            end(
                HandshakeErrors.isRejection(error)
                    ? new Result(Outcome.REJECTED, "the join secrets differ")
                    : new Result(Outcome.UNREACHABLE, ""));
          }

          @Override
          public void onCompleted() {
            end(new Result(Outcome.ACCEPTED, ""));
          }

          private void end(Result result) {
            channel.shutdownNow();
            whenDone.accept(result);
          }
        });
  }
}
