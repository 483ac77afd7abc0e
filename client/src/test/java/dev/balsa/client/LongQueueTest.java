package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.call.Cancellable;
import dev.balsa.client.engine.call.Request;
import dev.balsa.client.engine.call.ResponseListener;
import dev.balsa.client.engine.call.RetrySafety;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.settings.ClientSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Requests that need no room, such as grants of leases, can wait in any number. */
class LongQueueTest {

  private static final int REQUESTS = 2_000;
  private static final Duration LONG = Duration.ofMinutes(1);

  private final FakeCluster cluster = new FakeCluster();

  private static final class Counts implements ResponseListener<LeaseGrantResponse> {
    private int checks;
    private int responses;

    @Override
    public boolean isWanted() {
      checks++;
      return true;
    }

    @Override
    public void succeeded(LeaseGrantResponse response, boolean immediate) {
      responses++;
    }

    @Override
    public void failed(RuntimeException failure, boolean mayHaveHadEffect) {}
  }

  @Test
  void eachWaitingWriteIsCheckedOnlyAFewTimes() {
    Counts counts = new Counts();
    Request<LeaseGrantRequest, LeaseGrantResponse> grant =
        Request.of(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.getDefaultInstance(),
            RetrySafety.ONCE,
            LONG);
    try (Engine engine = new Engine(settings())) {
      for (int i = 0; i < REQUESTS; i++) {
        Cancellable ignored = engine.dispatcher().send(grant.unlimited(), counts);
      }
      cluster.time.pass(50);
    }
    assertEquals(REQUESTS, counts.responses);
    assertTrue(counts.checks < 10 * REQUESTS, counts.checks + " checks");
  }

  private ClientSettings settings() {
    return new ClientSettings(
        List.of(FakeCluster.URLS[0]),
        Tls.system().forEngine(),
        Optional.empty(),
        Optional.empty(),
        "",
        ByteString.EMPTY,
        LONG,
        LONG,
        LONG,
        new Backoff(LONG, LONG),
        Duration.ZERO,
        true,
        Optional.of(Runnable::run),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        "",
        false,
        cluster.time);
  }
}
