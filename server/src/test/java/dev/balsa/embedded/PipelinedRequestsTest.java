package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream answers every request of a burst, however far the client is ahead of the answers. */
class PipelinedRequestsTest {

  private static final int REQUESTS = 20_000;

  @AutoClose private final EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
  private final URI endpoint = URI.create(balsa.member(0).endpoint());

  @Test
  void aBurstOfNewWatchesIsAnswered() throws Exception {
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    assertAnswered(
        WatchGrpc.getWatchMethod(), WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  @Test
  void aBurstOfRenewalsIsAnswered() throws Exception {
    assertAnswered(
        LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(7).build());
  }

  /** The reader takes one answer at a time, so the transport never has room for a second one. */
  private <Q, A> void assertAnswered(MethodDescriptor<Q, A> method, Q request) throws Exception {
    ManagedChannel channel = balsa.member(0).channelBuilder().build();
    try {
      CompletableFuture<Status> end = new CompletableFuture<>();
      ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            private int answers;

            @Override
            public void onMessage(A answer) {
              if (++answers == REQUESTS) {
                end.complete(Status.OK);
              }
              call.request(1);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              end.complete(status.augmentDescription("after " + answers + " answers"));
            }
          },
          new Metadata());
      for (int i = 0; i < REQUESTS; i++) {
        call.sendMessage(request);
      }
      call.request(1);
      assertEquals(Status.OK, end.get(2, TimeUnit.MINUTES));
    } finally {
      channel.shutdownNow();
    }
  }

  /** The JDK's client sends one frame at a time, so the test writes the frames itself. */
  @ParameterizedTest
  @CsvSource({
    "/v3/watch, '{\"create_request\":{\"key\":\"YQ==\"}}'",
    "/v3/lease/keepalive, '{\"ID\":\"7\"}'"
  })
  void aBurstOverWebSocketIsAnswered(String path, String request) throws Exception {
    int requests = REQUESTS / 4;
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (int i = 0; i < requests; i++) {
      frames.write(new byte[] {(byte) 0x81, (byte) (0x80 | request.length()), 0, 0, 0, 0});
      frames.write(request.getBytes(StandardCharsets.UTF_8));
    }
    try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      socket.setSoTimeout(120_000);
      DataInputStream in = upgrade(socket, path);
      var sent = CompletableFuture.runAsync(() -> write(socket, frames.toByteArray()));
      for (int i = 0; i < requests; i++) {
        in.skipNBytes(1);
        int length = in.readUnsignedByte();
        byte[] text = in.readNBytes(length < 126 ? length : in.readUnsignedShort());
        String answer = new String(text, StandardCharsets.UTF_8);
        assertTrue(answer.startsWith("{\"result\":"), answer);
      }
      sent.get();
    }
  }

  private DataInputStream upgrade(Socket socket, String path) throws IOException {
    String head =
        "GET %s HTTP/1.1\r\nHost: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                .formatted(path, endpoint.getAuthority())
            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";
    write(socket, head.getBytes(StandardCharsets.UTF_8));
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    StringBuilder response = new StringBuilder();
    while (response.indexOf("\r\n\r\n") < 0) {
      response.append((char) in.readUnsignedByte());
    }
    assertTrue(response.toString().startsWith("HTTP/1.1 101"), response.toString());
    return in;
  }

  private static void write(Socket socket, byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
