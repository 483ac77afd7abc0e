package dev.balsa.jepsen.live.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class AllowedErrorsTest {

  @Test
  void aConnectionThatBreaksDuringASendIsAnAllowedError() {
    Status status =
        Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

    Status seen = AllowedErrors.ofConnection(status);

    assertEquals(Status.Code.UNAVAILABLE, seen.getCode());
    assertTrue(AllowedErrors.isAllowed(AllowedErrors.describe(seen)));
  }

  @Test
  void anUnknownServerErrorIsAViolation() {
    Status seen = AllowedErrors.ofConnection(Status.UNKNOWN.withDescription("channel closed"));

    assertFalse(AllowedErrors.isAllowed(AllowedErrors.describe(seen)));
  }
}
