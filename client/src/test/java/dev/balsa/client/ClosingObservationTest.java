package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An observation and its client may be closed at the same time. */
class ClosingObservationTest {

  /** {@link Observation#close} holds that monitor while it waits for the client's watches. */
  @Test
  void aClientWithADirectExecutorClosesWithoutTheMonitorOfAnObservation() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BalsaClient client =
          BalsaClient.builder()
              .endpoints("http://127.0.0.1:" + silent.getLocalPort())
              .executor(Runnable::run)
              .build();
      Observation observation = client.elections().observe("election", leader -> {});

      synchronized (observation) {
        CompletableFuture.runAsync(client::close).get(30, TimeUnit.SECONDS);
      }

      assertThrows(ClientClosedException.class, observation.ended()::await);
    }
  }
}
