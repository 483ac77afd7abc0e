package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.Recipients;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A self-managing cluster that has lost all its disks never starts empty beside its backups. */
class RestoreAtFoundingTest extends ServerCluster {

  private static final String RESTORE = "--balsa-backup-restore";
  private static final String ALONE = "--balsa-voters=1";

  /** A key pair from age-keygen, used only in tests. */
  private static final String PUBLIC_KEY =
      "age1rrzj275jmly4q9f7wccu5xevef8550c8l4k53fkt0al63fcecf7snnez67";

  private static final String PRIVATE_KEY =
      "AGE-SECRET-KEY-1TXTEDMF2L2H6CHD2H7MRZRCCAUZHY5SUGCUDPZSGKQ8CNXSY6YAQ0AQFX6";

  private Path backups;

  @BeforeEach
  void keepBackups() {
    backups = directory.resolve("backups");
    flags.addAll(List.of("--balsa-backup-dir=" + backups, "--balsa-backup-lag=1s"));
  }

  private List<String> files(String pattern) {
    String[] names = backups.toFile().list();
    return names == null
        ? List.of()
        : List.of(names).stream().filter(name -> name.matches(pattern)).sorted().toList();
  }

  /** Writes a value that only the archived log has. */
  private void putAndArchive(String name, String value) {
    String backup =
        cluster(name).members().stream()
            .map(member -> Long.toHexString(member.id()))
            .collect(Collectors.joining("|", "balsa-(", ")-.*\\.db(\\.age)?"));
    Eventually.until("a backup", () -> !files(backup).isEmpty());
    List<String> before = files(".*\\.seg");
    put(name, value);
    long index = cluster(name).status().appliedIndex();
    Eventually.until(
        "the archived log",
        () ->
            files(".*\\.seg").stream()
                .filter(file -> !before.contains(file))
                .anyMatch(file -> Long.parseLong(file.replaceAll(".*-|\\.seg", "")) >= index));
  }

  private void lose(String... names) throws IOException {
    kill(names);
    for (String name : names) {
      wipe(name);
    }
  }

  private void loseAClusterOfOne(String... more) throws IOException {
    flags.addAll(List.of(joinList(0), ALONE));
    start("a", 0, more);
    putAndArchive("a", "archived");
    lose("a");
  }

  private long revision(String name) {
    return server(name).memberApi().reads().view().revision();
  }

  @Test
  void threeEmptyMembersRestoreTheNewestStateWithHigherRevisionsAndSayItsAge() throws Exception {
    flags.add(RESTORE);
    startThree();
    putAndArchive("a", "archived");
    long lostCluster = cluster("a").clusterId();
    lose("a", "b", "c");
    try (LogTap log = new LogTap("dev.balsa.server.bootstrap.FoundingBackups");
        LogTap archive = new LogTap("dev.balsa.server.storage.archive.ArchiveAgent")) {
      startThree();
      assertEquals(1, log.lines.stream().filter(line -> line.contains("restored the")).count());
      Eventually.until(
          "all archive their log",
          () ->
              archive.lines.stream()
                      .filter(line -> line.matches(".*(starting new|resuming) log.*"))
                      .count()
                  >= 3);
      putAndArchive("a", "archived");
      assertEquals(List.of(), archive.lines.stream().filter(line -> line.contains("gap")).toList());
    }
    awaitVoters("a", "b", "c");
    for (String name : List.of("a", "b", "c")) {
      assertEquals("archived", get(name));
      assertTrue(server(name).memberApi().reads().view().compactRevision() > 1_000_000_000);
    }
    assertFalse(cluster("a").clusterId() == lostCluster);
  }

  /** A member takes such a backup if it has not found the archive ten seconds after its start. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aBackupThatTheArchiveDoesNotMentionIsNotTakenForAnotherCluster(boolean encrypted)
      throws Exception {
    flags.addAll(List.of(RESTORE, joinList(0), ALONE));
    if (encrypted) {
      flags.add("--balsa-backup-recipient=" + PUBLIC_KEY);
      flags.add(
          "--balsa-backup-identity=" + Files.writeString(directory.resolve("key"), PRIVATE_KEY));
    }
    start("a", 0);
    putAndArchive("a", "first");
    start("b", 1, "--balsa-backup-read-only");
    long revision = revision("b");
    BackupName name = new BackupName(cluster("b").memberId(), Instant.now(), revision, encrypted);
    try (WritableByteChannel file =
            Channels.newChannel(Files.newOutputStream(backups.resolve(name.text())));
        OutputStream out =
            Channels.newOutputStream(encrypted ? Recipients.parse(PUBLIC_KEY).seal(file) : file)) {
      out.write(snapshot());
    }
    Files.copy(
        backups.resolve(files(".*\\.cluster").get(0)),
        backups.resolve("balsa-%x.cluster".formatted(name.memberId())));
    claim(name, cluster("b").foundingId());
    putAndArchive("a", "second");
    lose("a", "b");

    start("a", 0);

    assertEquals("second", get("a"));
  }

  /** A member that was cut off takes such a backup, and may be lost before it is mentioned. */
  @Test
  void aLateBackupOfAnOldStateDoesNotHideTheArchivedLog() throws Exception {
    aLateBackupIsRestoredOnlyIfTheArchivedLogHasNotGoneFurther("a", "first", "second");
  }

