package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.SnapshotMetadata;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MessageCodecTest {

  private static final long SEED = 20260303;

  private final SplittableRandom random = new SplittableRandom(SEED);

  @Test
  void everyFieldOfEveryTypeArrivesAsItWasSent() throws Exception {
    for (int i = 0; i < 2_000; i++) {
      Message message = anyMessage();
      byte[] drained = drain(message);
      assertEquals(MessageCodec.size(message), drained.length);
      assertEquals(message, MessageCodec.decode(drained));
    }
  }

  @Test
  void aPayloadIsReadWholeWhetherItsLengthIsKnownOrNot() throws Exception {
    byte[] bytes = MessageCodec.encode(anyMessage());
    assertArrayEquals(bytes, Payload.read(new Payload(bytes)));
    assertArrayEquals(bytes, Payload.read(new ByteArrayInputStream(bytes)));
  }

  @Test
  void rejectsInvalidMessages() throws Exception {
    byte[] cut = drain(anyMessage());
    byte[] half = java.util.Arrays.copyOf(cut, cut.length - 1);
    assertThrows(IOException.class, () -> MessageCodec.decode(new byte[] {8, 99}));
    assertThrows(IOException.class, () -> MessageCodec.decode(half));
  }

  private static byte[] drain(Message message) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new Payload(MessageCodec.encode(message)).drainTo(out);
    return out.toByteArray();
  }

  private Message anyMessage() {
    MessageType[] types = MessageType.values();
    MessageType type = types[random.nextInt(types.length)];
    List<Entry> entries = new ArrayList<>();
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      byte[] data = new byte[random.nextInt(2_000)];
      random.nextBytes(data);
      EntryType[] entryTypes = EntryType.values();
      entries.add(new Entry(any(), any(), entryTypes[random.nextInt(3)], data));
    }
    SnapshotMetadata mark =
        new SnapshotMetadata(any(), any(), new Members(ids(), ids(), ids(), ids(), true));
    return new Message(
        type,
        any(),
        any(),
        any(),
        any(),
        any(),
        entries,
        any(),
        random.nextBoolean(),
        any(),
        any(),
        type == MessageType.SNAPSHOT ? mark : null);
  }

  private List<Long> ids() {
    return random.longs(random.nextInt(4)).boxed().toList();
  }

  private long any() {
    return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(64);
  }
}
