package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Which thread creates the response to a write. */
class AnswerThreadTest {

  @Test
  void responsesAreWrittenOnTheEventLoopNotTheApplyThread() throws IOException {
    Set<String> whoLookedAtTheClock =
        ConcurrentHashMap.newKeySet(); // the end of each call reads the clock
    Metrics metrics = new Metrics();
    try (DirectReplica replica = new DirectReplica();
        ClientPort port =
            ClientPort.open(
                ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                new ApiServices(
                    replica.api(),
                    ApiSettings.DEFAULT,
                    metrics,
                    new Clock() {
                      @Override
                      public long nanoTime() {
                        whoLookedAtTheClock.add(Thread.currentThread().getName());
                        return System.nanoTime();
                      }

                      @Override
                      public long wallMillis() {
                        return System.currentTimeMillis();
                      }
                    }),
                new HttpPages(replica.api(), ApiSettings.DEFAULT, metrics),
                Optional.empty())) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(port.addresses().get(0)).usePlaintext().build();
      whoLookedAtTheClock.clear(); // this thread read it, too, when it created the services
      try {
        var put = putOf("a", "").build();
        assertEquals(2, KVGrpc.newBlockingStub(channel).put(put).getHeader().getRevision());
      } finally {
        channel.shutdownNow();
      }
    }
    assertTrue(
        whoLookedAtTheClock.stream().allMatch(name -> name.startsWith("balsa-client-port")),
        whoLookedAtTheClock::toString);
  }
}
