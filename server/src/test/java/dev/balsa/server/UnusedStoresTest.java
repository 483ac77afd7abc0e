package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store that was founded alone, and to which no client has written, counts as empty. */
class UnusedStoresTest extends ServerCluster {

  private static final String ALONE = "--balsa-voters=1";

  /** Runs a server as a package does, with the IDs that all such servers have. */
  private void install(String name, int slot, String... more) {
    List<String> joining = List.copyOf(flags);
    flags.clear();
    flags.add("--initial-advertise-peer-urls=http://127.0.0.1:1");
    start(name, slot, more);
    flags.clear();
    flags.addAll(joining);
    server(name);
  }

  private void installAndStop(String name, int slot) {
    install(name, slot);
    server(name).close();
  }

  private boolean isSetAside(String name) {
    return Files.exists(directory.resolve(name).resolve("removed-unused"));
  }

  private String backupDir() throws IOException {
    return "--balsa-backup-dir=" + Files.createDirectories(directory.resolve("backups"));
  }

  private void awaitBackup() {
    Eventually.until(
        "a backup",
        () ->
            Stream.of(directory.resolve("backups").toFile().list())
                .anyMatch(name -> name.endsWith(".db")));
  }

  @Test
  void twoFreshServersWaitForTheOneThatHasData() {
    install("a", 0);
    put("a", "written");
    kill("a");
    installAndStop("b", 1);
    install("c", 2);
    kill("c");
    start("b", 1);
    start("c", 2);
    awaitReason("b", "no answer from");
    awaitReason("c", "no answer from");

    start("a", 0);

    assertEquals("written", get("b"));
    assertEquals("written", get("c"));
    assertEquals(List.of(false, true), List.of(isSetAside("a"), isSetAside("b")));
  }

  @Test
  void aReinstalledServerWaitsBesideItsBackupsAndRestoresThemOnRequest() throws IOException {
    flags.addAll(List.of(joinList(0), ALONE, backupDir()));
    start("a", 0);
    put("a", "written");
    awaitBackup();
    server("a").close();
    wipe("a");
    installAndStop("a", 0);

    start("a", 0);
    awaitReason("a", "so no empty cluster is founded");
    kill("a");

    start("a", 0, "--balsa-backup-restore");
    assertEquals("written", get("a"));
  }

  /** With a checkpoint after every entry, only the store has the write; otherwise only the log. */
  @ParameterizedTest
  @CsvSource({"key, 10000", "lease, 1", "user, 1"})
  void whatAClientHasWrittenIsKept(String what, int snapshotCount) {
    assertKeptAfterACrash(what, snapshotCount);
  }

  @ParameterizedTest
  @CsvSource({"key, 1", "lease, 10000", "user, 10000", "role, 1", "deleted role, 1"})
  @Tag("extended")
  void everythingThatAClientHasWrittenIsKept(String what, int snapshotCount) {
    assertKeptAfterACrash(what, snapshotCount);
  }

  private void assertKeptAfterACrash(String what, int snapshotCount) {
    install("a", 0, "--snapshot-count=" + snapshotCount);
    long founding = cluster("a").foundingId();
    try (BalsaClient client = BalsaClient.connect(server("a").endpoint())) {
      switch (what) {
        case "key" -> client.kv().put("key", "value").await();
        case "lease" -> client.leases().grantUnattended(Duration.ofHours(1)).await();
        case "user" -> client.auth().addUser("alice", "secret").await();
        default -> client.auth().addRole("reader").await();
      }
      if (what.equals("deleted role")) {
        client.auth().deleteRole("reader").await();
      }
    }
    if (snapshotCount == 1) {
      server("a").close();
    }
    kill("a");

    start("a", 0, joinList(0), ALONE);

    assertEquals(founding, cluster("a").foundingId());
    assertFalse(isSetAside("a"));
  }

  /** The password is that of the second start; a client takes the action before it. */
  @ParameterizedTest
  @CsvSource({
    "10000, secret, nothing",
    "1, secret, nothing",
    "1, secret, passwd",
    "1, '', nothing"
  })
  void theRootUserOfTheSettingsIsNoWrite(int snapshotCount, String password, String action) {
    assertRootCountsOnlyIfItWouldBeLost(snapshotCount, password, action);
  }

  @ParameterizedTest
  @CsvSource({
    "10000, secret, passwd",
    "10000, secret, role",
    "1, secret, role",
    "10000, other, nothing",
    "1, other, nothing",
    "10000, '', nothing"
  })
  @Tag("extended")
  void anyOtherRootUserIsData(int snapshotCount, String password, String action) {
    assertRootCountsOnlyIfItWouldBeLost(snapshotCount, password, action);
  }

