package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.Faults;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * An application's gRPC server and channels work beside a test server. {@code
 * client/bin/test-dependency} also runs this with an old gRPC and the relocated libraries.
 */
@BalsaTest
class OwnGrpcTest {

  private static void assertServing(int port) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      assertEquals(
          HealthCheckResponse.ServingStatus.SERVING,
          HealthGrpc.newBlockingStub(channel)
              .check(HealthCheckRequest.getDefaultInstance())
              .getStatus());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void bothServersAnswer(@BalsaTest.Endpoints List<String> endpoints, Faults faults)
      throws IOException {
    Server own =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();
    try (BalsaClient client = BalsaClient.connect(endpoints.get(0))) {
      assertServing(own.getPort());
      assertServing(URI.create(endpoints.get(0)).getPort());
      client.kv().put("greeting", "hello").await();
      assertEquals(2, faults.compact());
    } finally {
      own.shutdownNow();
    }
  }
}
