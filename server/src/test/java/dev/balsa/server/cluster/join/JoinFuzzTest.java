package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.balsa.server.cluster.join.JoinProto.Envelope;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.fuzz.Fuzz;
import dev.balsa.server.fuzz.RandomMessages;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No join file, request or reply ends an empty member with anything but a stated reason. */
class JoinFuzzTest {

  private static final Path WAL = Path.of("/data/member/wal");
  private static final String CLUSTER = "fuzzed";
  private static final List<String> URLS =
      List.of("http://m1:2380", "http://m2:2380", "http://m3:2380");
  static final JoinConfig CONFIG =
      new JoinConfig(
          CLUSTER,
          "m1",
          URLS.subList(0, 1),
          "",
          3,
          false,
          0,
          true,
          false,
          10_000_000_000L,
          1_000_000_000L,
          JoinSecret.NONE,
          false,
          false,
          false,
          Path.of("/data"),
          WAL);

  @Test
  void aChangedJoinFileIsCalledDamaged() {
    Fuzz.run(
        2_000,
        fuzz -> {
          Disk disk = new MemoryDisk();
          Stored.Builder stored = new RandomMessages(fuzz).fill(Stored.newBuilder());
          JoinFile.open(disk, WAL, true).write(stored.setFounderId(1));
          try (DiskFile file = disk.open(WAL.resolve("join"), Disk.Access.WRITE)) {
            ByteBuffer valid = ByteBuffer.allocate((int) file.sizeBytes());
            file.read(valid, 0);
            byte[] changed = fuzz.mutate(valid.array());
            file.resize(0);
            file.write(ByteBuffer.wrap(changed), 0);
            try {
              assertEquals(stored.build(), JoinFile.open(disk, WAL, true).content());
            } catch (IOException e) {
              assertTrue(
                  !Arrays.equals(valid.array(), changed) && e.getMessage().contains("damaged"),
                  e::toString);
            }
          }
        });
  }

  @Test
  @Tag("extended")
  void anEmptyMemberAnswersEveryRequestAndSurvivesEveryReply() {
    try (LogTap log =
        new LogTap("dev.balsa.server.cluster.join", line -> line.getLevel().getName())) {
      Fuzz.run(300, JoinFuzzTest::exchangeRandomMessages);
      assertTrue(log.lines.stream().noneMatch("SEVERE"::equals), "an error was logged");
    }
  }

  private static void exchangeRandomMessages(Fuzz fuzz) throws Exception {
    ManualEnvironment environment = new ManualEnvironment(new MemoryDisk(), fuzz.below(1_000));
    List<byte[]> replies = new ArrayList<>();
    try (Joiner joiner =
        Joiner.start(CONFIG, environment, new RandomPeers(fuzz), Backups.NONE, JoinRules.SAFE)) {
      int requests = 0;
      for (; requests < 20 && !joiner.outcome().isDone(); requests++) {
        Request.Builder request = new RandomMessages(fuzz).fill(Request.newBuilder());
        request.getFromBuilder().setClusterName(CLUSTER);
        joiner.handle(seal(request.build(), fuzz), replies::add, Assertions::fail);
        environment.advance(100_000_000);
        for (int turn = 0; turn < 5 || (turn < 200 && replies.size() <= requests); turn++) {
          environment.step();
        }
      }
      Throwable failure = joiner.outcome().handle((identity, cause) -> cause).getNow(null);
      if (failure == null) {
        assertEquals(requests, replies.size());
      } else if (!(failure instanceof IOException)) {
        throw new AssertionError(failure);
      }
    }
  }

  private static byte[] seal(MessageLite body, Fuzz fuzz) {
    byte[] bytes = Envelope.newBuilder().setBody(body.toByteString()).build().toByteArray();
    return fuzz.oneIn(5) ? fuzz.mutate(bytes) : bytes;
  }

  private record RandomPeers(Fuzz fuzz) implements JoinNetwork {

    @Override
    public void resolve(Consumer<Resolution> whenDone) {
      whenDone.accept(new Resolution(URLS, List.of()));
    }

    @Override
    public void call(
        String url,
        byte[] request,
        long timeoutMillis,
        Consumer<byte[]> onReply,
        Consumer<String> onFailure) {
      Reply.Builder reply = new RandomMessages(fuzz).fill(Reply.newBuilder());
      reply.getFromBuilder().setClusterName(CLUSTER);
      onReply.accept(seal(reply.build(), fuzz));
    }
  }
}