  private void assertRootCountsOnlyIfItWouldBeLost(
      int snapshotCount, String password, String action) {
    install("a", 0, "--snapshot-count=" + snapshotCount, "--root-password=secret");
    try (BalsaClient client =
        BalsaClient.builder().endpoints(server("a").endpoint()).user("root", "secret").build()) {
      switch (action) {
        case "passwd" -> client.auth().changePassword("root", "changed").await();
        case "role" -> client.auth().addRole("reader").await();
        default -> assertTrue(client.kv().get("key").await().isEmpty());
      }
    }
    if (snapshotCount == 1) {
      server("a").close();
    }
    kill("a");

    start("a", 0, joinList(0), ALONE, "--root-password=" + password);

    assertTrue(server("a").memberApi().authority().isEnabled());
    assertEquals(password.equals("secret") && action.equals("nothing"), isSetAside("a"));
  }

  @Test
  void readsRestartsAndCheckpointsLeaveAStoreUnused() {
    install("a", 0, "--snapshot-count=1");
    server("a").close();
    install("a", 0);
    long founding = cluster("a").foundingId();
    try (BalsaClient client = BalsaClient.connect(server("a").endpoint())) {
      assertTrue(client.kv().get("key").await().isEmpty());
      assertTrue(client.auth().users().await().isEmpty());
      assertTrue(client.maintenance().alarms().await().isEmpty());
    }
    kill("a");

    start("a", 0, joinList(0), ALONE);

    assertNotEquals(founding, cluster("a").foundingId());
  }

  @Test
  void aClusterOfOneThatWasFoundedWithAJoinListStays() {
    flags.addAll(List.of(joinList(0), ALONE, "--snapshot-count=1"));
    start("a", 0);
    long founding = cluster("a").foundingId();
    server("a").close();

    start("a", 0);

    assertEquals(founding, cluster("a").foundingId());
  }

  @Test
  @Tag("extended")
  void anUnusedStoreIsNothingToRecoverFrom() throws Exception {
    installAndStop("a", 0);

    start("a", 0, joinList(0), "--force-new-cluster");

    String why = failureOf("a").getMessage();
    assertTrue(why.contains("needs a member with data"), why);
  }

  @Test
  @Tag("extended")
  void freshServersFoundTheClusterOfTheirFixedList() throws Exception {
    for (int i = 0; i < SIZE; i++) {
      installAndStop("m" + i, i);
    }

    form();

    put(0, "key", "written");
    assertEquals("written", get(2, "key"));
  }

  @Test
  @Tag("extended")
  void aMemberOfAFixedListFoundsNothingBesideItsOwnBackups() throws Exception {
    flags.clear();
    flags.add(backupDir());
    flags.add("--initial-cluster=a=%s,b=%s".formatted(peerUrl(0), peerUrl(1)));
    start("a", 0, "--initial-advertise-peer-urls=" + peerUrl(0));
    start("b", 1, "--initial-advertise-peer-urls=" + peerUrl(1), "--balsa-backup-read-only");
    server("b");
    awaitBackup();
    kill("a", "b");
    wipe("a");

    start("a", 0, "--initial-advertise-peer-urls=" + peerUrl(0));

    String why = failureOf("a").getMessage();
    assertTrue(why.contains("missing volume"), why);
  }

  @Test
  void aCrashWhileTheStoreIsSetAsideLeavesAnEmptyMember() throws IOException {
    installAndStop("a", 0);
    Path data = directory.resolve("a");
    Path moved = Files.createDirectories(data.resolve(".removing-unused/member"));
    Files.move(data.resolve("member/wal"), moved.resolve("wal"));

    start("a", 0);

    awaitReason("a", "no answer from");
    assertTrue(Files.exists(data.resolve("removed-unused/member/store")));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  @Tag("extended")
  @Needs(Program.ETCD)
  void theSameHoldsForTheDirectoryOfAnEtcd(boolean written) throws Exception {
    founders = 1;
    startEtcds();
    if (written) {
      putThroughEtcd();
    }
    stop(0);

    start("m0", 0, joinList(0), ALONE);

    server("m0");
    assertEquals(!written, isSetAside("m0"));
  }

  private void putThroughEtcd() {
    try (BalsaClient client = BalsaClient.connect(clientUrl(0))) {
      client.kv().put("key", "written").await();
    }
  }
}
