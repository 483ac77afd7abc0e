package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RocksBackendTest {

  /** Size of index, properties and footer at the end of an SST file. */
  private static final int TABLE_END_BYTES = 1_000;

  @TempDir Path root;

  private Path filled() {
    Path directory = root.resolve("db");
    try (RocksBackend backend = RocksBackend.open(directory)) {
      Batch batch = new Batch();
      for (int i = 0; i < 2000; i++) {
        batch.put(Space.KEY, new byte[] {(byte) (i >> 8), (byte) i}, new byte[100]);
      }
      backend.write(batch);
    }
    return directory;
  }

  private static int countOf(Path directory) {
    try (RocksBackend backend = RocksBackend.open(directory)) {
      int[] count = {0};
      backend.scan(Space.KEY, null, null, (key, value) -> ++count[0] > 0);
      return count[0];
    }
  }

  private static Path tableFile(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
  }

  /** JNI encodes such a name differently from the file system. */
  @Test
  void aDirectoryMayHaveAnyName() throws IOException {
    assumeTrue(
        "UTF-8".equals(System.getProperty("sun.jnu.encoding")), "this JVM's locale has no UTF-8");
    root = Files.createDirectory(root.resolve("d\u00e4t\u00e4 \ud83d\ude00"));
    Path directory = filled();
    try (RocksBackend backend = RocksBackend.open(directory)) {
      backend.checkpoint(root.resolve("copy"));
      assertThrows(MvccException.class, () -> RocksBackend.open(directory));
      Batch batch = new Batch();
      batch.put(Space.KEY, new byte[3], new byte[1]);
      backend.write(batch);
    }
    assertEquals(2001, countOf(directory));
    assertEquals(2000, countOf(root.resolve("copy")));
    try (Stream<Path> files = Files.list(root)) {
      assertEquals(2, files.count());
    }
  }

  @Test
  void theSizeInUseIsKnownAfterARestart() {
    Path directory = filled();
    Path copy = root.resolve("copy");
    // The snapshot keeps the engine from removing the deleted records by itself.
    try (RocksBackend backend = RocksBackend.open(directory);
        BackendSnapshot before = backend.snapshot()) {
      Batch changes = new Batch();
      for (int i = 0; i < 200; i++) {
        changes.delete(Space.KEY, new byte[] {0, (byte) i});
      }
      backend.write(changes);
      backend.checkpoint(copy);
      assertEquals(100, before.get(Space.KEY, new byte[2]).length);
      assertEquals(2000, backend.storedRecords());
      assertTrue(backend.sizeInUseBytes(1800) < backend.sizeBytes());
    }
    try (RocksBackend backend = RocksBackend.openReadOnly(copy)) {
      assertEquals(2000, backend.storedRecords());
      assertEquals(Math.round(0.9 * backend.sizeBytes()), backend.sizeInUseBytes(1800));
    }
    try (RocksBackend backend = RocksBackend.open(copy)) {
      backend.defragment(1800);
      assertEquals(1800, backend.storedRecords());
      assertEquals(backend.sizeBytes(), backend.sizeInUseBytes(1800));
    }
  }

  @Test
  void aFlippedBitInATableIsReportedAndNeverServed() throws IOException {
    Path directory = filled();
    Path table = tableFile(directory);
    byte[] good = Files.readAllBytes(table);
    for (int at : new int[] {3, good.length / 3, good.length - 60}) {
      byte[] bad = good.clone();
      bad[at] ^= 0x10;
      Files.write(table, bad);
      MvccException e = assertThrows(MvccException.class, () -> countOf(directory), "byte " + at);
      assertEquals(Kind.CORRUPT, e.kind());
    }
  }

  @Test
  void aCheckThatIsFinishedAtOnceFindsDamageInALaterBlock() throws IOException {
    Path directory = root.resolve("db");
    try (RocksBackend backend = RocksBackend.open(directory)) {
      SplittableRandom random = new SplittableRandom(1);
      Batch batch = new Batch();
      byte[] value = new byte[2_000];
      for (int i = 0; i < 200; i++) {
        random.nextBytes(value);
        batch.put(Space.KEY, new byte[] {(byte) i}, value);
      }
      backend.write(batch);
    }
    Path table = tableFile(directory);
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length / 2] ^= 0x10;
    Files.write(table, bytes);
    try (RocksBackend backend = RocksBackend.openReadOnly(directory);
        FileCheck check = backend.checkFiles()) {
      assertEquals(Kind.CORRUPT, assertThrows(MvccException.class, check::finish).kind());
    }
  }

  @Test
  void damageIsNotTakenForAMissingVersionWhenSeveralAreReadAtOnce() throws IOException {
    Path directory = filled();
    Path table = tableFile(directory);
    byte[] bytes = Files.readAllBytes(table);
    bytes[3] ^= 0x10;
    Files.write(table, bytes);
    try (RocksBackend backend = RocksBackend.open(directory)) {
      List<byte[]> keys = List.of(new byte[] {7, 0}, new byte[] {0, 0});
      MvccException e = assertThrows(MvccException.class, () -> backend.getVersions(keys));
      assertEquals(Kind.CORRUPT, e.kind());
    }
  }

  @Test
  void everyFlippedBitThatKeepsATableFromBeingOpenedIsBlamedOnThatTable() throws IOException {
    flipBitsAtTheEndOfATable(17);
  }

  @Test
  @Tag("extended")
  void soIsAFlippedBitInEveryThirdByte() throws IOException {
    flipBitsAtTheEndOfATable(3);
  }

  private void flipBitsAtTheEndOfATable(int step) throws IOException {
    Path directory = filled();
    Path table = tableFile(directory);
    byte[] good = Files.readAllBytes(table);
    int refused = 0;
    for (int at = good.length - TABLE_END_BYTES; at < good.length; at += step) {
      byte[] bad = good.clone();
      bad[at] ^= 0x10;
      Files.write(table, bad);
      try (RocksBackend backend = RocksBackend.open(directory)) {
        assertTrue(backend.sizeBytes() > 0);
      } catch (MvccException e) {
        refused++;
        assertEquals(Kind.CORRUPT, e.kind());
        assertTrue(e.getMessage().contains(table.toString()), "byte " + at + ": " + e.getMessage());
        assertTrue(e.getMessage().matches(".*offset \\d+.*"), e.getMessage());
      }
    }
    assertTrue(refused > TABLE_END_BYTES / step / 2, refused + " were noticed when it was opened");
  }

  @Test
  void aMissingTableIsRefused() throws IOException {
    Path directory = filled();
    Files.delete(tableFile(directory));
    MvccException e = assertThrows(MvccException.class, () -> RocksBackend.open(directory));
    assertTrue(e.kind() == Kind.CORRUPT || e.kind() == Kind.STORAGE, e.getMessage());
  }

  @Test
  void aFlippedBitInTheNameOfTheManifestIsBlamedOnTheFileThatHoldsTheName() throws IOException {
    Path directory = filled();
    Path current = directory.resolve("CURRENT");
    byte[] good = Files.readAllBytes(current);
    for (int at = 0; at < good.length; at++) {
      byte[] bad = good.clone();
      bad[at] ^= 1;
      Files.write(current, bad);
      MvccException e = assertThrows(MvccException.class, () -> RocksBackend.open(directory));
      assertEquals(Kind.CORRUPT, e.kind(), e.getMessage());
      assertTrue(e.getMessage().contains("CURRENT"), e.getMessage());
    }
  }

  @Test
  void everyFlippedBitOfTheManifestIsFoundBeforeTheEngineReadsIt() throws IOException {
    Path directory = filled();
    Path manifest;
    try (Stream<Path> files = Files.list(directory)) {
      manifest =
          files
              .filter(file -> file.getFileName().toString().startsWith("MANIFEST"))
              .findFirst()
              .orElseThrow();
    }
    byte[] good = Files.readAllBytes(manifest);
    ManifestCheck.check(directory);
    for (int bit = 0; bit < good.length * Byte.SIZE; bit++) {
      byte[] bad = good.clone();
      bad[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      Files.write(manifest, bad);
      MvccException e =
          assertThrows(MvccException.class, () -> ManifestCheck.check(directory), "bit " + bit);
      assertEquals(Kind.CORRUPT, e.kind());
      assertTrue(e.getMessage().contains(manifest + " is damaged at offset"), e.getMessage());
    }
    Files.write(manifest, Arrays.copyOf(good, good.length - 1));
    ManifestCheck.check(directory); // torn by a crash
    // The type of the first record, changed to one that the engine reads as a record with a longer
    // header.
    byte[] endless = good.clone();
    endless[6] ^= 0x0a;
    Files.write(manifest, endless);
    MvccException e = assertThrows(MvccException.class, () -> RocksBackend.open(directory));
    assertTrue(e.getMessage().contains("unknown record type 11"), e.getMessage());
  }

  @Test
  void aDirectoryWithUnknownColumnFamiliesIsRefusedAsNewer() throws RocksDBException {
    Path directory = filled();
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions options = new DBOptions().setCreateMissingColumnFamilies(true);
        RocksDB newer =
            RocksDB.open(
                options,
                directory.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY),
                    new ColumnFamilyDescriptor(new byte[] {'k', 'e', 'y'}),
                    new ColumnFamilyDescriptor(new byte[] {'n', 'e', 'w'})),
                handles)) {
      assertTrue(newer.isOwningHandle());
      handles.forEach(ColumnFamilyHandle::close);
    }
    MvccException e = assertThrows(MvccException.class, () -> RocksBackend.open(directory));
    assertEquals(Kind.NEWER_FORMAT, e.kind());
  }

  @Test
  void aDirectoryThatIsOpenElsewhereIsRefused() {
    Path directory = filled();
    try (RocksBackend first = RocksBackend.open(directory)) {
      MvccException e = assertThrows(MvccException.class, () -> RocksBackend.open(directory));
      assertTrue(e.getMessage().contains("locked by another process"), e.getMessage());
      assertTrue(first.sizeBytes() > 0);
    }
  }

  @Test
  void everyNativeObjectIsReleasedByClosing() {
    RocksBackend backend = RocksBackend.open(root.resolve("db"));
    RocksOptions options = backend.options();
    backend.close();
    backend.close();
    assertFalse(options.database.isOwningHandle());
    assertFalse(options.history.isOwningHandle());
    assertFalse(options.small.isOwningHandle());
    assertFalse(options.write.isOwningHandle());
    assertFalse(options.read.isOwningHandle());
    assertFalse(options.fullScan.isOwningHandle());
    assertFalse(options.flush.isOwningHandle());
    assertFalse(backend.isOwningAnything());
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void openingAndClosingLeavesNoFilesAndNoThreadsBehind() throws IOException {
    for (int i = 0; i < 3; i++) {
      RocksBackend.open(root.resolve("warm" + i)).close();
    }
    long files = entriesOf("/proc/self/fd");
    long threads = entriesOf("/proc/self/task");
    for (int i = 0; i < 20; i++) {
      RocksBackend.open(root.resolve("db" + i)).close();
    }
    assertTrue(entriesOf("/proc/self/fd") <= files + 1);
    assertTrue(entriesOf("/proc/self/task") <= threads + 2);
  }

  /** Number of entries of a directory that exists only on Linux; 0 elsewhere. */
  private static long entriesOf(String directory) throws IOException {
    Path path = Path.of(directory);
    if (!Files.isDirectory(path)) {
      return 0;
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.count();
    }
  }

  @Test
  void readsDuringCloseSucceedOrFailAsClosed() throws InterruptedException {
    RocksBackend backend = RocksBackend.open(root.resolve("db"));
    Batch batch = new Batch();
    batch.put(Space.KEY, new byte[] {1}, new byte[] {2});
    backend.write(batch);
    AtomicReference<Throwable> end = new AtomicReference<>();
    CountDownLatch reading = new CountDownLatch(1000);
    Thread reader =
        new Thread(
            () -> {
              try {
                while (true) {
                  assertEquals(1, backend.get(Space.KEY, new byte[] {1}).length);
                  reading.countDown();
                }
              } catch (Throwable t) {
                end.set(t);
              }
            });
    reader.start();
    reading.await();
    backend.close();
    reader.join();
    assertEquals(Kind.CLOSED, ((MvccException) end.get()).kind());
  }
}
