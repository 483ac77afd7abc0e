package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.server.storage.restore.BackupFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Command lines that are written for etcdutl. */
class EtcdutlLinesTest {

  @TempDir private static Path directory;
  private static Path snapshot;

  @BeforeAll
  static void save() throws IOException {
    snapshot = directory.resolve("snapshot.db");
    try (EmbeddedBalsa server = EmbeddedBalsa.builder().start();
        OutputStream file = Files.newOutputStream(snapshot)) {
      for (String key : new String[] {"a", "a", "b", "c"}) {
        server.client().kv().put(key, "v").await();
      }
      server.client().kv().delete("b").await();
      server.client().maintenance().snapshot(file).await();
    }
  }

  @Test
  void flagsMayPrecedeTheCommandAsInTheManualOfKubernetes() {
    assertTrue(UtlRun.ok("--write-out=table snapshot status", snapshot).contains("│ TOTAL KEYS │"));
    Path data = directory.resolve("restored");
    String said = UtlRun.ok("--timeout=0 --data-dir", data, "snapshot", "restore", snapshot);
    assertTrue(said.startsWith(data + " is ready: ") && said.contains(", keys: 2,"), said);
  }

  @Test
  void theStatusCountsKeysAndNotTheirVersions() {
    String fields = UtlRun.ok("snap stat -w json -w fields", snapshot);
    assertTrue(
        fields.contains("\"Revision\" : 6\n\"Keys\" : 2\n".replace("\n", System.lineSeparator())),
        fields);
    assertTrue(UtlRun.ok("hashkv -wtable", snapshot).startsWith("┌─"));
  }

  @Test
  void keysThatDoNotFitIntoMemoryAreCountedInShares() throws IOException {
    try (BackupFile backup = BackupFile.open(snapshot)) {
      for (long bytes : List.of(1L, 70L, 1L << 30)) {
        assertEquals(2, LiveKeyCounter.count(backup.bolt(), 5, bytes));
      }
    }
  }

  @Test
  void versionHelpAndCompletionAreCommands() {
    assertTrue(UtlRun.ok("version").endsWith("API version: 3.7"));
    assertEquals(UtlRun.ok("snapshot status --help"), UtlRun.ok("help snapshot status"));
    assertTrue(UtlRun.ok("completion bash").contains("--bump-revision"));
  }
}
