package dev.balsa.tools.onecall;

import static io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2HeadersEncoder.NEVER_SENSITIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.tools.onecall.OneCall.LateException;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a complete answer counts; everything else is left to the regular client. */
class OneCallTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String GOOD = "000b" + hex("grpc-status") + "0130";
  private static final String REFUSED = "000b" + hex("grpc-status") + "0137";

  private static final RangeResponse ANSWER =
      RangeResponse.newBuilder()
          .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[100_000])))
          .build();

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] frame(int type, int flags, int stream, byte[] payload) {
    return ByteBuffer.allocate(CallFrames.HEADER_BYTES + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  private static byte[] trailers(String block) {
    int flags = CallFrames.END_HEADERS | CallFrames.END_STREAM;
    return frame(CallFrames.HEADERS, flags, CallFrames.CALL, HexFormat.of().parseHex(block));
  }

  /** A server's bytes before and during an answer. */
  private static byte[] response(String trailers) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(frame(CallFrames.SETTINGS, 0, 0, new byte[0]));
    all.write(frame(CallFrames.SETTINGS, CallFrames.ACK, 0, new byte[0]));
    all.write(frame(CallFrames.PING, 0, 0, new byte[8]));
    all.write(
        frame(
            CallFrames.HEADERS, CallFrames.END_HEADERS, CallFrames.CALL, new byte[] {(byte) 0x88}));
    byte[] message = ANSWER.toByteArray();
    byte[] data =
        ByteBuffer.allocate(message.length + 5)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    for (int at = 0; at < data.length; at += CallFrames.MAX_PAYLOAD_BYTES) {
      int end = Math.min(data.length, at + CallFrames.MAX_PAYLOAD_BYTES);
      all.write(frame(CallFrames.DATA, 0, CallFrames.CALL, Arrays.copyOfRange(data, at, end)));
    }
    all.write(trailers(trailers));
    return all.toByteArray();
  }

  /** Sends a request to a server that answers with these bytes and then nothing more. */
  private static Optional<RangeResponse> send(byte[] output, Duration timeout) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Void> served =
          CompletableFuture.runAsync(
              () -> {
                try (Socket socket = server.accept()) {
                  OutputStream out = socket.getOutputStream();
                  // In chunks that do not match frames.
                  for (int at = 0; at < output.length; at += 10_007) {
                    out.write(output, at, Math.min(10_007, output.length - at));
                    out.flush();
                  }
                  socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (IOException e) {
                  // The client has disconnected.
                }
              });
      try (OneCall call = OneCall.to(List.of("127.0.0.1:" + server.getLocalPort())).orElseThrow()) {
        return call.call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance(), timeout);
      } finally {
        served.join();
      }
    }
  }

  @Test
  void readsALongResponseCompletely() throws IOException {
    assertEquals(Optional.of(ANSWER), send(response(GOOD), TIMEOUT));
  }

  /** Trailers from Netty's encoder, with Huffman codes wherever they are shorter. */
  private static String coded(String name, String value) throws Http2Exception {
    ByteBuf block = Unpooled.buffer();
    try (var encoder = new DefaultHttp2HeadersEncoder(NEVER_SENSITIVE, true, 16, 0)) {
      encoder.maxHeaderTableSize(0);
      encoder.encodeHeaders(
          CallFrames.CALL, new DefaultHttp2Headers().add("other", "0").add(name, value), block);
    }
    return ByteBufUtil.hexDump(block);
  }

  @Test
  void understandsAHuffmanCodedStatus() throws Exception {
    assertFalse(coded("grpc-status", "0").contains(hex("grpc-status")));
    assertEquals(Optional.of(ANSWER), send(response(coded("grpc-status", "0")), TIMEOUT));
    assertEquals(Optional.empty(), send(response(coded("grpc-status", "14")), TIMEOUT));
  }

  @Test
  void anAnswerWithoutAStatusFailsAndIsNotRepeated() {
    Exception failure =
        assertThrows(
            IllegalStateException.class, () -> send(response(coded("grpe-status", "0")), TIMEOUT));
    assertEquals("the server's answer has no gRPC status", failure.getMessage());
  }

  @Test
  @Needs(Program.ETCD)
  void understandsTheAnswerOfEtcd(@TempDir Path data) throws Exception {
    try (ServerProcess etcd =
            ServerProcess.etcd(data, "--heartbeat-interval=20", "--election-timeout=200");
        OneCall call = OneCall.to(List.of("127.0.0.1:" + etcd.clientPort())).orElseThrow()) {
      RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      RangeResponse answer = call.call(KVGrpc.getRangeMethod(), get, TIMEOUT).orElseThrow();
      assertEquals(1, answer.getHeader().getRevision());
    }
  }

  @Test
  void anErrorStatusYieldsNoResponse() throws IOException {
    assertEquals(Optional.empty(), send(response(REFUSED), TIMEOUT));
    assertEquals(Optional.empty(), send(trailers(REFUSED), TIMEOUT));
    assertEquals(Optional.empty(), send(trailers(GOOD), TIMEOUT));
  }

  @Test
  void aNonGrpcServerYieldsNoResponse() throws IOException {
    byte[] other = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    assertEquals(Optional.empty(), send(other, TIMEOUT));
  }

  @Test
  void anUnresponsiveServerTimesOut() {
    byte[] greeting = frame(CallFrames.SETTINGS, 0, 0, new byte[0]);
    LateException late =
        assertThrows(LateException.class, () -> send(greeting, Duration.ofMillis(50)));
    assertEquals("DEADLINE_EXCEEDED: request timed out", late.getMessage().split(": ", 2)[1]);
  }

  @Test
  void skipsUnreachableEndpoints() throws IOException {
    int closed;
    try (ServerSocket gone = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closed = gone.getLocalPort();
    }
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String there = "127.0.0.1:" + server.getLocalPort();
      try (OneCall call = OneCall.to(List.of("127.0.0.1:" + closed, there)).orElseThrow()) {
        assertEquals(there, call.endpoint());
      }
    }
    assertEquals(Optional.empty(), OneCall.to(List.of("127.0.0.1:" + closed)));
  }
}
