package dev.balsa.jepsen.live.client;

import com.google.protobuf.Empty;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** What members say about health: the cluster's status, their readiness and their metrics. */
public final class HealthViews {
  private static final int TIMEOUT_SECONDS = 20;

  private final LiveConnections connections;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /**
   * @param connections to members without TLS
   */
  public HealthViews(LiveConnections connections) {
    this.connections = connections;
  }

  /** What {@code balsactl cluster status} and the console get from a member. */
  public ClusterStatus status(int member) {
    return ClientCalls.blockingUnaryCall(
        connections.channel(member),
        AutopilotMethods.STATUS,
        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS),
        Empty.getDefaultInstance());
  }

  /** The body of a member's page, whatever its status code. */
  public String page(int member, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + connections.address(member) + path))
            .timeout(Duration.ofSeconds(TIMEOUT_SECONDS))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
