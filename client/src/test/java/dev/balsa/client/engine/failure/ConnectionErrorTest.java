package dev.balsa.client.engine.failure;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class ConnectionErrorTest {

  @Test
  void aServerThatHangsUpMayWaitForItsClusterOrNeedTls() {
    Status closed = Status.UNAVAILABLE.withDescription("Network closed for unknown reason");
    String text = ConnectionError.of(closed, ConnectionError.NONE).text();
    assertTrue(text.contains("wait for its cluster") && text.contains("https://"), text);
  }
}
