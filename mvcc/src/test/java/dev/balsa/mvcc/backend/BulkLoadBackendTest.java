package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A history that was written straight into table files is like any other. */
class BulkLoadBackendTest {

  private static final long SEED = Long.getLong("bulk.seed", 20261229L);
  private static final int FILE_BYTES = 128 << 10;

  @TempDir Path directory;

  private Backend loading() {
    RocksConfig small = new RocksConfig(FILE_BYTES, 2, 1 << 20, 64);
    return BulkLoadBackend.open(directory, small, 64 << 20, task -> new Thread(task).start());
  }

  private static Backend open(Supplier<Backend> raw, boolean encrypted) {
    return encrypted ? EncryptedBackend.open(raw, TestCipher.settled(1)) : raw.get();
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /** Some values are empty, and some larger than a file. */
  private static void fill(Backend backend) {
    Random random = new Random(SEED);
    for (int i = 0; i < 500; i++) {
      byte[] value = new byte[i % 200 == 0 ? 2 * FILE_BYTES : i % 7 * random.nextInt(500)];
      random.nextBytes(value);
      Batch batch = new Batch();
      batch.put(Space.KEY, key(i), value);
      batch.put(Space.LEASE, key(random.nextInt(20)), key(i));
      batch.delete(Space.LEASE, key(random.nextInt(20)));
      backend.write(batch);
    }
  }

  private static List<ByteBuffer> content(Backend backend) {
    List<ByteBuffer> all = new ArrayList<>();
    for (Space space : List.of(Space.KEY, Space.LEASE)) {
      backend.scan(
          space, null, null, (k, v) -> all.addAll(List.of(ByteBuffer.wrap(k), ByteBuffer.wrap(v))));
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theContentIsThatOfOrdinaryWrites(boolean encrypted) throws IOException {
    try (Backend backend = open(this::loading, encrypted)) {
      fill(backend);
    }
    try (Backend model = new MemoryBackend();
        Backend backend = open(() -> RocksBackend.open(directory), encrypted);
        FileCheck check = backend.checkFiles()) {
      fill(model);
      assertEquals(content(model), content(backend), "seed " + SEED);
      check.finish();
    }
    assertTrue(Stream.of(directory.toFile().list()).noneMatch(name -> name.startsWith("loading")));
  }

  @Test
  void laterWritesReplaceLoadedRecords() {
    try (Backend backend = loading()) {
      fill(backend);
      Batch batch = new Batch();
      batch.delete(Space.KEY, key(499));
      batch.put(Space.KEY, key(1), key(42));
      backend.write(batch);
      backend.purge(true);
      assertNull(backend.get(Space.KEY, key(499)));
      assertArrayEquals(key(42), backend.get(Space.KEY, key(1)));
    }
  }

  @Test
  void aFileThatCannotBeWrittenFailsTheLoadAndTheClose() throws IOException {
    Files.createDirectory(directory.resolve("loading-1"));
    Backend backend = open(this::loading, true);
    MvccException failure =
        assertThrows(
            MvccException.class,
            () -> {
              fill(backend);
              backend.flush();
            });
    assertEquals(MvccException.Kind.STORAGE, failure.kind());
    assertThrows(MvccException.class, backend::close);
    RocksBackend.open(directory).close(); // it has released the lock
  }
}
