package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.LeaseInfo;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member with only a directory starts from a backup, or not at all. */
@Timeout(120)
class RestoreFromTest {

  /** A key pair from age-keygen, used only in tests. */
  private static final String PUBLIC_KEY =
      "age1rrzj275jmly4q9f7wccu5xevef8550c8l4k53fkt0al63fcecf7snnez67";

  private static final String PRIVATE_KEY =
      "AGE-SECRET-KEY-1TXTEDMF2L2H6CHD2H7MRZRCCAUZHY5SUGCUDPZSGKQ8CNXSY6YAQ0AQFX6";

  private static final String OTHER_PRIVATE_KEY =
      "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX";

  @TempDir Path directory;

  private EmbeddedBalsa.Builder in(String name) {
    return EmbeddedBalsa.builder()
        .directory(directory.resolve(name))
        .flag("unsafe-no-fsync", "true");
  }

  private EmbeddedBalsa.Builder withBackups(String name) {
    return in(name)
        .flag("balsa-backup-dir", directory.resolve("backups").toString())
        .flag("balsa-backup-lag", "1s");
  }

  private Path save(EmbeddedBalsa.Builder builder) throws IOException {
    Path file = directory.resolve("backup.db");
    try (EmbeddedBalsa balsa = builder.start()) {
      balsa.client().kv().put("key", "swordfish").await();
      new ClusterAdmin(balsa.client()).saveSnapshot(file);
    }
    return file;
  }

  private static String value(EmbeddedBalsa balsa) {
    return balsa.client().kv().get("key").await().orElseThrow().value().toString();
  }

  private static long put(EmbeddedBalsa balsa, String value) {
    balsa.client().kv().put("key", value).await();
    return balsa.client().kv().get("key").await().orElseThrow().modRevision();
  }

  private List<String> backups(String pattern) {
    String[] names = directory.resolve("backups").toFile().list();
    return names == null
        ? List.of()
        : Stream.of(names).filter(name -> name.matches(pattern)).toList();
  }

  /** Writes a value that only the archived log has; a member archives the rest when it stops. */
  private void archive(EmbeddedBalsa.Builder builder, String value) {
    int before = backups(".*\\.db").size();
    try (EmbeddedBalsa balsa = builder.start()) {
      Eventually.until("a backup", () -> backups(".*\\.db").size() > before);
      put(balsa, value);
    }
  }

  private static void assertRefused(EmbeddedBalsa.Builder builder, String words) {
    String why = assertThrows(UncheckedIOException.class, builder::start).getMessage();
    assertTrue(why.contains(words), why);
  }

  @Test
  void anExpiringKeyAgesInASnapshotAndInTheArchivedLog() throws IOException {
    Path file = directory.resolve("backup.db");
    Instant aged;
    try (EmbeddedBalsa balsa = withBackups("first").start()) {
      Eventually.until("a backup", () -> !backups(".*\\.db").isEmpty());
      balsa.client().kv().put("token", "", Duration.ofHours(1)).await();
      aged = Instant.now().plusSeconds(3);
      new ClusterAdmin(balsa.client()).saveSnapshot(file);
    }
    Eventually.until("the key's age", () -> Instant.now().isAfter(aged));
    for (Path source : List.of(file, directory.resolve("backups"))) {
      try (EmbeddedBalsa balsa = in("from-" + source.getFileName()).restoreFrom(source).start()) {
        long lease = balsa.client().kv().get("token").await().orElseThrow().lease();
        LeaseInfo info = balsa.client().leases().info(lease).await();
        assertTrue(info.remainingSeconds() < info.grantedSeconds() - 1, source + ": " + info);
      }
    }
  }

