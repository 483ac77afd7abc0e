package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Reencryption;
import dev.balsa.mvcc.backend.Reencryption.Progress;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store of a member that encrypts its data. */
class EncryptedStoreDirectoryTest {

  private static final String MARK = "mark-36f0";
  private static final int LAST = 200;

  @TempDir Path root;

  private final List<StoreDirectory> open = new ArrayList<>();
  private Map<Setting<String>, String> none;
  private Map<Setting<String>, String> enabled;
  private Map<Setting<String>, String> disabling;

  @BeforeEach
  void makeKey() throws IOException {
    String key = Files.writeString(root.resolve("key"), "ab".repeat(32)).toString();
    none = Map.of();
    enabled = Map.of(EncryptionSettings.KEY_FILE, key);
    disabling = Map.of(EncryptionSettings.PREVIOUS_KEY_FILE, key);
  }

  @AfterEach
  void close() {
    open.forEach(StoreDirectory::close);
  }

  private StoreDirectory member(String name, Map<Setting<String>, String> settings)
      throws IOException {
    BalsaConfig.Builder config =
        BalsaConfig.builder().set(MemberSettings.DATA_DIR, root.resolve(name).toString());
    settings.forEach(config::set);
    BalsaConfig built = config.build();
    DataEncryption encryption = new DataEncryption(built, new FileDisk());
    encryption.unlock(new Random(1));
    encryption.begin();
    StoreDirectory directory = new StoreDirectory(built, encryption);
    open.add(directory);
    return directory;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void fill(Store store) {
    for (int index = 1; index <= LAST; index++) {
      store.beginBatch();
      if (index == 1) {
        store.putAux(Space.AUTH_USERS, bytes(MARK + "user"), bytes(MARK + "password"));
        store.grantLease(7, 600);
      }
      store.apply(Op.Put.of(bytes(MARK + "key" + index % 50), bytes(MARK + "value" + index)));
      store.commitBatch(index, 3);
    }
  }

  private List<String> marks(String name) throws IOException {
    List<String> marked = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root.resolve(name))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(MARK)) {
          marked.add(root.relativize(file).toString());
        }
      }
    }
    return marked;
  }

  private PreparedStore transfer(StoreLocation.Outgoing copy, StoreDirectory to, String name)
      throws IOException {
    try (copy;
        StoreLocation.Incoming incoming = to.receive(copy.mark(), copy.sizeBytes())) {
      long bytes = 0;
      for (byte[] part = copy.next(10_000); part != null; part = copy.next(10_000)) {
        incoming.write(part);
        bytes += part.length;
        assertTrue(name.isEmpty() || marks(name).isEmpty());
      }
      assertEquals(copy.sizeBytes(), bytes);
      return incoming.finish();
    }
  }

  @Test
  void encryptedAndPlainMembersSendEachOtherTheirStores() throws IOException {
    StoreDirectory plain = member("plain", none);
    Store plainStore = plain.open(0);
    fill(plainStore);
    StoreDirectory encrypted = member("encrypted", enabled);
    Store encryptedStore = encrypted.open(0);
    // Files in plain text are refused, and the next attempt sends records.
    assertThrows(IOException.class, () -> transfer(plain.copy(), encrypted, "encrypted"));
    encryptedStore.install(transfer(plain.copyRecords(), encrypted, "encrypted"));
    encrypted.installed();
    assertEquals(plainStore.view().hashKv(0), encryptedStore.view().hashKv(0));
    assertEquals(plainStore.view().stateHash(), encryptedStore.view().stateHash());
    StoreDirectory third = member("third", none);
    Store thirdStore = third.open(0);
    thirdStore.install(transfer(encrypted.copy(), third, ""));
    third.installed();
    assertEquals(plainStore.view().hashKv(0), thirdStore.view().hashKv(0));
    encryptedStore.flush();
    assertEquals(List.of(), marks("encrypted"));
    encrypted.close();
    StoreDirectory again = member("encrypted", enabled);
    assertEquals(plainStore.view().hashKv(0), again.open(LAST).view().hashKv(0));
    assertFalse(marks("third").isEmpty());
  }

  /**
   * Those releases read the version from the files: a killed member may have written only these.
   */
  @Test
  void releasesWithoutEncryptionRefuseTheFormatOfAStoreThatWasNeverFlushed() throws IOException {
    Store store = member("a", enabled).open(0);
    fill(store);
    Path files = root.resolve("a/member").resolve(StoreGenerations.STORE);
    try (Backend found = RocksBackend.openReadOnly(files)) {
      assertArrayEquals(bytes("2"), found.get(Space.META, bytes("balsaFormat")));
    }
  }

  @Test
  void aStoreIsEncryptedAndDecryptedInPlace() throws IOException {
    StoreDirectory plain = member("a", none);
    Store store = plain.open(0);
    fill(store);
    HashKv hash = store.view().hashKv(0);
    plain.close();
    assertFalse(marks("a").isEmpty());
    StoreDirectory encrypted = member("a", enabled);
    assertEquals(hash, encrypted.open(LAST).view().hashKv(0));
    try (StoreLocation.Outgoing copy = encrypted.copy()) {
      assertEquals(LAST, copy.mark().index());
      assertFalse(encrypted.hasRoomToRewrite(), "the copy consists of the old files");
    }
    assertTrue(encrypted.hasRoomToRewrite());
    rewrite(encrypted);
    assertEquals(List.of(), marks("a"));
    encrypted.close();
    StoreDirectory decrypting = member("a", disabling);
    assertEquals(hash, decrypting.open(LAST).view().hashKv(0));
    rewrite(decrypting);
    decrypting.close();
    StoreDirectory again = member("a", none);
    assertEquals(hash, again.open(LAST).view().hashKv(0));
    assertTrue(again.reencryption().isEmpty());
    assertFalse(marks("a").isEmpty());
  }

  private static void rewrite(StoreDirectory directory) {
    AtomicLong left = new AtomicLong(-1);
    AtomicInteger rooms = new AtomicInteger(); // the disk is full at first
    Reencryption work = directory.reencryption().orElseThrow();
    ReencryptionAgent agent =
        new ReencryptionAgent(
            directory,
            () -> rooms.getAndIncrement() > 1,
            left::set,
            SystemEnvironment.SYSTEM_CLOCK);
    while (work.progress() != Progress.DONE) {
      assertTrue(agent.doWork(agent.deadlineNanos()) > 0);
      assertEquals(work.progress() == Progress.DONE, left.get() == 0);
    }
    assertEquals(Long.MAX_VALUE, agent.deadlineNanos());
    assertEquals(0, left.get());
  }
}
