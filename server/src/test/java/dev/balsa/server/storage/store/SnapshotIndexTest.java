package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The snapshot of a large store carries its key index. */
class SnapshotIndexTest {

  @TempDir Path root;

  private StoreDirectory directory(String name, boolean encrypted) throws IOException {
    BalsaConfig.Builder settings =
        BalsaConfig.builder().set(MemberSettings.DATA_DIR, root.resolve(name).toString());
    if (encrypted) {
      Path key = Files.writeString(root.resolve(name + ".key"), "0123456789abcdef".repeat(4));
      settings.set(EncryptionSettings.KEY_FILE, key.toString());
    }
    BalsaConfig config = settings.build();
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    encryption.unlock(new Random(2));
    encryption.begin();
    return StoreDirectory.withSmallIndex(config, encryption, 10);
  }

  private static Store fill(StoreDirectory directory) throws IOException {
    Store store = directory.open(0);
    store.beginBatch();
    MemberInfo member = new MemberInfo(1, "m1", List.of("http://m1:2380"), List.of(), false);
    store.putAux(Space.MEMBERS, new byte[] {'1'}, MemberJson.encode(member));
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      byte[] value = new byte[200];
      random.nextBytes(value);
      store.apply(Op.Put.of(("secret-" + i % 300).getBytes(StandardCharsets.UTF_8), value));
    }
    store.commitBatch(7, 1);
    return store;
  }

  private static PreparedStore transfer(StoreLocation.Outgoing copy, StoreDirectory to)
      throws IOException {
    try (copy;
        StoreLocation.Incoming incoming = to.receive(copy.mark(), copy.sizeBytes())) {
      for (byte[] part = copy.next(1_000); part != null; part = copy.next(1_000)) {
        incoming.write(part);
      }
      return incoming.finish();
    }
  }

  private List<Path> files(String member, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(root.resolve(member))) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,true", "true,false", "false,true"})
  void theReceiverLoadsTheIndexInsteadOfRebuildingIt(boolean senderEncrypts, boolean encrypts)
      throws IOException {
    try (StoreDirectory leader = directory("leader", senderEncrypts);
        StoreDirectory follower = directory("follower", encrypts);
        LogTap log = new LogTap(IndexFile.class.getName())) {
      Store sent = fill(leader);
      Store store = follower.open(0);
      store.install(transfer(encrypts ? leader.copyRecords() : leader.copy(), follower));
      follower.installed();
      assertEquals(List.of("loaded the key index saved-at=501 revision=501"), log.lines);
      assertEquals(sent.view().hashKv(0), store.view().hashKv(0));
      assertEquals(List.of(), files("leader", IndexFile.NAME));
      byte[] index = Files.readAllBytes(files("follower", IndexFile.NAME).get(0));
      assertEquals(!encrypts, new String(index, StandardCharsets.ISO_8859_1).contains("secret-"));
    }
  }

  @Test
  void damageInTheSendersFilesDoesNotSpread() throws IOException {
    try (StoreDirectory leader = directory("leader", false);
        StoreDirectory follower = directory("follower", false)) {
      fill(leader).flush();
      follower.open(0);
      Path table =
          files("leader", ".sst").stream()
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[bytes.length / 2] ^= 1;
      Files.write(table, bytes);
      IOException refused =
          assertThrows(IOException.class, () -> transfer(leader.copy(), follower));
      assertTrue(refused.getMessage().startsWith("unusable snapshot"), refused.getMessage());
    }
  }
}
