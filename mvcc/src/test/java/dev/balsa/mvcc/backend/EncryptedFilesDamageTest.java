package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged, swapped and outdated files of an encrypted store. */
class EncryptedFilesDamageTest {

  private static final RocksConfig SMALL = new RocksConfig(64 << 10, 2, 1 << 20, 32);
  private static final int BLOCK_BYTES = 512;

  @TempDir Path root;

  private final Random random = new Random(36);
  private Path good;
  private Path damaged;
  private List<Path> tables;
  private List<String> content;

  @BeforeEach
  void write() throws IOException {
    good = root.resolve("good");
    damaged = root.resolve("damaged");
    try (Backend backend = open(good)) {
      for (int round = 0; round < 3; round++) {
        Batch batch = new Batch();
        for (int i = 0; i < 40; i++) {
          byte[] value = new byte[100];
          random.nextBytes(value);
          batch.put(Space.KEY, ByteBuffer.allocate(17).putLong(100 * round + i).array(), value);
          batch.put(Space.AUTH_USERS, new byte[] {(byte) (i % 10)}, value);
        }
        backend.write(batch);
        backend.flush();
      }
      content = content(backend);
    }
    try (Stream<Path> files = Files.list(good)) {
      tables = files.filter(file -> file.toString().endsWith(".sst")).sorted().toList();
    }
    assertTrue(tables.size() >= 4, tables::toString);
  }

  private static Backend open(Path directory) {
    return EncryptedBackend.open(() -> RocksBackend.open(directory, SMALL), TestCipher.settled(1));
  }

  private static List<String> content(Backend backend) {
    List<String> records = new ArrayList<>();
    for (Space space : Space.values()) {
      backend.scan(
          space,
          null,
          null,
          (key, value) -> records.add(space + Arrays.toString(key) + Arrays.toString(value)));
    }
    return records;
  }

  private interface Damage {
    void to(Path table) throws IOException;
  }

  /** Damages a copy of the store; then nothing else may be read than what was written. */
  private boolean isReported(Path table, Damage damage) throws IOException {
    Files.createDirectory(damaged);
    try (Stream<Path> files = Files.list(good)) {
      for (Path file : files.toList()) {
        Files.copy(file, damaged.resolve(file.getFileName()));
      }
    }
    damage.to(damaged.resolve(table.getFileName()));
    boolean reported = false;
    try (Backend backend = open(damaged)) {
      assertEquals(content, content(backend));
    } catch (MvccException e) {
      assertEquals(MvccException.Kind.CORRUPT, e.kind(), e::getMessage);
      reported = true;
    } finally {
      BackendContractTest.deleteTree(damaged);
    }
    return reported;
  }

  @Test
  void aTableReplacedByAnotherIsReported() throws IOException {
    for (Path table : tables) {
      for (Path other : tables) {
        if (!other.equals(table)) {
          Damage replaced =
              target -> Files.copy(other, target, StandardCopyOption.REPLACE_EXISTING);
          assertTrue(isReported(table, replaced), () -> other + " as " + table);
        }
      }
    }
  }

  @Test
  void changedCopiedAndMissingPartsOfTablesAreReportedOrHarmless() throws IOException {
    int reported = 0;
    for (int i = 0; i < 30; i++) {
      Path table = tables.get(random.nextInt(tables.size()));
      byte[] bytes = Files.readAllBytes(table);
      int blocks = bytes.length / BLOCK_BYTES;
      switch (i % 3) {
        case 0 -> bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        case 1 -> {
          int from = random.nextInt(blocks) * BLOCK_BYTES;
          System.arraycopy(bytes, from, bytes, random.nextInt(blocks) * BLOCK_BYTES, BLOCK_BYTES);
        }
        default -> bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
      }
      byte[] changed = bytes;
      reported += isReported(table, target -> Files.write(target, changed)) ? 1 : 0;
    }
    assertTrue(reported > 15, reported + " of 30 were reported");
  }
}
