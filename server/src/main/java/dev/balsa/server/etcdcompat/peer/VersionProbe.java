package dev.balsa.server.etcdcompat.peer;

import dev.balsa.server.cluster.peer.PeerEventLoops;
import dev.balsa.server.member.health.HandshakeProbe;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.tls.HandshakeErrors;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutException;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks for {@code /version}, which the peer ports of etcd and of all releases serve. A handshake
 * alone would not do: with TLS 1.3, it ends for the caller before its certificate is checked.
 *
 * @param serverName the name that the peer's certificate must contain; empty for its host
 */
public record VersionProbe(
    Supplier<PeerEventLoops> loops, Environment environment, String serverName)
    implements HandshakeProbe {

  private static final int TIMEOUT_MILLIS = 10_000;
  private static final PeerIdentityHeaders ANONYMOUS =
      new PeerIdentityHeaders(0, 0, "3.0.0", List.of());

  @Override
  public void probe(URI url, Consumer<Result> whenDone) {
    PeerEventLoops threads = loops.get();
    var client =
        new PeerHttpClient(new PeerDialer(threads, environment, TIMEOUT_MILLIS, serverName));
    var request = PeerHttpClient.OutboundRequest.get("/version", ANONYMOUS, TIMEOUT_MILLIS);
    threads.messages().execute(() -> client.send(url, request, new Listener(whenDone)));
  }

  private record Listener(Consumer<Result> whenDone) implements PeerHttpClient.ResponseHandler {
    @Override
    public void onResponse(PeerHttpClient.Response response) {
      whenDone.accept(new Result(Outcome.ACCEPTED, ""));
    }

    @Override
    public void failed(Throwable cause, boolean sent) {
      boolean silent =
          cause instanceof ReadTimeoutException || cause instanceof SslHandshakeTimeoutException;
      if (HandshakeErrors.isRejection(cause)) {
        whenDone.accept(new Result(Outcome.REJECTED, HandshakeErrors.textOf(cause)));
      } else if (sent && !silent) {
        whenDone.accept(new Result(Outcome.CLOSED, "the peer closes it, and logs why"));
      } else {
        whenDone.accept(new Result(Outcome.UNREACHABLE, ""));
      }
    }
  }
}
