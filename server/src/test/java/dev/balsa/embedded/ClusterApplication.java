package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Founds a cluster of two instances, and uses it in each way that needs one of gRPC's service
 * files. {@code client/bin/packaging} builds it outside the checkout.
 */
public final class ClusterApplication {

  static final String DONE = "all of it works";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private ClusterApplication() {}

  /**
   * Throws if a step fails.
   *
   * @param args an empty directory
   */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]).toAbsolutePath();
    String socket = "unix://" + directory.resolve("socket");
    int[] ports = freePorts();
    try (EmbeddedBalsa first = instance(ports, 0, directory).startAsync();
        EmbeddedBalsa second =
            instance(ports, 1, directory).flag("listen-client-urls", socket).start()) {
      first.ready().join().client().kv().put("greeting", "hello").await();
      readFrom(second.client());
      try (BalsaClient local = BalsaClient.connect(socket)) {
        readFrom(local);
      }
      balanceOver("dns:///127.0.0.1:" + ports[0]);
    }
    System.out.println(DONE);
  }

  private static void readFrom(BalsaClient client) {
    if (client.kv().get("greeting").await().isEmpty()) {
      throw new IllegalStateException("the greeting is missing");
    }
  }

  private static int[] freePorts() throws IOException {
    try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new int[] {one.getLocalPort(), other.getLocalPort()};
    }
  }

  private static EmbeddedBalsa.Builder instance(int[] ports, int index, Path directory) {
    return EmbeddedBalsa.builder()
        .join("127.0.0.1:" + ports[0], "127.0.0.1:" + ports[1])
        .voters(2)
        .port(ports[index])
        .directory(directory.resolve("m" + index))
        .startTimeout(TIMEOUT);
  }

  /**
   * The resolver is that of {@code --discovery-endpoints}, and the policy that of {@code
   * Discovery}.
   */
  private static void balanceOver(String target) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(target, InsecureChannelCredentials.create())
            .defaultLoadBalancingPolicy("round_robin")
            .build();
    try {
      for (ConnectivityState state = channel.getState(true);
          state != ConnectivityState.READY;
          state = channel.getState(true)) {
        CompletableFuture<Void> changed = new CompletableFuture<>();
        channel.notifyWhenStateChanged(state, () -> changed.complete(null));
        changed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      channel.shutdownNow();
    }
  }
}
