package dev.balsa.server.state.apply;

import static dev.balsa.server.api.services.Calls.randomPut;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.Op;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Compares how {@link OpDecoder} reads a client's put with the generated parser, on valid, unusual
 * and broken messages, after {@link VarintNormalizer} as in production.
 */
class OpDecoderPropertyTest {

  @Property(tries = 2000)
  void readsWhatTheGeneratedParserReads(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    int parts = random.nextInt(3) + 1;
    for (int i = 0; i < parts; i++) {
      message.write(randomPut(random).toByteArray()); // two messages in a row: fields occur twice
    }
    assertSame(message.toByteArray());
  }

  @Property(tries = 5000)
  void refusesExactlyWhatTheGeneratedParserRefuses(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    byte[] message = randomPut(random).toByteArray();
    for (int i = random.nextInt(3); i >= 0 && message.length > 0; i--) {
      message[random.nextInt(message.length)] = (byte) random.nextInt();
    }
    assertSame(message);
  }

  @Property(tries = 5000)
  void agreesWithTheGeneratedParserOnRandomBytes(@ForAll byte[] noise) throws IOException {
    assertSame(noise);
  }

  /**
   * Generated parsers of protobuf 4 read ten bytes of such a number and continue after them; etcd's
   * does not.
   */
  @Example
  void refusesANumberWithoutAnEnd() throws IOException {
    for (int field : new int[] {1, 3, 4, 5, 6, 7}) {
      byte[] message = new byte[11];
      Arrays.fill(message, (byte) -1);
      message[0] = (byte) (field << 3);
      assertNull(parsed(message), "field " + field);
    }
  }

  private static void assertSame(byte[] message) throws IOException {
    PutRequest expected;
    try {
      CodedInputStream.newInstance(message).skipMessage(); // stricter about numbers without an end
      expected = PutRequest.parseFrom(normal(message)); // versions of protobuf differ without it
    } catch (InvalidProtocolBufferException e) {
      assertNull(parsed(message), "protobuf says: " + e.getMessage());
      return;
    }
    Op.Put put = parsed(message);
    assertEquals(
        expected,
        PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(put.key()))
            .setValue(ByteString.copyFrom(put.source(), put.valueOffset(), put.valueLength()))
            .setLease(put.lease())
            .setPrevKv(put.prevKv())
            .setIgnoreValue(put.ignoreValue())
            .setIgnoreLease(put.ignoreLease())
            .setUnknownFields(expected.getUnknownFields())
            .build());
  }

  private static Op.Put parsed(byte[] message) throws IOException {
    try {
      return new OpDecoder(normal(message)).put();
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }

  private static byte[] normal(byte[] message) throws IOException {
    return VarintNormalizer.ofRequest(message, PutRequest::getDefaultInstance);
  }
}
