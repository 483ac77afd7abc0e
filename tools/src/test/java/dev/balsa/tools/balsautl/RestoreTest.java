package dev.balsa.tools.balsautl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.storage.backup.StateFile;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Creates data directories from snapshots, without an etcd. */
class RestoreTest extends OwnDirectory {

  /** A snapshot of a store with this number of revisions. */
  private Path snapshot(int puts) throws Exception {
    return snapshot(puts, i -> ("value" + i).getBytes(UTF_8));
  }

  private Path snapshot(int puts, IntFunction<byte[]> values) throws Exception {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      store.beginBatch();
      store.grantLease(7, 100);
      for (int i = 0; i < puts; i++) {
        store.apply(Op.Put.of(("key" + i % 1_000).getBytes(UTF_8), values.apply(i)));
      }
      store.commitBatch(puts, 3);
      return save(store.snapshot(), "snapshot" + puts + ".db");
    }
  }

  private Path save(BackendSnapshot snapshot, String name) throws Exception {
    Path file = directory.resolve(name);
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    try (StateFile state = new StateFile(snapshot, "3.7.0");
        OutputStream out = Files.newOutputStream(file);
        DigestOutputStream digest = new DigestOutputStream(out, sha256)) {
      while (state.measure(1_000)) {
        // until everything has been checked
      }
      byte[] buffer = new byte[10_000];
      for (int n = state.read(buffer); n > 0; n = state.read(buffer)) {
        digest.write(buffer, 0, n);
      }
      out.write(sha256.digest());
    }
    return file;
  }

  /** Restores each member by itself into a new directory, and starts the first ones. */
  private List<BalsaServer> restoreAndStart(Path file, int size, int started, String... flags)
      throws Exception {
    Path home = Files.createTempDirectory(directory, "cluster");
    List<String> peers = Stream.generate(() -> Ports.url(Ports.free())).limit(size).toList();
    String cluster =
        IntStream.range(0, size).mapToObj(i -> "m" + i + "=" + peers.get(i)).collect(joining(","));
    List<Future<BalsaServer>> starting = new ArrayList<>();
    for (int i = 0; i < started; i++) {
      Path data = home.resolve("m" + i);
      List<Object> line = new ArrayList<>(List.of("snapshot restore", file, "--data-dir", data));
      line.addAll(List.of("--name=m" + i, "--initial-cluster=" + cluster));
      line.add("--initial-advertise-peer-urls=" + peers.get(i));
      line.addAll(List.of(flags));
      UtlRun.ok(line.toArray());
      BalsaConfig config =
          SingleServer.onFreePort(data)
              .set(MemberSettings.NAME, "m" + i)
              .peerUrl(peers.get(i))
              .set(ClusterSettings.INITIAL_CLUSTER, cluster)
              .build();
      FutureTask<BalsaServer> start = new FutureTask<>(() -> BalsaServer.start(config));
      new Thread(start).start();
      starting.add(start);
    }
    List<BalsaServer> servers = new ArrayList<>();
    for (Future<BalsaServer> each : starting) {
      servers.add(each.get(60, TimeUnit.SECONDS));
    }
    return servers;
  }

  @Test
  void threeMembersRestoredFromOneSnapshotFormACluster() throws Exception {
    List<BalsaServer> servers = restoreAndStart(snapshot(3_000), 3, 3, "--bump-revision=0");
    try (HeldState one = new HeldState(servers.get(0).clientPort());
        HeldState three = new HeldState(servers.get(2).clientPort())) {
      assertEquals(3_001, one.revision());
      one.put("new", "thing", 7);
      HeldState.same(one, three, 1_500);
      assertEquals("100 [new]", three.leases().get(7L));
    } finally {
      servers.forEach(BalsaServer::close);
    }
  }

  @Test
  void aBackupThatBeginsDuringARemovalRestoresEveryKeyAndNoDeletedOne() throws Exception {
    try (Store store =
        Store.open(RocksBackend.open(directory.resolve("old")), StoreConfig.DEFAULT)) {
      store.beginBatch();
      for (int i = 0; i < 3_000; i++) {
        store.apply(
            Op.Put.of((i % 100 == 0 ? "kept" + i : "hot" + i % 7).getBytes(UTF_8), new byte[9]));
        if (i % 100 == 0) { // a survivor lies between each of these keys and its deletion
          store.apply(new Op.Delete(KeyRange.single(("gone" + (i - 100)).getBytes(UTF_8)), false));
          store.apply(Op.Put.of(("gone" + i).getBytes(UTF_8), new byte[9]));
        }
      }
      store.compact(store.revision() - 5);
      store.commitBatch(1, 1);
      List<BackendSnapshot> begun = new ArrayList<>();
      while (store.compactStep(32) > 0) {
        if (countRecords(store) < store.view().versionCount()) { // the index loses a range later
          begun.add(store.snapshot());
        }
      }
      store.defragment();
      for (int moment : new int[] {0, begun.size() - 1}) {
        Path file = save(begun.get(moment), moment + ".db");
        try (BalsaServer server = restoreAndStart(file, 1, 1, "--bump-revision=0").get(0);
            HeldState restored = new HeldState(server.clientPort())) {
          assertEquals(store.revision(), restored.revision());
          assertEquals(store.view().keyCount(), restored.keys(0).size());
          assertEquals(store.view().hashKv(0).hash(), restored.hashKv(0).hash());
        }
      }
    }
  }

  private static long countRecords(Store store) {
    long records = 0;
    try (BackendSnapshot snapshot = store.snapshot();
        BackendSnapshot.Cursor cursor = snapshot.cursor(Space.KEY)) {
      while (cursor.next()) {
        records++;
      }
    }
    return records;
  }

  @Test
  void everyRestoreOfOneBackupBeginsAboveTheLastAndCompactsTheHistory() throws Exception {
    Path file = snapshot(40);
    long reached = 1_000;
    String[][] flags = {{}, {"--bump-revision=1000000000", "--mark-compacted"}}; // etcd's recipe
    for (int[] shape : new int[][] {{1, 1, 0}, {3, 3, 0}, {3, 2, 1}, {1, 1, 1}, {1, 1, 0}}) {
      List<BalsaServer> servers = restoreAndStart(file, shape[0], shape[1], flags[shape[2]]);
      try (HeldState first = new HeldState(servers.get(0).clientPort());
          HeldState last = new HeldState(servers.get(servers.size() - 1).clientPort())) {
        long begin = last.revision();
        assertTrue(begin > reached && begin < 100_000_000_000_000L, begin + " after " + reached);
        assertEquals(begin, first.hashKv(0).compactRevision());
        assertEquals(40, first.keys(0).size());
        first.put("one", "x", 0);
        first.put("two", "x", 7);
        HeldState.same(first, last, begin + 1);
        reached = first.revision();
      } finally {
        servers.forEach(BalsaServer::close);
      }
    }
  }

  @Test
  void oneMemberOfThreeIsNotServedAsAClusterOfItsOwn() throws Exception {
    Path data = directory.resolve("m1");
    UtlRun.ok("snapshot restore", snapshot(5), "--data-dir", data, "--name", "m1");
    String peer = "http://127.0.0.1:" + Ports.free();
    SingleServer config =
        SingleServer.onFreePort(data)
            .set(MemberSettings.NAME, "m1")
            .peerUrl(peer)
            .set(ClusterSettings.INITIAL_CLUSTER_STATE, "existing");
    String others = ",m2=http://127.0.0.1:" + Ports.free() + ",m3=http://127.0.0.1:" + Ports.free();
    BalsaConfig three = config.set(ClusterSettings.INITIAL_CLUSTER, "m1=" + peer + others).build();
    String why = assertThrows(IOException.class, () -> BalsaServer.start(three)).getMessage();
    assertTrue(why.contains("restored for a cluster of one member"), why);
    assertTrue(why.contains("--initial-cluster m1=" + peer + others), why);
    BalsaConfig misnamed = config.set(ClusterSettings.INITIAL_CLUSTER, "m2=" + peer).build();
    String name = assertThrows(IOException.class, () -> BalsaServer.start(misnamed)).getMessage();
    assertTrue(name.contains("does not contain this member's name m1"), name);
    String alone = why.substring(why.lastIndexOf("--initial-cluster ") + 18);
    config.set(ClusterSettings.INITIAL_CLUSTER, alone).start().close();
    // A member that has served may have lost contact with the others since.
    BalsaServer.start(three).close();
  }

  @Test
  void aBumpedRevisionHidesTheOldHistoryFromWatchers() throws Exception {
    Path file = snapshot(100);
    Path data = directory.resolve("bumped");
    UtlRun.ok(
        "snapshot restore", file, "--data-dir", data, "--bump-revision", 1_000, "--mark-compacted");
    try (BalsaServer server = SingleServer.onFreePort(data).start();
        HeldState state = new HeldState(server.clientPort())) {
      long bumped = state.revision();
      assertTrue(bumped >= 1_101, "revision " + bumped);
      assertEquals(100, state.keys(0).size());
      assertEquals(bumped, state.hashKv(0).compactRevision());
      state.put("next", "x", 0);
      assertEquals(bumped + 1, state.events(bumped + 1, bumped + 1).get(0).revision());
    }
  }

  @Test
  void rejectsDamagedSnapshotsAndConflictingFlags() throws Exception {
    Path file = snapshot(200);
    byte[] good = Files.readAllBytes(file);
    Path bad = directory.resolve("bad.db");
    Path data = directory.resolve("data");
    byte[] flipped = good.clone();
    flipped[5 * 4_096 + 3_000] ^= 1;
    Files.write(bad, flipped);
    for (String[] command : new String[][] {{"verify"}, {"restore", "--data-dir=" + data}}) {
      List<Object> arguments = new ArrayList<>(List.of("snapshot", command[0], bad));
      if (command.length > 1) {
        arguments.add(command[1]);
      }
      String why = UtlRun.refused(arguments.toArray());
      assertTrue(why.contains("SHA-256"), why);
    }
    flipped = good.clone();
    flipped[5 * 4_096] ^= 1;
    Files.write(bad, flipped);
    String page = UtlRun.refused("snapshot status", bad);
    assertTrue(page.contains("page 5 (byte 20480)"), page);
    Files.write(bad, java.util.Arrays.copyOf(good, good.length - 32));
    String noHash = UtlRun.refused("snapshot restore", bad, "--data-dir", data);
    assertTrue(noHash.contains("--skip-hash-check"), noHash);
    assertFalse(Files.exists(data));
    UtlRun.ok("snapshot restore", bad, "--skip-hash-check", "--data-dir", data);
    String again = UtlRun.refused("snapshot restore", file, "--data-dir", data);
    assertTrue(again.contains("already exists"), again);
    assertEquals(2, UtlRun.of("snapshot restore", file, "--bump-revision=5").exit());
    assertEquals(List.of("bad.db", "data", "snapshot200.db"), names());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
  void aMemberThatCannotBeLookedUpDoesNotPassForMissing() throws Exception {
    Path file = snapshot(1);
    Path data = Files.createDirectory(file.resolveSibling("data"));
    Files.createSymbolicLink(data.resolve("member"), file.resolveSibling("unmounted"));
    String reason = UtlRun.refused("snapshot restore", file, "--data-dir", data);
    assertTrue(reason.contains("a member already exists"), reason);
  }

  private List<String> names() {
    return java.util.Arrays.stream(directory.toFile().list()).sorted().toList();
  }

  @Test
  void checkReportsTheDamagedPart() throws Exception {
    Path data = directory.resolve("data");
    UtlRun.ok("snapshot restore", snapshot(500), "--data-dir", data);
    assertTrue(UtlRun.ok("check", data, "-w", "json").contains("\"state\":\"ok\""));
    Path table;
    try (var files = Files.list(data.resolve("member/store"))) {
      table = files.filter(each -> each.toString().endsWith(".sst")).sorted().findFirst().get();
    }
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length / 3] ^= 1;
    Files.write(table, bytes);
    UtlRun store = UtlRun.of("check", data);
    assertEquals(1, store.exit());
    assertTrue(store.out().contains("store, damaged"), store.out());
    assertTrue(store.out().contains(table.getFileName().toString()), store.out());
    assertFalse(store.out().contains("another process"), store.out());
    assertTrue(store.err().contains("member rebuild --data-dir " + data), store.err());
    assertTrue(store.err().contains("balsautl snapshot restore BACKUP"), store.err());
    String key =
        "--balsa-encryption-key-file=" + Files.writeString(directory.resolve("k"), "ab".repeat(32));
    String advice = UtlRun.of("check", data, key, "--wal-dir", data.resolve("member/wal")).err();
    assertTrue(advice.contains(" --wal-dir " + data.resolve("member/wal") + " " + key), advice);
    Path wal = data.resolve("member/wal/0000000000000000-0000000000000000.wal");
    byte[] log = Files.readAllBytes(wal);
    log[60] ^= 1;
    Files.write(wal, log);
    UtlRun both = UtlRun.of("check", data);
    assertTrue(both.out().contains("log, damaged, log damaged: " + wal), both.out());
  }

  @Test
  void checkComparesTheSavedKeyIndexWithTheHistory() throws Exception {
    Path data = directory.resolve("data");
    Path other = directory.resolve("other");
    UtlRun.ok("snapshot restore", snapshot(500), "--data-dir", data, "--bump-revision=0");
    UtlRun.ok("snapshot restore", snapshot(400), "--data-dir", other, "--bump-revision=0");
    Path store = data.resolve("member/store");
    Path index = store.resolve("key-index");
    try (Store whole = Store.open(RocksBackend.open(store), StoreConfig.DEFAULT);
        FileChannel out =
            FileChannel.open(index, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      assertEquals(501, whole.saveIndex(out));
    }
    byte[] good = Files.readAllBytes(index);
    String fine = UtlRun.ok("check", data);
    assertTrue(fine.contains("index, ok, saved at revision 501, " + good.length), fine);
    byte[] flipped = good.clone();
    flipped[good.length / 2] ^= 1;
    Files.write(index, flipped);
    UtlRun damaged = UtlRun.of("check", data);
    assertEquals(1, damaged.exit());
    assertTrue(damaged.out().contains("index, damaged, " + index + ": block"), damaged.out());
    assertTrue(damaged.out().contains("at or after byte"), damaged.out());
    assertTrue(damaged.out().contains("the next start reads the history"), damaged.out());
    assertEquals("", damaged.err(), "nothing is to be done about it");
    Files.write(other.resolve("member/store/key-index"), good);
    UtlRun early = UtlRun.of("check", other);
    assertEquals(0, early.exit(), early.out());
    assertTrue(early.out().contains("it was saved at revision 501"), early.out());
  }

  @Test
  void theFirstStartOfALargeStoreNeedNotReadItsHistory() throws Exception {
    Path data = directory.resolve("data");
    UtlRun.ok("snapshot restore", snapshot(50_000), "--data-dir", data, "--bump-revision=0");
    String found = UtlRun.ok("check", data);
    assertTrue(found.contains("index, ok, saved at revision 50001"), found);
  }

  @Test
  void theFirstStartNeedNotReadAFewLargeValues() throws Exception {
    byte[] value = new byte[1_200_000];
    new Random(1).nextBytes(value);
    Path data = directory.resolve("data");
    String restored = UtlRun.ok("snapshot restore", snapshot(15, _ -> value), "--data-dir", data);
    String found = UtlRun.ok("check", data);
    assertTrue(found.contains("index, ok, saved at " + restored.split("ready: |,", -1)[1]), found);
  }

  /** The import runs beside the verification, and may meet the damage first or not at all. */
  @Test
  void anyDamageIsReportedAsAWrongChecksumAndLeavesNothing() throws Exception {
    byte[] good = Files.readAllBytes(snapshot(2_000));
    long seed = Long.getLong("restore.seed", 20261229L);
    Random random = new Random(seed);
    Path data = directory.resolve("data");
    for (int round = 0; round < (Boolean.getBoolean("test.all.variants") ? 200 : 10); round++) {
      byte[] bytes = good.clone();
      int page = random.nextInt(4, good.length / 4_096);
      bytes[page * 4_096 + random.nextInt(round % 2 == 0 ? 32 : 4_096)] ^=
          (byte) (1 << random.nextInt(8));
      Path bad = Files.write(directory.resolve("bad.db"), bytes);
      String why = UtlRun.refused("snapshot restore", bad, "--data-dir", data);
      assertTrue(why.contains("SHA-256"), "seed " + seed + ": " + why);
      assertFalse(Files.exists(data), "seed " + seed);
    }
  }

  @Test
  void aPendingCopyCountsAsTheStoreOnceTheLogHasItsMark() throws Exception {
    Path data = directory.resolve("data");
    Path other = directory.resolve("other");
    UtlRun.ok("snapshot restore", snapshot(100), "--data-dir", data, "--bump-revision=0");
    UtlRun.ok("snapshot restore", snapshot(50), "--data-dir", other, "--bump-revision=0");
    String expected = UtlRun.ok("hashkv", data);
    // The mark is at 1, and both stores have reached it: the plain name has priority.
    Files.move(other.resolve("member/store"), data.resolve("member/store-0000000000000001"));
    assertEquals(expected, UtlRun.ok("hashkv", data));
    Files.move(data.resolve("member/store"), directory.resolve("gone"));
    assertTrue(UtlRun.ok("hashkv", data).contains(", 51, "));
    assertTrue(UtlRun.of("check", data).out().contains("belongs to another cluster"));
    Path pending = data.resolve("member/store-0000000000000001");
    Files.move(pending, directory.resolve("foreign"));
    Files.move(directory.resolve("gone"), pending);
    UtlRun.ok("check", data);
  }

  @Test
  @Tag("extended")
  void aKilledRestoreIsAtomic() throws Exception {
    Path file = snapshot(30_000);
    Path data = directory.resolve("killed");
    Path unfinished = data.resolve("member.unfinished");
    int cutOff = 0;
    for (int round = 0; round < 2; round++) {
      Process restore = utlProcess("snapshot", "restore", file, "--data-dir", data);
      awaitProgress(restore, unfinished, round);
      restore.destroyForcibly().waitFor();
      if (Files.exists(data.resolve("member"))) {
        UtlRun.ok("check", data);
        Scratch.delete(data);
      } else if (Files.exists(unfinished)) {
        cutOff++;
        IOException refusal =
            org.junit.jupiter.api.Assertions.assertThrows(
                IOException.class, () -> SingleServer.onFreePort(data).start().close());
        assertTrue(refusal.getMessage().contains("is unfinished"), refusal.getMessage());
      }
    }
    assertTrue(cutOff > 0, "no restore was caught in the middle");
    UtlRun.ok("snapshot restore --bump-revision=0", file, "--data-dir", data);
    assertFalse(Files.exists(unfinished));
    try (BalsaServer server = SingleServer.onFreePort(data).start();
        HeldState state = new HeldState(server.clientPort())) {
      assertEquals(30_001, state.revision());
    }
  }

  /** For example a mounted disk, or a link to a faster one. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
  void restoresIntoExistingDirectoriesWithUnrelatedFiles() throws Exception {
    Path data = Files.createDirectories(directory.resolve("disk"));
    Files.createDirectory(data.resolve("lost+found"));
    Path quick = Files.createDirectories(directory.resolve("quick"));
    Path wal = Files.createSymbolicLink(directory.resolve("wal"), quick);
    Path file = snapshot(20);
    UtlRun.ok("snapshot restore", file, "--data-dir", data, "--wal-dir", wal);
    UtlRun.ok("check", data, "--wal-dir", wal);
    assertEquals(
        List.of(
            "0000000000000000-0000000000000000.wal",
            "balsa.jvm.lock",
            "balsa.lock",
            "newest-segment-0000000000000000"),
        Stream.of(quick.toFile().list()).sorted().toList());
    assertTrue(Files.isSymbolicLink(wal));
    String again =
        UtlRun.refused(
            "snapshot restore", file, "--data-dir", directory.resolve("new"), "--wal-dir", wal);
    assertTrue(again.contains("a log already exists"), again);
  }

  /** As an administrator does on a server that runs as a service. */
  @Test
  void aRestoreAsRootKeepsTheDirectoryOwner() throws Exception {
    Path data = Files.createDirectories(directory.resolve("service"));
    assumeTrue(Files.getAttribute(data, "unix:uid").equals(0), "only root can give files away");
    Files.setAttribute(data, "unix:uid", 12_345);
    UtlRun.ok("snapshot restore", snapshot(5), "--data-dir", data);
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        assertEquals(12_345, Files.getAttribute(file, "unix:uid"), file.toString());
      }
    }
  }

  /** Waits until the store has this number of files, or the restore has ended. */
  private static void awaitProgress(Process restore, Path unfinished, int round) {
    File store = unfinished.resolve("store").toFile();
    while (restore.isAlive()) {
      String[] files = store.list();
      if (files != null && files.length > 4 * round) {
        return;
      }
      // The kill races with the restore, so the pauses must not grow.
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static Process utlProcess(Object... arguments) throws IOException {
    return ChildJvm.quick().process(BalsaUtl.class, arguments).redirectErrorStream(true).start();
  }
}
