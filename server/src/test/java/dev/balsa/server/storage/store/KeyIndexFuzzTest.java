package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.RandomLife;
import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.fuzz.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * A key index file never keeps a store from opening. The changed files have correct checksums, so
 * that they reach the parser.
 */
class KeyIndexFuzzTest {

  private static final int HEADER_BYTES = 24;
  private static final int BLOCK_HEADER_BYTES = 9;

  private final AtomicInteger refused = new AtomicInteger();

  @Test
  void aMalformedIndexIsRefusedAndTheHistoryReadInstead() throws IOException {
    MemoryBackend backend = new MemoryBackend();
    try (Store store = Store.open(backend, StoreConfig.DEFAULT)) {
      RandomLife life = new RandomLife(7);
      for (int index = 1; index <= 80; index++) {
        store.beginBatch();
        life.step(store);
        store.commitBatch(index, 1);
      }
      store.flush();
      ByteArrayOutputStream image = new ByteArrayOutputStream();
      long revision = store.saveIndex(Channels.newChannel(image));
      int hash = store.view().hashKv(0).hash();
      Fuzz.run(
          3_000,
          fuzz -> {
            int before = refused.get();
            SavedIndex changed = saved(change(image.toByteArray(), fuzz));
            try (Store opened = Store.open(backend.crashed(), StoreConfig.DEFAULT, changed)) {
              assertEquals(revision, opened.view().revision());
              if (refused.get() > before) {
                assertEquals(hash, opened.view().hashKv(0).hash());
              }
            }
          });
    }
    assertTrue(refused.get() > 1_000, "refused " + refused);
  }

  private static byte[] change(byte[] image, Fuzz fuzz) {
    ByteBuffer in = ByteBuffer.wrap(image).position(HEADER_BYTES);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(image, 0, HEADER_BYTES);
    int chosen = fuzz.oneIn(2) ? 1 : 2 + fuzz.below(2);
    for (int number = 1; in.hasRemaining(); number++) {
      int start = in.position() + BLOCK_HEADER_BYTES;
      int end = start + in.getInt(in.position() + 1);
      byte[] payload = Arrays.copyOfRange(image, start, end);
      payload = number == chosen ? fuzz.mutate(payload) : payload;
      int length =
          number == chosen && fuzz.oneIn(20) ? Integer.MAX_VALUE >> fuzz.below(2) : payload.length;
      writeChecked(out, number, ByteBuffer.allocate(5).put(in.get()).putInt(length).array());
      writeChecked(out, number, payload);
      in.position(end + Integer.BYTES);
    }
    return out.toByteArray();
  }

  private static void writeChecked(ByteArrayOutputStream out, long block, byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(block).flip());
    crc.update(bytes);
    out.writeBytes(bytes);
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
  }

  private SavedIndex saved(byte[] image) {
    return new SavedIndex() {
      @Override
      public ReadableByteChannel open() {
        return Channels.newChannel(new ByteArrayInputStream(image));
      }

      @Override
      public void used(long savedRevision, long revision) {
        assertEquals(revision, savedRevision);
      }

      @Override
      public void refused(String reason) {
        refused.incrementAndGet();
      }
    };
  }
}
