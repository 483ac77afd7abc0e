package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

class AckThrottleTest {

  private long unapplied;
  private final AckThrottle throttle = new AckThrottle(() -> unapplied, 100);

  private static Message reply(MessageType type, long index, boolean reject) {
    return new Message(type, 2, 1, 5, 0, index, List.of(), 0, reject, 0, 0, null);
  }

  @Test
  void onlyAcknowledgementsWaitForTheApplyThreadAndTheNewestStandsForAll() {
    Message first = reply(MessageType.APPEND_REPLY, 10, false);
    Message second = reply(MessageType.APPEND_REPLY, 20, false);
    Message heartbeat = reply(MessageType.HEARTBEAT_REPLY, 0, false);
    Message rejection = reply(MessageType.APPEND_REPLY, 30, true);
    assertEquals(List.of(first), throttle.filter(List.of(first)));
    unapplied = 101;
    assertEquals(
        List.of(heartbeat, rejection),
        throttle.filter(List.of(second, heartbeat, first, rejection)));
    assertNull(throttle.release());
    unapplied = 100;
    assertEquals(second, throttle.release());
    assertNull(throttle.release());
  }
}
