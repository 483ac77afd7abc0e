package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.EncryptedDisk;
import dev.balsa.wal.disk.FileKeys;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/**
 * Members whose logs and stores are encrypted, all with the same key: the simulator copies stores
 * between them as they are.
 */
final class EncryptedData extends InjectionPoints {

  private final InjectionPoints below;
  private final RecordCipher records;
  private final FileKeys files;

  /**
   * @param below between the encryption and the disk
   */
  EncryptedData(InjectionPoints below) {
    this.below = below;
    DataEncryption encryption = encryption();
    this.records = encryption.records().orElseThrow();
    this.files = new KeysForAllFiles(encryption);
  }

  private static DataEncryption encryption() {
    try {
      Path key = Files.createTempFile("balsa-sim-key", "");
      try {
        Files.writeString(key, "ab".repeat(32));
        BalsaConfig config =
            BalsaConfig.builder()
                .set(MemberSettings.DATA_DIR, "/data")
                .set(EncryptionSettings.KEY_FILE, key.toString())
                .build();
        DataEncryption encryption = new DataEncryption(config, new MemoryDisk());
        encryption.unlock(new Random(1));
        encryption.begin();
        return encryption;
      } finally {
        Files.delete(key);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  Disk disk(Machine machine, Disk real) {
    return new EncryptedDisk(below.disk(machine, real), files);
  }

  @Override
  Backend backend(Machine machine, MemoryBackend real) {
    return EncryptedBackend.open(() -> below.backend(machine, real), records);
  }

  @Override
  Backend readable(MemoryBackend stored) {
    return EncryptedBackend.open(() -> stored, records);
  }

  /** The keys of a member, for the data directory of a simulated disk. */
  private record KeysForAllFiles(FileKeys keys) implements FileKeys {

    @Override
    public boolean covers(Path file) {
      return file.startsWith("/data");
    }

    @Override
    public int currentKey() {
      return keys.currentKey();
    }

    @Override
    public boolean acceptsPlainText() {
      return keys.acceptsPlainText();
    }

    @Override
    public byte[] derive(int key, byte[] purpose) throws IOException {
      return keys.derive(key, purpose);
    }

    @Override
    public void fillWithRandomBytes(byte[] target) {
      keys.fillWithRandomBytes(target);
    }
  }
}