  @Test
  void aSnapshotIsRestoredOnceWithRisingRevisionsAndTheSettingCanStay() throws IOException {
    Path file = save(EmbeddedBalsa.builder());
    long first;
    try (EmbeddedBalsa balsa = in("first").restoreFrom(file).start()) {
      assertEquals("swordfish", value(balsa));
      first = put(balsa, "changed");
      assertTrue(first > 1_000_000_000L);
    }
    // What a kill in the middle of a restore leaves.
    Files.createDirectories(directory.resolve("second/.restoring/member.unfinished/store"));
    try (EmbeddedBalsa balsa = in("second").restoreFrom(file).start()) {
      assertEquals("swordfish", value(balsa));
      assertTrue(put(balsa, "again") > first);
    }
    Files.delete(file);
    try (EmbeddedBalsa balsa = in("first").restoreFrom(file).backupIdentity(file).start()) {
      assertEquals("changed", value(balsa));
    }
  }

  @Test
  void whatIsNoBackupStopsTheStartAndLeavesTheDirectoryUsable() throws IOException {
    Path file = save(EmbeddedBalsa.builder());
    byte[] bytes = Files.readAllBytes(file);
    Path bad = directory.resolve("bad");
    EmbeddedBalsa.Builder builder = in("data").restoreFrom(bad);
    assertRefused(
        builder, "does not exist or is empty; to start without a backup, remove restoreFrom()");
    Files.createDirectory(bad);
    assertRefused(builder, "does not exist or is empty");
    Files.copy(file, bad.resolve("backup.db"));
    Files.createDirectory(bad.resolve("nested"));
    assertRefused(builder, "but backup.db, nested; name the snapshot or the folder itself");

    bad = directory.resolve("bad.db");
    builder.restoreFrom(bad);
    Files.write(bad, Arrays.copyOf(bytes, bytes.length - 32));
    assertRefused(builder, "no checksum at its end");
    Files.write(bad, Arrays.copyOf(bytes, bytes.length / 2));
    assertRefused(builder, "cannot restore " + bad);
    Files.write(bad, new byte[0]);
    assertRefused(builder, "only 0 bytes");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(bad))) {
      out.write(bytes);
    }
    assertRefused(builder, "compressed");
    bytes[bytes.length - 1] ^= 1;
    Files.write(bad, bytes);
    assertRefused(builder, "does not match the SHA-256");

    try (EmbeddedBalsa balsa = builder.restoreFrom(file).start()) {
      assertEquals("swordfish", value(balsa));
    }
  }

  @Test
  void anEncryptedSnapshotBecomesPlainDataOnlyOnRequest() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
    Path file = save(in("lost").encryptionKey(key).flag("balsa-backup-recipient", PUBLIC_KEY));
    Path identity = directory.resolve("identity");
    EmbeddedBalsa.Builder builder = in("data").restoreFrom(file);
    assertRefused(builder, "it is encrypted, and backupIdentity() is not set");
    assertRefused(builder.backupIdentity(identity), identity + " does not exist");
    Files.writeString(identity, OTHER_PRIVATE_KEY);
    assertRefused(builder, "cannot be opened");
    Files.writeString(identity, PRIVATE_KEY);
    assertRefused(builder, "in plain text: set encryptionKey(), or else flag(");

    try (EmbeddedBalsa balsa = builder.encryptionKey(key).start()) {
      assertEquals("swordfish", value(balsa));
    }
    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        assertFalse(
            Files.readString(each, StandardCharsets.ISO_8859_1).contains("swordfish"),
            each.toString());
      }
    }
    builder = in("plain").restoreFrom(file).backupIdentity(identity);
    try (EmbeddedBalsa balsa = builder.flag("balsa-restore-unencrypted", "true").start()) {
      assertEquals("swordfish", value(balsa));
    }
  }

  @Test
  void theOwnBackupDirectoryIsRestoredWithItsLogAfterEachLoss() {
    Path backups = directory.resolve("backups");
    archive(withBackups("first"), "first");
    try (EmbeddedBalsa balsa = in("elsewhere").restoreFrom(backups).start()) {
      assertEquals("first", value(balsa));
    }
    archive(withBackups("second").restoreFrom(backups), "second");
    try (EmbeddedBalsa balsa = withBackups("third").restoreFrom(backups).start()) {
      assertEquals("second", value(balsa));
    }
  }

  @Test
  void aSettingThatHasStayedDoesNotUndoLaterBackups() throws IOException {
    Path file = save(EmbeddedBalsa.builder());
    archive(withBackups("first").restoreFrom(file), "later");

    assertRefused(withBackups("second").restoreFrom(file), "it has been restored before");

    Files.delete(directory.resolve("backups").resolve(backups(".*\\.restored").getFirst()));
    try (EmbeddedBalsa balsa = withBackups("second").restoreFrom(file).start()) {
      assertEquals("swordfish", value(balsa));
    }
  }

  @Test
  void aMemberWithoutItsVolumeStartsBesideItsBackupsOnlyIfItMayRestoreThem() {
    archive(withBackups("volume"), "invoice 500");

    assertRefused(withBackups("unmounted"), "missing volume: check that " + directory);
    assertRefused(withBackups("unmounted"), "start with flag(\"balsa-backup-restore\", \"true\")");

    for (String loss : List.of("unmounted", "lost-again")) {
      archive(withBackups(loss).flag("balsa-backup-restore", "true"), "invoice 500");
      assertRefused(withBackups("other"), "so no empty cluster is founded");
    }
    try (EmbeddedBalsa balsa = withBackups("last").flag("balsa-backup-restore", "true").start()) {
      assertEquals("invoice 500", value(balsa));
    }
  }

  @Test
  void backupsWithoutTheNameOfTheirClusterPreventAnEmptyStartToo() throws IOException {
    archive(withBackups("volume"), "of 0.3.0");
    Files.delete(directory.resolve("backups").resolve(backups(".*\\.cluster").getFirst()));

    assertRefused(withBackups("unmounted"), "To restore them, set restoreFrom() to that place");
  }

  @Test
  void aClusterOfAnotherNameSharesTheDirectory() {
    archive(withBackups("orders"), "first");
    archive(withBackups("invoices").clusterName("invoices"), "second");
  }

  @Test
  void anUnusedStoreRestartsBesideItsOwnBackupsButNotBesideThoseOfAnother() {
    in("below-the-mount-point").start().close();
    try (EmbeddedBalsa _ = withBackups("volume").start()) {
      Eventually.until("a backup", () -> !backups(".*\\.db").isEmpty());
    }
    try (EmbeddedBalsa balsa = withBackups("volume").start()) {
      put(balsa, "invoice 500");
    }

    assertRefused(withBackups("below-the-mount-point"), "so no empty cluster is founded");
  }

  @Test
  void aCopyFromBeforeTheFirstWriteDoesNotServeBesideTheLaterLog() throws IOException {
    in("copy").start().close();
    try (Stream<Path> files = Files.walk(directory.resolve("copy"))) {
      for (Path file : files.toList()) {
        Path below = directory.resolve("copy").relativize(file);
        Files.copy(file, directory.resolve("volume").resolve(below));
      }
    }
    for (boolean writes : List.of(false, true)) {
      try (EmbeddedBalsa balsa = sealing("volume").start()) {
        Eventually.until("a backup", () -> !backups(".*\\.db\\.age").isEmpty());
        if (writes) {
          put(balsa, "invoice 500");
        }
      }
    }

    assertRefused(sealing("copy"), "so no empty cluster is founded");
  }

  private EmbeddedBalsa.Builder sealing(String name) {
    return withBackups(name).flag("balsa-backup-recipient", PUBLIC_KEY);
  }

  @Test
  void anUnusedStoreIsReplacedByTheBackupAlsoIfItIsEncrypted() throws IOException {
    Path file = save(EmbeddedBalsa.builder());
    Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
    for (var builder : List.of(in("plain"), in("encrypted").encryptionKey(key))) {
      builder.start().close();
      try (EmbeddedBalsa balsa = builder.restoreFrom(file).start()) {
        assertEquals("swordfish", value(balsa));
      }
    }
  }

  @Test
  void membersThatCannotRestoreSaySo() {
    Path file = directory.resolve("backup.db");
    for (var builder : List.of(EmbeddedBalsa.builder(), in("data").members(3))) {
      String why =
          assertThrows(IllegalArgumentException.class, builder.restoreFrom(file)::start)
              .getMessage();
      assertTrue(why.startsWith("restoreFrom() "), why);
    }
  }
}