  @ParameterizedTest
  @CsvSource({"b, first, second", "a, third, third", "b, third, third"})
  @Tag("extended")
  void aLateBackupIsRestoredOnlyIfTheArchivedLogHasNotGoneFurther(
      String member, String inBackup, String restored) throws Exception {
    flags.addAll(List.of(RESTORE, joinList(0), ALONE));
    start("a", 0);
    putAndArchive("a", "first");
    start("b", 1, "--balsa-backup-read-only");
    long revision = revision("b");
    long id = cluster(member).memberId();
    byte[] backup = snapshot();
    putAndArchive("a", "second");
    if (inBackup.equals("third")) {
      kill("a");
      start("a", 0, "--balsa-backup-read-only");
      put("a", "third");
      revision = revision("a");
      backup = snapshot();
    }
    long founding = cluster("a").foundingId();
    lose("a", "b");
    BackupName name = new BackupName(id, Instant.now().plusSeconds(2), revision, false);
    claim(name, founding);
    Files.write(backups.resolve(name.text()), backup);
    Files.writeString(backups.resolve("balsa-%x.cluster".formatted(id)), "etcd-cluster");
    clockShift = Duration.ofMinutes(1);

    start("a", 0);

    assertEquals(restored, get("a"));
  }

  private void claim(BackupName backup, long founding) throws IOException {
    Files.createFile(backups.resolve(new BackupClaim(backup, founding).text()));
  }

