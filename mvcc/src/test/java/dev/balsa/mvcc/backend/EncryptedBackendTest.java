package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Reencryption.Progress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an {@link EncryptedBackend} stores, and how it changes between keys and plain text. */
class EncryptedBackendTest {

  private static final RocksConfig SMALL = new RocksConfig(64 << 10, 2, 1 << 20, 32);
  private static final String MARK = "mark-7c1f";

  @TempDir Path root;

  /** The forms that a store can have are 0 for plain text, otherwise the id of its key. */
  @Property(tries = 1, shrinking = ShrinkingMode.OFF)
  void contentStaysTheSameWhileEncryptionIsEnabledRekeyedAndDisabledWithCrashesInBetween(
      @ForAll long seed) throws IOException {
    Random random = new Random(seed);
    Path directory = Files.createTempDirectory("balsa-encrypted");
    int form = 0;
    List<Map<Space, Map<String, String>>> possible = new ArrayList<>();
    possible.add(content(new MemoryBackend()));
    try {
      for (int change = 0; change < 4; change++) {
        int wanted = random.nextInt(3);
        boolean done = wanted == form;
        do {
          TestCipher cipher = cipher(form, wanted);
          Backend backend = open(directory, cipher);
          Map<Space, Map<String, String>> found = content(backend);
          assertTrue(possible.contains(found), "the content after a start");
          MemoryBackend expected = copyOf(found);
          possible.clear();
          possible.add(found);
          for (int round = random.nextInt(6); round >= 0; round--) {
            Batch batch = randomBatch(random);
            expected.write(batch);
            backend.write(batch);
            if (backend instanceof EncryptedBackend encrypted && random.nextInt(3) > 0) {
              Progress progress = encrypted.reencryption().step();
              done |= progress == Progress.DONE;
              assertEquals(progress == Progress.DONE, done);
            }
            same(expected, backend);
            possible.add(content(expected));
          }
          if (random.nextBoolean() || done) {
            backend.close();
            possible.subList(0, possible.size() - 1).clear();
          } else {
            backend.discard(); // a crash: a number of the last batches is lost
          }
          if (done) {
            form = wanted;
          }
        } while (!done);
        assertEquals(form != 0, isMarkedEncrypted(directory));
      }
    } finally {
      BackendContractTest.deleteTree(directory);
    }
  }

  private static Map<Space, Map<String, String>> content(Backend backend) {
    Map<Space, Map<String, String>> content = new EnumMap<>(Space.class);
    for (Space space : Space.values()) {
      content.put(space, records(backend, space));
    }
    return content;
  }

  private static MemoryBackend copyOf(Map<Space, Map<String, String>> content) {
    MemoryBackend copy = new MemoryBackend();
    Batch batch = new Batch();
    HexFormat hex = HexFormat.of();
    content.forEach(
        (space, records) ->
            records.forEach((k, v) -> batch.put(space, hex.parseHex(k), hex.parseHex(v))));
    copy.write(batch);
    return copy;
  }

  /** The cipher that turns one form of a store into another; null for plain text. */
  private static TestCipher cipher(int form, int wanted) {
    if (form == wanted) {
      return form == 0 ? null : TestCipher.settled(form);
    }
    if (wanted == 0) {
      return TestCipher.disabling(form);
    }
    return form == 0 ? TestCipher.enabling(wanted) : TestCipher.changing(form, wanted);
  }

  private static Backend open(Path directory, TestCipher cipher) {
    return cipher == null
        ? RocksBackend.open(directory, SMALL)
        : EncryptedBackend.open(() -> RocksBackend.open(directory, SMALL), cipher);
  }

  private static boolean isMarkedEncrypted(Path directory) {
    try (Backend raw = RocksBackend.openReadOnly(directory)) {
      byte[] format = raw.get(Space.META, ascii("balsaFormat"));
      return format != null && format[0] == '2';
    }
  }

  /** Versions are protobuf messages, and names in META do not start with a zero byte. */
  private static Batch randomBatch(Random random) {
    Batch batch = new Batch();
    batch.put(Space.META, ascii("balsaFormat"), ascii("1"));
    for (int i = random.nextInt(12); i >= 0; i--) {
      Space space = Space.of(random.nextInt(Space.count()));
      byte[] key = {(byte) (1 + random.nextInt(9))};
      if (space == Space.KEY) {
        key = ByteBuffer.allocate(17).putLong(1 + random.nextInt(20)).array();
      }
      if (random.nextInt(4) == 0) {
        batch.delete(space, key);
      } else {
        byte[] value = new byte[random.nextInt(10) == 0 ? 9000 : random.nextInt(80)];
        random.nextBytes(value);
        if (value.length > 0) {
          value[0] = 10;
        }
        batch.put(space, key, value);
      }
    }
    return batch;
  }

  private static void same(Backend expected, Backend backend) {
    try (BackendSnapshot snapshot = backend.snapshot()) {
      for (Space space : Space.values()) {
        Map<String, String> records = records(expected, space);
        assertEquals(records, records(backend, space), space::toString);
        assertEquals(records, records(snapshot, space), space::toString);
        byte[] key = {3};
        assertArrayEquals(expected.get(space, key), backend.get(space, key));
        assertArrayEquals(expected.get(space, key), snapshot.get(space, key));
      }
    }
  }

