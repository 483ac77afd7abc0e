package dev.balsa.server.api.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A list that turns out to be too long for one piece. */
class KvPiecesTest {

  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 5_000;
  private static final int MOST_BYTES = KEYS / 10 * 9 * VALUE_BYTES;

  private int reads;

  @AutoClose
  private final Store store =
      Store.open(
          new ForwardingBackend(new MemoryBackend()) {
            @Override
            public byte[] get(Space space, byte[] key) {
              reads++;
              return super.get(space, key);
            }
          },
          new StoreConfig(4, 1, records -> {}));

  @BeforeEach
  void fill() {
    store.beginBatch();
    for (int i = 1; i <= KEYS; i++) {
      byte[] key = ByteBuffer.allocate(4).putInt(i).array();
      var unused = store.apply(Op.Put.of(key, new byte[i % 7 == 0 ? i : VALUE_BYTES + i]));
    }
    store.commitBatch(1, 1);
    reads = 0;
  }

  private Response list(long limit, long wholeBytes) {
    try (ResultReader reader =
        store.view().read(Op.Range.page(KeyRange.from(new byte[1]), 0, limit))) {
      return KvResponses.read(ResponseHeaderBytes.inner(1), reader, wholeBytes, 0);
    }
  }

  private static byte[] sent(PiecewiseMessage message) {
    long size = PiecewiseMessage.UNMEASURED;
    while (size == PiecewiseMessage.UNMEASURED) {
      size = message.measure(Long.MAX_VALUE);
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    while (all.size() < size) {
      byte[] piece = message.next().toByteArray();
      assertTrue(piece.length > 0 && piece.length < 2 * PiecewiseMessage.PIECE_BYTES);
      all.writeBytes(piece);
    }
    assertEquals(size, all.size());
    return all.toByteArray();
  }

  @ParameterizedTest
  @CsvSource({"0, 1, false", "0, 3000000, false", "900, 3000000, false", "900, 3000000, true"})
  void hasTheBytesOfTheWholeResponse(long limit, long wholeBytes, boolean drops) {
    try (PiecewiseMessage message = (PiecewiseMessage) list(limit, wholeBytes)) {
      if (drops) {
        message.dropReadAhead();
      }
      assertArrayEquals(((WireMessage) list(limit, Long.MAX_VALUE)).toByteArray(), sent(message));
    }
  }

  @Test
  void doesNotReadItsStartAgain() {
    try (PiecewiseMessage message = (PiecewiseMessage) list(0, MOST_BYTES)) {
      assertTrue(sent(message).length > MOST_BYTES);
      assertTrue(reads < KEYS * 3 / 2, reads + " reads");
    }
  }

  @Test
  void itsStartCountsAsMemoryUnlessItIsDropped() {
    try (PiecewiseMessage message = (PiecewiseMessage) list(0, MOST_BYTES)) {
      long withStart = message.memoryBytes();
      message.dropReadAhead();
      assertTrue(withStart - message.memoryBytes() >= MOST_BYTES);
    }
  }
}
