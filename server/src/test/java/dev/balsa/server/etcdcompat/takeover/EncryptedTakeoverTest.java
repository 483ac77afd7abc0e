package dev.balsa.server.etcdcompat.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.programs.Scratch;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.FailingDisk;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.LogContents;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import dev.balsa.wal.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The takeover of etcd's directory by a member with an encryption key. */
class EncryptedTakeoverTest {

  private static final int PUTS = 20;

  private final Path root = Scratch.directory("takeover");
  private final Random random = new Random(26);
  private BalsaConfig config;

  @BeforeEach
  void make() throws IOException {
    config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, root.resolve("data").toString())
            .set(
                EncryptionSettings.KEY_FILE,
                Files.writeString(root.resolve("key"), "ab".repeat(32)).toString())
            .build();
    EtcdFiles.make(config.dataDir(), PUTS, PUTS);
  }

  @AfterEach
  void clean() {
    Scratch.delete(root);
  }

  private DataEncryption takeOver(Disk disk) throws IOException {
    DataEncryption encryption = new DataEncryption(config, disk);
    encryption.unlock(random);
    new EtcdTakeover(
            encryption.disk(),
            SystemEnvironment.SYSTEM_CLOCK,
            config.dataDir(),
            config.memberDir(),
            config.walDir(),
            1,
            (others, self) -> "")
        .run(encryption);
    return encryption;
  }

  /** Killed before a file gets this name: before and after the keys, and after the commit point. */
  @ParameterizedTest
  @ValueSource(strings = {"encryption-keys", "db", "snap"})
  void storeAndLogAreEncryptedFromTheBeginningAlsoAfterAKill(String name) throws IOException {
    Disk killed =
        new ForwardingDisk(new FileDisk()) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            if (to.endsWith(name)) {
              throw new FailingDisk.Killed();
            }
            super.rename(from, to);
          }
        };
    assertThrows(FailingDisk.Killed.class, () -> takeOver(killed));
    DataEncryption encryption = takeOver(new FileDisk());

    try (Backend raw = RocksBackend.openReadOnly(config.memberDir().resolve("store"))) {
      raw.scan(
          Space.KEY,
          null,
          null,
          (key, value) -> {
            assertEquals(0, value[0], "a ciphertext starts with zero");
            return true;
          });
    }
    assertThrows(
        IOException.class, () -> LogContents.read(new FileDisk(), config.walDir(), entry -> true));
    try (LogContents log = LogContents.read(encryption.disk(), config.walDir(), entry -> true);
        StoreDirectory store = new StoreDirectory(config, encryption)) {
      assertTrue(log.entries().size() > PUTS);
      assertEquals(PUTS, store.open(0).view().keyCount());
    }
  }

  @Test
  void aConversionToEtcdCompletesAnInterruptedEncryptedTakeover() throws IOException {
    Disk killed =
        new ForwardingDisk(new FileDisk()) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            super.rename(from, to);
            if (to.endsWith("db")) {
              throw new FailingDisk.Killed();
            }
          }
        };
    assertThrows(FailingDisk.Killed.class, () -> takeOver(killed));
    EtcdConverter.repair(new FileDisk(), config.memberDir(), config.walDir());
    assertFalse(Files.exists(config.walDir().resolve("balsa-log")));
  }
}
