package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.ClusterAdmin;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Of the empty members of a self-managing cluster, one restores the backup that it was given. */
class RestoreFromAtFoundingTest extends ServerCluster {

  private Path snapshot(String value) throws IOException {
    Path file = directory.resolve(value + ".db");
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      balsa.client().kv().put("key", value).await();
      new ClusterAdmin(balsa.client()).saveSnapshot(file);
    }
    return file;
  }

  private static String from(Path backup) {
    return "--balsa-restore-from=" + backup;
  }

  @Test
  void oneMemberWithTheFileIsEnoughAndALostMemberJoinsInsteadOfRestoring() throws IOException {
    Path file = snapshot("saved");
    start("a", 0);
    start("b", 1, from(directory.resolve("missing.db")));
    awaitReason("a", "no answer from");
    start("c", 2, from(file));
    awaitVoters("a", "b", "c");
    assertEquals("saved", get("a"));

    put("a", "changed");
    kill("c");
    wipe("c");
    start("c", 2, from(file), "--balsa-backup-identity=" + directory.resolve("deleted"));

    assertEquals("changed", get("c"));
    assertEquals(cluster("a").clusterId(), cluster("c").clusterId());
  }

  @Test
  @Tag("extended")
  void membersWaitUntilTheirBackupsAreReadableAndTheSame() throws IOException {
    Path monday = snapshot("monday");
    Path copy = directory.resolve("copy.db");
    Files.writeString(copy, "truncated");
    start("a", 0, from(monday));
    start("b", 1, from(copy));
    start("c", 2);
    awaitReason("a", "cannot restore " + copy);

    kill("b");
    start("b", 1, from(snapshot("tuesday")));
    awaitReason("c", "have different backups");

    kill("b");
    Files.write(copy, Files.readAllBytes(monday));
    start("b", 1, from(copy));
    awaitVoters("a", "b", "c");
    assertEquals("monday", get("c"));
  }

  @Test
  void aSavedSnapshotInTheBackupDirectoryPreventsAnEmptyCluster() throws IOException {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Files.createDirectory(backups.resolve("lost+found"));
    Path file = Files.move(snapshot("saved"), backups.resolve("backup.db"));
    flags.add(joinList(0));
    flags.add("--balsa-voters=1");
    flags.add("--balsa-backup-dir=" + backups);
    flags.add("--balsa-backup-restore");
    start("a", 0);
    awaitReason("a", "has no scheduled backups of this cluster, but backup.db, so no empty");
    kill("a");

    start("a", 0, from(file));

    assertEquals("saved", get("a"));
  }

  @Test
  void aSnapshotThatWasRestoredBeforeBackupsBeganDoesNotReplaceThem() throws IOException {
    Path seed = snapshot("seed");
    Path backups = Files.createDirectory(directory.resolve("backups"));
    flags.add(joinList(0));
    flags.add("--balsa-voters=1");
    start("a", 0, from(seed));
    put("a", "later");
    kill("a");
    flags.add("--balsa-backup-dir=" + backups);
    flags.add("--balsa-backup-restore");
    start("a", 0, from(seed));
    Eventually.until(
        "a backup", () -> Stream.of(backups.toFile().list()).anyMatch(it -> it.endsWith(".db")));
    kill("a");
    wipe("a");

    start("a", 0, from(seed));
    awaitReason("a", "which may be newer");
    kill("a");

    start("a", 0, from(backups));
    assertEquals("later", get("a"));
  }

  @Test
  void aMemberThatHasRestoredAloneGrowsToThreeVotersBySettings() throws IOException {
    Path file = directory.resolve("alone.db");
    start("lost", 0, joinList(0), "--balsa-voters=1");
    put("lost", "saved");
    try (BalsaClient client = BalsaClient.connect(clientUrl(0))) {
      new ClusterAdmin(client).saveSnapshot(file);
    }
    kill("lost");
    flags.clear();
    flags.add(from(file));
    start("a", 0, "--initial-advertise-peer-urls=" + peerUrl(0));
    assertEquals("saved", get("a"));
    put("a", "changed");
    kill("a");

    flags.add(joinList(0, 1, 2));
    startThree();

    awaitVoters("a", "b", "c");
    assertEquals("changed", get("c"));
  }

  @Test
  void aBackupDirectoryThatCannotBeReachedIsNotTakenForAnEmptyOne() throws IOException {
    Path file = Files.createFile(directory.resolve("volume"));
    start(
        "a",
        0,
        joinList(0),
        "--balsa-voters=1",
        "--balsa-backup-restore",
        "--balsa-backup-dir=" + file.resolve("backups"));
    awaitReason("a", "is not an accessible directory");
  }

  @Test
  void aFixedListIsRefused() throws Exception {
    flags.clear();
    start(
        "a",
        0,
        from(snapshot("saved")),
        "--initial-advertise-peer-urls=" + peerUrl(0),
        "--initial-cluster=a=%s,b=%s".formatted(peerUrl(0), peerUrl(1)));
    String why = failureOf("a").getMessage();
    assertTrue(why.contains("needs --balsa-join or a single member"), why);
  }
}
