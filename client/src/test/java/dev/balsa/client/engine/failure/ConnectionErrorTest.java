package dev.balsa.client.engine.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionErrorTest {

  @Test
  void aServerThatHangsUpMayWaitForItsClusterOrNeedTls() {
    Status closed = Status.UNAVAILABLE.withDescription("Network closed for unknown reason");
    String text = ConnectionError.of(closed, ConnectionError.NONE).text();
    assertTrue(text.contains("wait for its cluster") && text.contains("https://"), text);
  }

  @Test
  void aHandshakeThatEndsEarlyShowsNoPipeline() {
    String closed = "Connection closed while performing protocol negotiation";
    for (String pipeline : List.of(" for [SslHandler#0]", "\nChannel Pipeline: [SslHandler#0]")) {
      Status status = Status.UNAVAILABLE.withDescription(closed + pipeline);
      ConnectionError error = ConnectionError.of(status, ConnectionError.NONE);
      assertEquals(closed, error.text());
      assertEquals("UNAVAILABLE: " + closed, error.cause().getMessage());
    }
  }

  @Test
  void onlyAnEndpointWithoutTlsIsAdvisedToUseIt() {
    assertTrue(ConnectionError.closedAfterHandshake("http://a:1").text().contains("https://"));
    assertFalse(ConnectionError.closedAfterHandshake("https://a:1").text().contains("https://"));
  }

  @Test
  void aHostThatHasDisappearedIsUnknownWhateverFailedBefore() {
    Status unresolved = Status.UNAVAILABLE.withCause(new UnresolvedAddressException());
    for (ConnectionError before :
        List.of(
            ConnectionError.NONE,
            ConnectionError.closedAfterHandshake("https://a:1"),
            new ConnectionError("Connection refused", new ConnectException()))) {
      assertEquals("unknown host", ConnectionError.of(unresolved, before).text());
    }
  }

  @Test
  void aHostThatStaysUnknownKeepsItsFirstError() {
    Status unknown = Status.UNAVAILABLE.withCause(new UnknownHostException("a"));
    Status unresolved = Status.UNAVAILABLE.withCause(new UnresolvedAddressException());
    ConnectionError first = ConnectionError.of(unknown, ConnectionError.NONE);
    assertEquals(first, ConnectionError.of(unresolved, first));
  }
}
