package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.api.PutResponse;
import dev.balsa.api.ResponseHeader;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server that shuts down gracefully refuses new connections while it finishes its calls. */
@Timeout(60)
class StoppingServerTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private final Semaphore channels = new Semaphore(0);
  private ScriptedServer server;

  @BeforeEach
  void start() throws Exception {
    server = new ScriptedServer(3_600);
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  private BalsaClient client(Duration silenceLimit) {
    return BalsaClient.builder()
        .endpoints(server.endpoint())
        .requestTimeout(LONG)
        .silenceLimit(silenceLimit)
        .channels(
            endpoint -> {
              channels.release();
              return NettyChannelBuilder.forTarget(endpoint.substring("http://".length()))
                  .usePlaintext();
            })
        .build();
  }

  /** Returns the pending put once the client has given up the channel that carries it. */
  private StreamObserver<PutResponse> drainDuringPut() throws InterruptedException {
    StreamObserver<PutResponse> caller = server.unansweredPuts.take();
    channels.drainPermits();
    server.drain();
    channels.acquire(2);
    return caller;
  }

  @Test
  void aWriteInFlightGetsItsResponseAlthoughReconnectingFails() throws Exception {
    try (BalsaClient client = client(LONG)) {
      Reply<PutResult> put = client.kv().put("a", "1");
      ScriptedServer.response(
          drainDuringPut(),
          PutResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(7)).build());
      assertEquals(7, put.await().revision());
    }
  }

  @Test
  void aWriteThatGetsNoResponseEndsAfterTheSilenceLimit() throws Exception {
    try (BalsaClient client = client(Duration.ofMillis(200))) {
      Reply<PutResult> put = client.kv().put("a", "1");
      drainDuringPut();
      assertThrows(OutcomeUnknownException.class, put::await);
    }
  }

  @Test
  void closingTheClientClosesTheConnectionThatWaitsForTheResponse() throws Exception {
    Reply<PutResult> put;
    try (BalsaClient client = client(LONG)) {
      put = client.kv().put("a", "1");
      drainDuringPut();
    }
    assertThrows(BalsaException.class, put::await);
    server.awaitEnd();
  }
}
