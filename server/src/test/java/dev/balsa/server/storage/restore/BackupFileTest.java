package dev.balsa.server.storage.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.bolt.BoltCursor;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.server.storage.backup.StateFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The temporary copy of an encrypted backup. */
class BackupFileTest {

  private static final String SECRET = "secret".repeat(20_000);

  @TempDir Path directory;

  private static byte[] snapshot() {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      store.beginBatch();
      store.apply(Op.Put.of(new byte[] {1}, SECRET.getBytes(ISO_8859_1)));
      store.commitBatch(1, 1);
      try (StateFile state = new StateFile(store.snapshot(), "3.7.0")) {
        assertFalse(state.measure(1_000));
        byte[] buffer = new byte[1 << 20];
        return Arrays.copyOf(buffer, state.read(buffer));
      }
    }
  }

  /** The content of the file in this directory that the process has open. */
  private static String openFileIn(Path directory) throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          if (Files.readSymbolicLink(descriptor).startsWith(directory)) {
            return Files.readString(descriptor, ISO_8859_1);
          }
        } catch (NoSuchFileException closed) {
          // by another thread, so it is not the one
        }
      }
    }
    throw new AssertionError("no file in " + directory + " is open");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void readingAnEncryptedBackupWritesNoPlainTextToDisk() throws Exception {
    KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
    Path key = Files.write(directory.resolve("key.txt"), pair.getPrivate().getEncoded());
    Recipients recipients = Recipients.parse(new String(pair.getPublic().getEncoded(), ISO_8859_1));
    Path sealed = directory.resolve("backup.db.age");
    byte[] snapshot = snapshot();
    try (OutputStream out =
        Channels.newOutputStream(
            recipients.seal(Channels.newChannel(Files.newOutputStream(sealed))))) {
      out.write(snapshot);
      out.write(MessageDigest.getInstance("SHA-256").digest(snapshot));
    }
    Path scratch = Files.createDirectory(directory.resolve("scratch")).toRealPath();
    try (BackupFile backup = BackupFile.open(sealed, Identities.read(key), scratch)) {
      backup.verifyChecksum(RestoreProgress.NONE);
      BoltCursor records = backup.bolt().cursor("key", null);
      assertTrue(records.next());
      assertTrue(new String(records.value(), ISO_8859_1).contains(SECRET));
      String stored = openFileIn(scratch);
      assertEquals(backup.sizeBytes(), stored.length());
      assertFalse(stored.contains("secret"));
    }
  }
}