  private static Map<String, String> records(Backend backend, Space space) {
    Map<String, String> records = new TreeMap<>();
    backend.scan(space, null, null, (key, value) -> records.put(hex(key), hex(value)) == null);
    return records;
  }

  private static Map<String, String> records(BackendSnapshot snapshot, Space space) {
    Map<String, String> records = new TreeMap<>();
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(space)) {
      while (cursor.next()) {
        assertEquals(cursor.value().length, cursor.valueLength());
        records.put(hex(cursor.key()), hex(cursor.value()));
      }
    }
    return records;
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static Batch marked() {
    Batch batch = new Batch();
    batch.put(Space.META, ascii("balsaFormat"), ascii("1"));
    for (Space space : Space.values()) {
      for (int i = 0; i < 50; i++) {
        byte[] key = ascii(space == Space.META ? "name" + i : MARK + i);
        if (space == Space.KEY) {
          key = ByteBuffer.allocate(17).putLong(1 + i).array();
        }
        batch.put(space, key, ascii("\n" + MARK + space + i));
      }
    }
    return batch;
  }

  @Test
  void noFileOfAnEncryptedStoreContainsNamesOrValues() throws IOException {
    try (Backend backend = open(root, TestCipher.settled(1))) {
      backend.write(marked());
      backend.flush();
      assertEquals(List.of(), marksIn(root));
      backend.checkpoint(root.resolve("copy"));
    }
    assertEquals(List.of(), marksIn(root));
  }

  @Test
  void whenEncryptionHasBeenEnabledNoFileContainsNamesOrValuesAnyMore() throws IOException {
    try (Backend plain = open(root, null)) {
      plain.write(marked());
    }
    assertFalse(marksIn(root).isEmpty());
    TestCipher cipher = TestCipher.enabling(1);
    try (EncryptedBackend backend =
        EncryptedBackend.open(() -> RocksBackend.open(root, SMALL), cipher)) {
      BackendSnapshot old = backend.snapshot();
      for (int i = 0; i < 5; i++) {
        backend.reencryption().step();
      }
      assertEquals(Progress.WAITING, backend.reencryption().progress());
      assertFalse(cipher.isSettled());
      old.close();
      assertEquals(Progress.DONE, backend.reencryption().step());
      assertTrue(cipher.isSettled());
      assertEquals(List.of(), marksIn(root));
      assertEquals(50, records(backend, Space.KEY).size());
    }
    assertEquals(List.of(), marksIn(root));
  }

  private static List<String> marksIn(Path directory) throws IOException {
    List<String> marked = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (content.contains(MARK)) {
          marked.add(file.getFileName().toString());
        }
      }
    }
    return marked;
  }

  @Test
  @SuppressWarnings("ReferenceEquality")
  void everyChangedOrMovedRecordIsReportedAsDamage() {
    MemoryBackend raw = new MemoryBackend();
    EncryptedBackend backend = EncryptedBackend.open(() -> raw, TestCipher.settled(1));
    Batch batch = new Batch();
    for (int i = 1; i <= 2; i++) {
      for (int sub = 0; sub < 2; sub++) {
        byte[] key = ByteBuffer.allocate(17).putLong(i).put((byte) '_').putLong(sub).array();
        batch.put(Space.KEY, key, ascii("\nvalue" + i + sub));
      }
      batch.put(Space.META, ascii("term" + i), ascii("" + i));
      batch.put(Space.AUTH_USERS, ascii("user" + i), ascii("password" + i));
    }
    backend.write(batch);
    for (Space space : List.of(Space.KEY, Space.META)) {
      Map<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);
      raw.scan(space, null, null, (key, value) -> records.put(key, value) == null);
      records.forEach(
          (key, value) -> {
            for (int bit = 0; bit < value.length * 8; bit++) {
              byte[] changed = value.clone();
              changed[bit / 8] ^= (byte) (1 << bit % 8);
              assertDamaged(raw, backend, space, key, changed);
            }
            for (int length = 0; length < value.length; length++) {
              assertDamaged(raw, backend, space, key, Arrays.copyOf(value, length));
            }
            records.forEach(
                (otherKey, other) -> {
                  if (otherKey != key) {
                    assertDamaged(raw, backend, space, key, other);
                  }
                });
            put(raw, space, key, value);
          });
    }
    assertEquals(2, records(backend, Space.AUTH_USERS).size());
  }

  private static void assertDamaged(
      Backend raw, Backend backend, Space space, byte[] key, byte[] value) {
    put(raw, space, key, value);
    MvccException e =
        assertThrows(
            MvccException.class,
            () -> {
              for (Space each : Space.values()) {
                records(backend, each);
              }
              StoreDigest.verify(raw, new RecordCodec(TestCipher.settled(1)));
            });
    assertEquals(Kind.CORRUPT, e.kind());
  }

  private static void put(Backend raw, Space space, byte[] key, byte[] value) {
    Batch batch = new Batch();
    batch.put(space, key, value);
    raw.write(batch);
  }
}
