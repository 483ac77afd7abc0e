package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Scratch;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Self-managing members whose directories or join lists are unusual. */
@Tag("extended")
class OddDirectoriesTest extends ServerCluster {

  private void damage(String name) throws IOException {
    Files.writeString(directory.resolve(name).resolve("member/damaged"), "its store is damaged");
  }

  /** Leaves a, whose join list names only itself, with a copy of its data that names b. */
  private void rebuildTheFirstOfTwo() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1"));
    start("a", 0);
    put("a", "kept");
    start("b", 1);
    long clusterId = cluster("b").clusterId();
    long formerId = cluster("a").memberId();
    server("a")
        .memberApi()
        .maintenance()
        .damage()
        .report(
            new DataDamagedException("its store is damaged"), DamagePolicy.Effect.WRONG_ANSWERS);
    server("a").awaitTermination();
    assertTrue(server("a").startsOver());

    start("a", 0);
    assertEquals(clusterId, cluster("a").clusterId());
    assertNotEquals(formerId, cluster("a").memberId());
    assertEquals("kept", get("a"));
  }

  private void stopAndEmptyTheFirst() throws IOException {
    kill("a");
    Scratch.delete(directory.resolve("a/member"));
  }

  @Test
  void aMemberWhoseJoinListNamesOnlyItselfIsRebuiltByTheMemberItKnewAndFoundsNoSecondCluster()
      throws Exception {
    rebuildTheFirstOfTwo();
    kill("b");
    stopAndEmptyTheFirst();
    start("a", 0, "--balsa-voter-timeout=2s");
    Path copy = directory.resolve("a/removed-damaged");
    awaitReason("a", "to found a new cluster, move " + copy + " away");
    kill("a");
    Scratch.delete(copy);
    start("a", 0);
    assertEquals(1, cluster("a").members().size());
  }

  @Test
  void aMemberWithAnotherJoinListDoesNotReturnToTheClusterOfItsFormerData() throws Exception {
    rebuildTheFirstOfTwo();
    long formerCluster = cluster("b").clusterId();
    stopAndEmptyTheFirst();
    flags.add(joinList(2, 3));
    start("a", 2);
    start("c", 3);
    assertNotEquals(formerCluster, cluster("a").clusterId());
    assertEquals(cluster("c").clusterId(), cluster("a").clusterId());
  }

  @Test
  void aMemberOnAnotherFileSystemIsRebuiltThere() throws Exception {
    Path shared = Path.of("/dev/shm");
    Path target = Path.of("target").toAbsolutePath();
    assumeTrue(
        Files.isDirectory(shared)
            && !Files.getFileStore(shared).equals(Files.getFileStore(target)));
    Path volume =
        Files.createTempDirectory(
            Files.getFileStore(directory).equals(Files.getFileStore(shared)) ? target : shared,
            "volume");
    try {
      Path member =
          Files.createSymbolicLink(
              Files.createDirectory(directory.resolve("a")).resolve("member"), volume);
      startThree();
      awaitVoters("a", "b", "c");
      put("a", "kept");
      kill("a");
      damage("a");
      start("a", 0);
      assertEquals("kept", get("a"));
      assertTrue(
          Files.isSymbolicLink(member)
              && Files.isDirectory(volume.resolve("removed-damaged/store")));
    } finally {
      kill("a");
      Scratch.delete(volume);
    }
  }

  @Test
  void membersWhoseDataVolumesAreNotMountedAreToldToMountThem() throws Exception {
    List<String> names = List.of("a", "b", "c");
    flags.addAll(List.of("--snapshot-count=5", "--snapshot-catchup-entries=1"));
    Runnable startAll =
        () ->
            names.forEach(
                name ->
                    start(
                        name,
                        names.indexOf(name),
                        "--wal-dir=" + directory.resolve("log-" + name)));
    startAll.run();
    awaitVoters("a", "b", "c");
    for (int i = 0; i < 30; i++) {
      put("a", "kept");
    }
    kill("a", "b", "c");
    for (String name : names) {
      Files.move(directory.resolve(name), directory.resolve("volume-" + name));
    }
    startAll.run();
    for (String name : names) {
      String refusal = failureOf(name).getMessage();
      assertTrue(
          refusal.contains("check --data-dir and its mount") && !refusal.contains("backup"),
          refusal);
      Scratch.delete(directory.resolve(name));
      Files.move(directory.resolve("volume-" + name), directory.resolve(name));
    }
    startAll.run();
    assertEquals("kept", get("a"));
  }

  @Test
  void everyFileOfARebuiltEncryptedMemberIsAKnownEntry() throws Exception {
    flags.add(
        "--balsa-encryption-key-file="
            + Files.writeString(directory.resolve("key"), "ab".repeat(32)));
    startThree();
    awaitVoters("a", "b", "c");
    kill("a");
    damage("a");
    start("a", 0);
    put("a", "value");
    MemberFiles files = MemberFiles.of(new FileDisk(), directory.resolve("a"));
    Map<DirectoryEntry.Place, Path> places =
        Map.of(
            DirectoryEntry.Place.DATA,
            files.dataDir(),
            DirectoryEntry.Place.MEMBER,
            files.memberDir(),
            DirectoryEntry.Place.LOG,
            files.walDir());
    for (var place : places.entrySet()) {
      for (String name : files.disk().list(place.getValue())) {
        assertTrue(
            DirectoryEntry.isKnown(place.getKey(), name)
                || DirectoryEntry.isKnown(DirectoryEntry.Place.BOTH, name),
            name);
      }
    }
  }
}