  private byte[] snapshot() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (BalsaClient client = BalsaClient.connect(clientUrl(0))) {
      client.maintenance().snapshot(out).await();
    }
    return out.toByteArray();
  }

  /** It may have been renewed after the last write that the backups have. */
  @Test
  @Tag("extended")
  void aRestoredLeaseStartsAgainAndThenKeepsItsTime() throws Exception {
    flags.addAll(List.of(RESTORE, joinList(0), ALONE));
    start("a", 0);
    try (BalsaClient client = BalsaClient.builder().endpoints(clientUrl(0)).build()) {
      long lease = client.leases().grantUnattended(Duration.ofHours(1)).await();
      LongSupplier left = () -> client.leases().info(lease).await().remainingSeconds();
      Eventually.until("ten seconds of the lease", () -> left.getAsLong() <= 3_590);
      putAndArchive("a", "archived");
      lose("a");
      start("a", 0);
      assertEquals("archived", get("a"));
      assertTrue(left.getAsLong() > 3_590);
      Eventually.until("ten seconds of the restored lease", () -> left.getAsLong() <= 3_590);
      kill("a");
      start("a", 0);
      assertEquals("archived", get("a"));
      long kept = left.getAsLong();
      assertTrue(kept > 3_500 && kept <= 3_592, kept + " s left");
    }
  }

  @Test
  void aSecondLossRestoresTheRestoredClusterAndEncryptionWorksThroughout() throws Exception {
    Path identity = Files.writeString(directory.resolve("identity"), PRIVATE_KEY);
    Path key =
        Files.writeString(directory.resolve("key"), Base64.getEncoder().encodeToString(keyBytes()));
    if (key.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    }
    flags.addAll(
        List.of(
            RESTORE,
            "--balsa-backup-recipient=" + PUBLIC_KEY,
            "--balsa-encryption-key-file=" + key));
    loseAClusterOfOne();
    start("a", 0);
    awaitReason("a", "--balsa-backup-identity is not set");
    kill("a");
    flags.add("--balsa-backup-identity=" + identity);
    start("a", 0);
    assertEquals("archived", get("a"));
    putAndArchive("a", "after the first restore");
    long revision = revision("a");
    lose("a");
    start("a", 0);
    assertEquals("after the first restore", get("a"));
    assertTrue(revision("a") > revision);
    long nextSecondMicros = (Instant.now().getEpochSecond() + 1) * 1_000_000;
    assertTrue(revision("a") < nextSecondMicros, "a later restore by hand has to begin above it");
  }

  /** Restores the backups of a running cluster of one beside it, and writes to the copy. */
  private void rehearse(String... more) {
    flags.addAll(List.of(joinList(0), ALONE, RESTORE));
    start("a", 0);
    putAndArchive("a", "production");
    flags.add(joinList(1));
    start("rehearsal", 1, more);
    flags.add(joinList(0));
    assertEquals("production", get("rehearsal"));
  }

  @Test
  void aRehearsalThatWritesBackupsIsADoubt() throws Exception {
    rehearse();
    putAndArchive("rehearsal", "rehearsed");
    lose("a");

    start("a", 0);

    awaitReason("a", "several clusters of this name may each have writes that the others lack");
  }

  @Test
  void aReadOnlyRehearsalLeavesNoTrace() throws Exception {
    rehearse("--balsa-backup-read-only");
    put("rehearsal", "rehearsed");
    server("rehearsal").close();
    String member = Long.toHexString(cluster("rehearsal").memberId());
    assertEquals(List.of(), files(".*(" + member + ".*|restored)"));
    lose("a");

    start("a", 0);

    assertEquals("production", get("a"));
  }

  @Test
  void aClockThatWasAheadDoesNotMakeTheFirstClusterTheNewest() throws Exception {
    flags.add(RESTORE);
    clockShift = Duration.ofHours(2);
    loseAClusterOfOne();
    clockShift = Duration.ZERO;
    start("a", 0);
    putAndArchive("a", "after the first restore");
    long revision = revision("a");
    lose("a");

    start("a", 0);

    assertEquals("after the first restore", get("a"));
    assertTrue(revision("a") > revision);
  }

  @Test
  void anOldMemberThatReturnsHearsWhichSideIsTheRestoreAndWhoHasWhichWrites() {
    flags.addAll(List.of(joinList(0), ALONE, RESTORE));
    start("old", 0);
    putAndArchive("old", "archived");
    kill("old");
    start("old", 0, "--balsa-backup-read-only");
    put("old", "not archived");
    kill("old");
    start("new", 0);
    server("new");

    try (LogTap log = new LogTap("dev.balsa.server.cluster.join")) {
      start("old", 1, joinList(0, 1));
      String advice =
          "old (cluster %x) is the original and has writes that the other lacks (revisions 3 to 3); new (cluster %x) is the restore, from the other's backups at revision 2, and has applied no revision that the other lacks"
              .formatted(cluster("old").clusterId(), cluster("new").clusterId());
      Eventually.until(
          "the advice", () -> log.lines.stream().anyMatch(line -> line.contains(advice)));
    }
  }

  private static byte[] keyBytes() {
    byte[] key = new byte[32];
    new Random(1).nextBytes(key);
    return key;
  }

  @Test
  void withoutTheFlagItWaitsAndPrintsTheCommandWhileAnotherNameStartsEmpty() throws Exception {
    loseAClusterOfOne();
    start("a", 0);
    awaitReason("a", "balsautl snapshot restore --backup-dir '" + backups + "' --data-dir");
    kill("a");
    start("a", 0, "--initial-cluster-token=other");
    try (BalsaClient client = BalsaClient.connect(server("a").endpoint())) {
      assertTrue(client.kv().get("key").await().isEmpty());
    }
  }

  @Test
  void theCommandThatAnEncryptedMemberPrintsHasItsKeysAndRoomToWrite() throws Exception {
    Path key = directory.resolve("key");
    Files.write(key, Base64.getEncoder().encode(keyBytes()));
    flags.add("--balsa-encryption-key-file=" + key);
    flags.add("--balsa-backup-recipient=" + PUBLIC_KEY);
    loseAClusterOfOne();
    start("a", 0);
    awaitReason("a", "member away, run balsautl snapshot restore");
    awaitReason("a", " --balsa-encryption-key-file '" + key + "' --identity ");
  }

  @Test
  void damagedOrUnnamedBackupsAreLeftToAnOperator() throws Exception {
    flags.add(RESTORE);
    loseAClusterOfOne();
    for (String name : files(".*\\.db")) {
      byte[] content = Files.readAllBytes(backups.resolve(name));
      content[content.length - 1] ^= 1;
      Files.write(backups.resolve(name), content);
    }
    start("a", 0);
    awaitReason("a", "does not match the SHA-256");
    kill("a");
    Files.delete(backups.resolve(files(".*\\.cluster").get(0)));
    start("a", 0);
    awaitReason("a", "backups that do not name their cluster");
  }

  @Test
  void aMemberNamesItsEarlierBackupsAtItsStartAndNotOnlyWithTheNextBackup() throws Exception {
    flags.addAll(List.of(joinList(0), ALONE));
    start("a", 0);
    putAndArchive("a", "archived");
    kill("a");
    Files.delete(backups.resolve(files(".*\\.cluster").get(0))); // as without --balsa-join
    start("a", 0);
    Eventually.until("the label", () -> !files(".*\\.cluster").isEmpty());
    assertEquals("etcd-cluster", Files.readString(backups.resolve(files(".*\\.cluster").get(0))));
  }

  @Test
  @Tag("extended")
  void itWaitsUntilTheBackupsCanBeRead() throws Exception {
    flags.addAll(List.of(joinList(0), ALONE));
    Files.createFile(backups);
    start("a", 0);
    awaitReason("a", "cannot tell whether this cluster has backups");
    Files.delete(backups);
    assertEquals(1, revision("a"));
  }
}
