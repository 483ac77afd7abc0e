package dev.balsa.server.state.history;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.RequestHeader;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EntryTimeTest {

  private static final long SECOND = 3_000_000_000L;

  @Test
  void aReaderThatIgnoresTheTimestampDecodesTheSameRequest() throws Exception {
    byte[] plain = put("key", "value").toByteArray();
    InternalRaftRequest read = InternalRaftRequest.parseFrom(EntryTime.with(plain, SECOND));
    assertEquals("value", read.getPut().getValue().toStringUtf8());
    assertEquals(7, read.getHeader().getID());
  }

  @Test
  void theLastTimestampWins() {
    byte[] plain = put("key", "value").toByteArray();
    assertEquals(0, EntryTime.of(plain));
    byte[] once = EntryTime.with(plain, 5);
    assertEquals(5, EntryTime.of(once));
    assertEquals(SECOND, EntryTime.of(EntryTime.with(once, SECOND)));
    assertArrayEquals(plain, Arrays.copyOf(once, plain.length));
  }

  @Test
  void doesNotMistakeAValueForATimestamp() {
    byte[] time = EntryTime.with(new byte[0], SECOND);
    InternalRaftRequest request =
        InternalRaftRequest.newBuilder()
            .setPut(PutRequest.newBuilder().setValue(ByteString.copyFrom(time)))
            .build();
    assertEquals(0, EntryTime.of(request.toByteArray()));
  }

  @Test
  void toleratesArbitraryBytes() {
    for (long seed = 1; seed <= 20_000; seed++) {
      Random random = new Random(seed);
      byte[] any = new byte[random.nextInt(30)];
      random.nextBytes(any);
      assertEquals(0, EntryTime.of(any), "seed " + seed);
      EntryTime.of(EntryTime.with(any, SECOND)); // must not throw, whatever the bytes look like
    }
  }

  private static InternalRaftRequest put(String key, String value) {
    return InternalRaftRequest.newBuilder()
        .setPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value)))
        .setHeader(RequestHeader.newBuilder().setID(7))
        .build();
  }
}
