package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.mvcc.MvccException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The content of an encrypted store travels as a log file of RocksDB. */
class ContentLogTest {

  @TempDir Path root;

  private final MemoryBackend stored = new MemoryBackend();
  private final Backend source = EncryptedBackend.open(() -> stored, TestCipher.settled(1));
  private byte[] log;

  @BeforeEach
  void write() {
    Random random = new Random(7);
    Batch batch = new Batch();
    for (int i = 0; i < 3_000; i++) {
      byte[] value = new byte[i % 500 == 0 ? 100_000 : random.nextInt(300)];
      random.nextBytes(value);
      Space space = i % 3 == 0 ? Space.of(i / 3 % Space.count()) : Space.KEY;
      batch.put(space, ByteBuffer.allocate(17).putLong(1 + i).array(), value);
    }
    source.write(batch);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ContentLog content = new ContentLog(source.snapshot())) {
      for (byte[] part = content.next(); part != null; part = content.next()) {
        bytes.writeBytes(part);
      }
      assertEquals(content.sizeBytes(), bytes.size());
    }
    log = bytes.toByteArray();
  }

  @Test
  void rocksDbReplaysTheLogOnOpen() throws IOException {
    try (Backend empty = RocksBackend.open(root)) {
      assertEquals(List.of(), records(empty));
    }
    try (Stream<Path> files = Files.list(root)) {
      Path newest =
          files.filter(file -> file.toString().endsWith(".log")).max(Path::compareTo).get();
      Files.write(newest, log);
    }
    for (int start = 0; start < 2; start++) {
      try (Backend copy = RocksBackend.open(root)) {
        assertEquals(records(source), records(copy));
      }
    }
  }

  @Test
  void anotherBackendReadsTheLogIncrementally() {
    Backend target = EncryptedBackend.open(MemoryBackend::new, TestCipher.settled(2));
    read(log, target);
    assertEquals(records(source), records(target));
  }

  private static void read(byte[] bytes, Backend target) {
    ContentLogReader reader = new ContentLogReader(target);
    for (int from = 0; from < bytes.length; from += 50_001) {
      reader.write(
          ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, Math.min(from + 50_001, bytes.length))));
    }
    reader.finish();
  }

  @Test
  void damageIsReported() {
    Random random = new Random(8);
    for (int i = 0; i < 50; i++) {
      byte[] damaged = log.clone();
      damaged[random.nextInt(log.length)] ^= (byte) (1 << random.nextInt(8));
      assertThrows(MvccException.class, () -> read(damaged, new MemoryBackend()));
    }
  }

  private static List<String> records(Backend backend) {
    List<String> records = new ArrayList<>();
    for (Space space : Space.values()) {
      backend.scan(
          space,
          null,
          null,
          (key, value) -> records.add(space + Arrays.toString(key) + Arrays.hashCode(value)));
    }
    return records;
  }
}
