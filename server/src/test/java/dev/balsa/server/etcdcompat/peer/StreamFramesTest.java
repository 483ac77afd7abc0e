package dev.balsa.server.etcdcompat.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.SnapshotMetadata;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Reads original messages of etcd members, and malformed data. */
class StreamFramesTest {
  private static final long SELF = 7;
  private static final long OTHER = 0xf0f1f2f3f4f5f6f7L;

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  private static List<Message> read(StreamFrames frames, byte[]... parts) {
    EmbeddedChannel channel = new EmbeddedChannel(new StreamFrames.Reader(frames));
    List<Message> messages = new ArrayList<>();
    for (byte[] part : parts) {
      channel.writeInbound(Unpooled.copiedBuffer(part));
    }
    for (Message next = channel.readInbound(); next != null; next = channel.readInbound()) {
      messages.add(next);
    }
    channel.finishAndReleaseAll();
    return messages;
  }

  @Test
  void readsAHeartbeatOfEtcd() {
    byte[] bytes =
        hex("000000000000001b 0808 10f7edd7a7bfdefcf8f001 18bc9cafb6e9fe98f06c 2002 4007");
    Message read = read(new StreamFrames.Whole(), bytes).get(0);
    assertEquals(MessageType.HEARTBEAT, read.type());
    assertEquals(OTHER, read.to());
    assertEquals(0x6ce063f696cbce3cL, read.from());
    assertEquals(2, read.term());
    assertEquals(7, read.commit());
  }

  @Test
  void entriesContinueWhereTheLastMessageEnded() {
    // put k3 = v3, at index 8 of term 2, as etcd 3.7 writes it
    byte[] data = hex("2208 0a026b33 12027633 a2060b08 f7edd7a7bfdefcf8f001");
    String entry = "1002 1808 2218" + HexFormat.of().formatHex(data);
    Message before = append(2, 2, 6, List.of(new Entry(2, 7, EntryType.NORMAL, data)), 6);
    ByteBuf out = Unpooled.buffer();
    new AppendFrames(OTHER, SELF).write(before, out);
    List<Message> read =
        read(
            new AppendFrames(SELF, OTHER),
            ByteBufUtil.getBytes(out),
            hex("00"),
            hex("01 0000000000000001 000000000000001e" + entry + "0000000000000007"),
            hex("01 0000000000000000 0000000000000008"));
    assertEquals(
        List.of(
            before,
            append(2, 2, 7, List.of(new Entry(2, 8, EntryType.NORMAL, data)), 7),
            append(2, 2, 8, List.of(), 8)),
        read);
  }

  private static Message append(
      long term, long logTerm, long index, List<Entry> entries, long commit) {
    return new Message(
        MessageType.APPEND, OTHER, SELF, term, logTerm, index, entries, commit, false, 0, 0, null);
  }

  @Test
  void dropsKeepAlivesOfOldAndNewReleases() throws IOException {
    assertNull(RaftMessageCodec.read(hex("0808")));
    // Up to 3.6: all fields, including zeros, and an empty snapshot.
    assertNull(
        RaftMessageCodec.read(
            hex("0808100018002000280030004000 4a0a12080a02280010001800 50005800")));
    ByteBuf out = Unpooled.buffer();
    new StreamFrames.Whole().writeAlive(out);
    new StreamFrames.Whole().writeAlive(out);
    assertTrue(read(new StreamFrames.Whole(), ByteBufUtil.getBytes(out)).isEmpty());
  }

  @Property(tries = 400)
  void messagesSurviveAnySplitOfTheStream(@ForAll long seed) {
    Random random = new Random(seed);
    for (Supplier<StreamFrames> kind :
        List.<Supplier<StreamFrames>>of(
            StreamFrames.Whole::new, () -> new AppendFrames(SELF, OTHER))) {
      StreamFrames writer = kind.get();
      boolean appends = writer instanceof AppendFrames;
      ByteBuf out = Unpooled.buffer();
      List<Message> sent = new ArrayList<>();
      for (int i = random.nextInt(6); i >= 0; i--) {
        Message message = appends ? randomAppend(random, sent) : randomMessage(random);
        sent.add(message);
        writer.write(message, out);
        if (random.nextBoolean()) {
          writer.writeAlive(out);
        }
      }
      byte[] bytes = ByteBufUtil.getBytes(out);
      int cut = random.nextInt(bytes.length + 1);
      byte[] first = Arrays.copyOf(bytes, cut);
      byte[] second = Arrays.copyOfRange(bytes, cut, bytes.length);
      assertEquals(sent, read(kind.get(), first, second));
    }
  }

