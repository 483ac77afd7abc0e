package dev.balsa.client.engine.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class WrongPortTest {

  @Test
  void aRequestToAPortOfAnotherProtocolHasHadNoEffect() {
    for (String reply :
        List.of(
            "Client sent an HTTP request to an HTTPS server.", "This port serves HTTP/1.1 only.")) {
      Status status =
          Status.UNAVAILABLE.withDescription("GOAWAY shut down transport. debug data: " + reply);
      assertEquals(RetryDecision.Advice.ELSEWHERE, RetryDecision.of(status, true).advice(), reply);
    }
  }
}
