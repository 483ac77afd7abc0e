package dev.balsa.server.api.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.KeyValue;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.WatchResponse;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class MessageBatchTest {

  private static final byte[] IDENTITY =
      ResponseHeader.newBuilder().setClusterId(-5).setMemberId(1L << 63).build().toByteArray();

  /** Compared with frames written by the JDK's classes; a batch that was sent is reused. */
  @Property(tries = 200)
  void framesEachMessageSeparately(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    MessageBatch batch = new MessageBatch();
    for (int use = 0; use < 3; use++) {
      batch.clear();
      isEveryMessage(random, batch);
    }
  }

  /** Compared with the generated classes; between other messages, until the batch is full. */
  @Property(tries = 200)
  void holdsMessagesOfEventsAsTheirReadersKnowThem(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    MessageBatch batch = new MessageBatch();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream expected = new DataOutputStream(bytes);
    int messages = 1 + random.nextInt(100);
    for (int i = 0; i < messages; i++) {
      ResponseHeaderBytes header =
          new ResponseHeaderBytes(IDENTITY, random.nextLong() >>> random.nextInt(64), 3);
      long watchId = random.nextLong() >> random.nextInt(64);
      byte[] events = events(random).toByteArray();
      WatchResponse response =
          WatchResponse.parseFrom(events).toBuilder()
              .setHeader(ResponseHeader.parseFrom(WireOutput.toBytes(header)))
              .setWatchId(watchId)
              .build();
      int size = response.getSerializedSize();
      int limit = bytes.size() + MessageBatch.FRAME_HEADER_BYTES + size;
      assertFalse(batch.addEvents(header.field(), watchId, events, limit - 1));
      assertTrue(batch.addEvents(header.field(), watchId, events, limit));
      expected.writeByte(0);
      expected.writeInt(size);
      response.writeTo(expected);
    }
    assertArrayEquals(
        bytes.toByteArray(), new MessageMarshallers.ResponseStream(batch).readAllBytes());
    assertEquals(messages, batch.messages());
  }

  private static WatchResponse events(Random random) {
    WatchResponse.Builder events = WatchResponse.newBuilder();
    for (int i = random.nextInt(4); i >= 0; i--) {
      byte[] value = new byte[random.nextInt(300)];
      random.nextBytes(value);
      KeyValue kv = KeyValue.newBuilder().setValue(ByteString.copyFrom(value)).build();
      events.addEvents(Event.newBuilder().setKv(kv));
    }
    return events.build();
  }

  private static void isEveryMessage(Random random, MessageBatch batch) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream expected = new DataOutputStream(bytes);
    int messages = 1 + random.nextInt(300);
    int contentBytes = 0;
    for (int i = messages; i > 0; i--) {
      byte[] value = new byte[random.nextInt(i % 50 == 0 ? 20_000 : 200)];
      random.nextBytes(value);
      WireMessage message =
          new WireMessage.Encoded(new ResponseHeaderBytes(IDENTITY, random.nextLong(), 3), value);
      int limit = bytes.size() + MessageBatch.FRAME_HEADER_BYTES + (int) message.size();
      assertTrue(batch.fits(message, limit));
      assertFalse(batch.fits(message, limit - 1));
      batch.add(message);
      expected.writeByte(0);
      expected.writeInt((int) message.size());
      expected.write(WireOutput.toBytes(message));
      contentBytes += (int) message.size();
    }
    ByteArrayOutputStream drained = new ByteArrayOutputStream();
    assertEquals(bytes.size(), new MessageMarshallers.ResponseStream(batch).drainTo(drained));
    assertArrayEquals(bytes.toByteArray(), drained.toByteArray());
    assertArrayEquals(
        bytes.toByteArray(), new MessageMarshallers.ResponseStream(batch).readAllBytes());
    assertEquals(messages, batch.messages());
    assertEquals(contentBytes, batch.contentBytes());
  }
}