  private static Message randomAppend(Random random, List<Message> before) {
    Message last = before.isEmpty() ? null : before.get(before.size() - 1);
    boolean goesOn = last != null && random.nextInt(4) > 0;
    long term = goesOn ? last.term() : 1 + random.nextInt(5);
    long index = goesOn ? last.index() + last.entries().size() : random.nextInt(100);
    List<Entry> entries = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      byte[] data = new byte[random.nextInt(50)];
      random.nextBytes(data);
      EntryType type = random.nextInt(5) == 0 ? EntryType.CONF_CHANGE : EntryType.NORMAL;
      entries.add(new Entry(term, index + entries.size() + 1, type, data));
    }
    return append(term, goesOn ? term : random.nextInt(3), index, entries, random.nextInt(100));
  }

  /** Sets only the fields that a message of this type has, because others are not sent. */
  private static Message randomMessage(Random random) {
    long term = 1L + random.nextInt(100);
    long number = random.nextLong();
    return switch (random.nextInt(9)) {
      case 0 -> plain(MessageType.HEARTBEAT, term, 0, 0, random.nextInt(9), number);
      case 1 -> plain(MessageType.HEARTBEAT_REPLY, term, 0, 0, 0, number);
      case 2 -> plain(MessageType.APPEND_REPLY, term, 0, random.nextInt(1000), 0, 0);
      case 3 -> plain(MessageType.VOTE, term, 3, 8, 0, random.nextInt(2));
      case 4 -> plain(MessageType.PRE_VOTE, term, 3, 8, 0, 0);
      case 5 -> plain(MessageType.READ_INDEX, 0, 0, 0, 0, number);
      case 6 -> plain(MessageType.READ_INDEX_REPLY, term, 0, 55, 0, number);
      case 7 ->
          new Message(
              MessageType.SNAPSHOT,
              OTHER,
              SELF,
              term,
              0,
              0,
              List.of(),
              0,
              false,
              0,
              0,
              new SnapshotMetadata(
                  9,
                  2,
                  new Members(List.of(1L, OTHER), List.of(SELF), List.of(), List.of(), false)));
      default -> randomAppend(random, List.of());
    };
  }

  private static Message plain(
      MessageType type, long term, long logTerm, long index, long commit, long context) {
    return new Message(
        type, OTHER, SELF, term, logTerm, index, List.of(), commit, false, 0, context, null);
  }

  @Property(tries = 2000)
  void randomBytesAreReadOrEndTheStream(@ForAll long seed) {
    Random random = new Random(seed);
    ByteBuf out = Unpooled.buffer();
    boolean appends = random.nextBoolean();
    StreamFrames writer = appends ? new AppendFrames(OTHER, SELF) : new StreamFrames.Whole();
    writer.write(randomAppend(random, List.of()), out);
    byte[] bytes = ByteBufUtil.getBytes(out);
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    try {
      read(appends ? new AppendFrames(SELF, OTHER) : new StreamFrames.Whole(), bytes);
    } catch (DecoderException e) {
      assertTrue(e.getCause() instanceof IOException, e.toString());
    }
  }

  @Test
  void sendsOnlyMessageTypesThatEtcdKnows() {
    assertTrue(!RaftMessageCodec.knows(MessageType.PROPOSE_REFUSED));
    assertArrayEquals(
        hex("0803 1007 18f7edd7a7bfdefcf8f001 2002 2802 3008 4008"),
        RaftMessageCodec.write(
            new Message(
                MessageType.COMMIT, OTHER, SELF, 2, 2, 8, List.of(), 8, false, 0, 0, null)));
  }
}
