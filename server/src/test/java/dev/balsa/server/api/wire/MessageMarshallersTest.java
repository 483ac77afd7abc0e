package dev.balsa.server.api.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.RangeRequest;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests on their way to the method's handler. */
class MessageMarshallersTest {

  /**
   * Like gRPC's stream over the frames of a message: returns a few bytes at a time, but knows the
   * total length.
   */
  private static final class Frames extends InputStream implements KnownLength {
    private final ByteArrayInputStream bytes;
    private int missing;

    Frames(byte[] bytes, int missing) {
      this.bytes = new ByteArrayInputStream(bytes);
      this.missing = missing;
    }

    @Override
    public int available() {
      return bytes.available() + missing;
    }

    @Override
    public int read() {
      return bytes.read();
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      return bytes.read(target, offset, Math.min(length, 3));
    }
  }

  private static byte[] arrived(String hex) {
    return MessageMarshallers.raw(MethodType.UNARY, "etcdserverpb.KV/Range")
        .parseRequest(new ByteArrayInputStream(HexFormat.of().parseHex(hex.replace(" ", ""))));
  }

  @Test
  void decodesAVarintPaddedToTenBytes() throws InvalidProtocolBufferException {
    RangeRequest request = RangeRequest.parseFrom(arrived("20 85 80 80 80 80 80 80 80 80 00"));
    assertEquals(5, request.getRevision());
  }

  @Test
  void rejectsAnUnterminatedVarintWithAnyParser() {
    byte[] request = arrived("20 85 80 80 80 80 80 80 80 80 81 18 07");
    assertThrows(InvalidProtocolBufferException.class, () -> RangeRequest.parseFrom(request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "a request of several frames"})
  void readsAWholeRequestOfKnownOrUnknownLength(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    assertArrayEquals(bytes, MessageMarshallers.bytesOf(new Frames(bytes, 0)));
    assertArrayEquals(bytes, MessageMarshallers.bytesOf(new ByteArrayInputStream(bytes)));
  }

  @Test
  void rejectsATruncatedRequest() {
    assertThrows(EOFException.class, () -> MessageMarshallers.bytesOf(new Frames(new byte[5], 1)));
  }
}
