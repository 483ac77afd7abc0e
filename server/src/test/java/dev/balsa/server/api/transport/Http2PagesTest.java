package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.transport.FrameClient.DATA;
import static dev.balsa.server.api.transport.FrameClient.END_STREAM;
import static dev.balsa.server.api.transport.FrameClient.RESET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.transport.FrameClient.Frame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** HTTP/2 requests that are not gRPC, frame by frame. */
class Http2PagesTest {

  private static void post(FrameClient client, int stream, String path, String body)
      throws IOException {
    client.head(stream, path);
    client.send(DATA, END_STREAM, stream, body.getBytes(StandardCharsets.UTF_8));
  }

  @AutoClose private final ServerFixture server = new ServerFixture();

  private void put(String key, int valueBytes) {
    KVGrpc.newBlockingStub(server.channel).put(putOf(key, "x".repeat(valueBytes)).build());
  }

  @Test
  void rejectsRequestsBeyondTheUnreadResponseLimit() throws IOException {
    put("a", 1_000);
    try (FrameClient client = new FrameClient(server, 0)) {
      for (int i = 0; i < Http2Pages.MAX_REQUESTS + 1; i++) {
        post(client, 2 * i + 1, "/v3/kv/range", "{\"key\":\"YQ==\",\"serializable\":true}");
      }
      Frame frame = client.read();
      while (frame.type() != RESET) {
        frame = client.read();
      }
      assertEquals(2 * Http2Pages.MAX_REQUESTS + 1, frame.stream());
      assertEquals(7, frame.payload()[3], "REFUSED_STREAM");
      client.grant(1, 100_000);
      while (!(frame.stream() == 1 && frame.endsStream())) {
        frame = client.read();
      }
    }
  }

  @Test
  void aHeadResponseHasNoBody() throws Exception {
    try (FrameClient client = new FrameClient(server, 65_535)) {
      String[] paths = {"/health", "/metrics", "/version", "/nothing", "/v3/kv/range"};
      int[] statuses = {200, 200, 200, 404, 501};
      for (int i = 0; i < paths.length; i++) {
        int stream = 2 * i + 1;
        client.headers(stream, END_STREAM, ":method", "HEAD", ":scheme", "http", ":path", paths[i]);
        Frame frame = client.read();
        while (frame.stream() != stream) {
          frame = client.read();
        }
        assertEquals(FrameClient.HEADERS, frame.type());
        assertTrue(frame.endsStream(), paths[i]);
        assertEquals("" + statuses[i], "" + client.decode(frame).status());
      }
    }
  }

  @Test
  void twoDownloadsOverOneConnectionComeThroughToAClientThatReadsSlowly() throws IOException {
    for (int i = 0; i < 8; i++) {
      put("key" + i, 100_000);
    }
    try (FrameClient client = new FrameClient(server, 65_535)) {
      post(client, 1, "/v3/maintenance/snapshot", "{}");
      post(client, 3, "/v3/maintenance/snapshot", "{}");
      Map<Integer, Long> taken = new HashMap<>();
      int open = 2;
      while (open > 0) {
        Frame frame = client.read();
        if (frame.type() == DATA) {
          taken.merge(frame.stream(), (long) frame.payload().length, Long::sum);
          if (frame.endsStream()) {
            open--;
          } else if (frame.payload().length > 0) {
            client.grant(frame.stream(), frame.payload().length);
          }
          if (frame.payload().length > 0) {
            client.grant(0, frame.payload().length);
          }
        }
      }
      assertEquals(taken.get(1), taken.get(3));
      assertTrue(taken.get(1) > 800_000, taken.toString());
    }
  }
}
