package dev.balsa.tools.balsautl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.ServerError;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Maintenance.Hash;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.LogSegmentName;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores any point in time from a backup and the log that a member archives beside it. */
class ArchiveRestoreTest extends OwnDirectory {

  private static final long SEED = Long.getLong("archive.seed", 23L);
  private static final int KEYS = 300;

  /** A key pair from age-keygen, used only in these tests. */
  private static final String PUBLIC_KEY =
      "age1rrzj275jmly4q9f7wccu5xevef8550c8l4k53fkt0al63fcecf7snnez67";

  private static final String PRIVATE_KEY =
      "AGE-SECRET-KEY-1TXTEDMF2L2H6CHD2H7MRZRCCAUZHY5SUGCUDPZSGKQ8CNXSY6YAQ0AQFX6";

  private final Path backups = directory.resolve("backups");
  private final Random random = new Random(SEED);
  private int restores;

  /** A member's state at a revision, as its clients saw it. */
  private record Seen(
      long revision,
      List<KeyValue> keys,
      SortedMap<Long, String> leases,
      List<String> users,
      Hash hash) {

    static Seen of(HeldState state) {
      return new Seen(
          state.revision(), state.keys(0), state.leases(), state.usersAndRoles(), state.hashKv(0));
    }
  }

  private BalsaServer member() throws IOException {
    return member("");
  }

  private BalsaServer member(String recipient) throws IOException {
    return member(recipient, "");
  }

  private BalsaServer member(String recipient, String command) throws IOException {
    return member(directory.resolve("member"), recipient, command);
  }

  private BalsaServer member(Path data, String recipient, String command) throws IOException {
    BalsaServer member =
        SingleServer.onFreePort(data)
            .set(ClusterSettings.INITIAL_CLUSTER_TOKEN, data.getFileName().toString())
            .set(BackupSettings.DIRECTORY, backups.toString())
            .set(BackupSettings.LAG, Duration.ofSeconds(1))
            .set(BackupSettings.RECIPIENT, recipient)
            .set(BackupSettings.COMMAND, command)
            .start();
    Eventually.until(
        "a backup",
        () -> names(backups).stream().anyMatch(name -> name.matches(".*-r\\d+\\.db(\\.age)?")));
    return member;
  }

  private static List<String> names(Path directory) {
    String[] names = directory.toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  @Test
  void everyRestorePointMatchesWhatClientsSaw() throws Exception {
    System.out.println("archive: -Darchive.seed=" + SEED);
    List<Seen> moments = new ArrayList<>();
    for (int life = 0; life < 3; life++) {
      try (BalsaServer member = member();
          HeldState state = new HeldState(member.clientPort(), KEYS)) {
        if (life == 0) {
          state.fill(random);
        }
        for (int i = 0; i < 4; i++) {
          change(state, life * 10 + i);
          moments.add(Seen.of(state));
        }
      }
    }
    for (int i : new int[] {0, random.nextInt(moments.size()), moments.size() - 1}) {
      Seen then = moments.get(i);
      Path restored = directory.resolve("restored-" + i);
      UtlRun.ok(
          "snapshot restore --bump-revision=0 --backup-dir",
          backups,
          "--revision",
          then.revision(),
          "--data-dir",
          restored);
      try (BalsaServer balsa = SingleServer.onFreePort(restored).start();
          HeldState state = new HeldState(balsa.clientPort(), KEYS)) {
        same(then, Seen.of(state));
      }
    }
  }

  @Test
  void aRestoreRepeatsNoWriteAndRefusesTheRetriesOfEarlierOnes() throws Exception {
    var method = WriteMethods.aliasOf(KVGrpc.getPutMethod());
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    PutRequest inBackup;
    try (BalsaServer member = SingleServer.onFreePort(directory.resolve("member")).start();
        BalsaClient client = BalsaClient.connect(member.endpoint())) {
      inBackup = (PutRequest) member.memberApi().cluster().ticket().orElseThrow().addTo(put);
      client.raw().write(method, inBackup).await();
    }
    try (BalsaServer member = member();
        BalsaClient client = BalsaClient.connect(member.endpoint())) {
      var inLog = (PutRequest) member.memberApi().cluster().ticket().orElseThrow().addTo(put);
      for (PutRequest attempt : List.of(inBackup, inLog, inLog)) {
        client.raw().write(method, attempt).await();
      }
    }
    Path restored = directory.resolve("restored");
    UtlRun.ok("snapshot restore --backup-dir", backups, "--data-dir", restored);
    try (BalsaServer member = SingleServer.onFreePort(restored).start();
        BalsaClient client = BalsaClient.connect(member.endpoint())) {
      assertEquals(
          ServerError.WRITE_ID_EXPIRED.text(),
          assertThrows(BalsaException.class, client.raw().write(method, inBackup)::await)
              .getMessage());
      assertEquals(2, client.kv().get("key").await().orElseThrow().version());
      assertTrue(member.memberApi().cluster().ticket().isPresent());
    }
  }

  private String greeting(Object... moment) throws IOException {
    return greetingFrom(backups, moment);
  }

  private String greetingFrom(Path archive, Object... moment) throws IOException {
    Path restored = directory.resolve("restored-" + ++restores);
    List<Object> arguments =
        new ArrayList<>(List.of("snapshot restore --bump-revision=0 --backup-dir", archive));
    arguments.addAll(List.of(moment));
    arguments.addAll(List.of("--data-dir", restored));
    UtlRun.ok(arguments.toArray());
    return contents(restored);
  }

  private static String contents(Path restored) throws IOException {
    PrintWriter err = new PrintWriter(new StringWriter());
    try (Store store = StoppedMemberDirectories.in(restored, null).openStore(err)) {
      return store.view().range(Op.Range.of(KeyRange.from(new byte[] {0}), 0)).kvs().stream()
          .map(kv -> new String(kv.key(), UTF_8) + "=" + new String(kv.value(), UTF_8))
          .toList()
          .toString();
    }
  }

  @Test
  void everyRestoreOptionRecoversFromAnAccidentalDelete() throws Exception {
    try (BalsaServer member = member();
        HeldState state = new HeldState(member.clientPort())) {
      state.put("app/a", "1", 0);
      state.put("other", "1", 0);
      awaitNextSecond();
      String justBefore = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
      state.delete("app/", "app0");
      state.put("other", "2", 0);
      state.delete("app/", "app0");
      awaitNextSecond();
      assertEquals("[other=2]", restoredAfterClose(member));
      assertEquals("[app/a=1, other=1]", greeting("--at", justBefore));
    }
    assertEquals("[app/a=1, other=1]", greeting("--before", "delete app/*"));
    assertEquals("[app/a=1, other=1]", greeting("--before", "Delete  app/a"));
    assertEquals("[app/a=1, other=1]", greeting("--before", "delete x", "--before", "delete a*/"));
    assertEquals("[app/a=1]", greeting("--before", "put other", "--revision", 4));
    assertEquals("[other=1]", greeting("--revision", "4"));
    assertEquals("[other=1]", greeting("--at", "4"));
    assertEquals("[other=2]", greeting("--at", "now"));
    assertTrue(refused("--before", "delete nothing").contains("found no 'delete nothing' since"));
    assertTrue(refused("--revision", 9).contains("the newest revision in " + backups + " is 5"));
    assertTrue(UtlRun.ok("snapshot list --backup-dir", backups).contains("-r1.db, 1, "));
  }

  @Test
  @Tag("extended")
  void aDamagedSegmentIsReportedUnlessAnotherOneHasItsEntries() throws Exception {
    for (String value : List.of("1", "2", "3")) {
      try (BalsaServer member = member();
          HeldState state = new HeldState(member.clientPort())) {
        state.put("key", value, 0);
      }
    }
    List<LogSegmentName> all = new ArchiveDirectory(new FileDisk(), backups).segments();
    LogSegmentName damaged = all.get(all.size() - 2);
    byte[] content = Files.readAllBytes(backups.resolve(damaged.text()));
    Files.write(backups.resolve(damaged.text()), new byte[1]);
    String error = refused();
    assertTrue(error.contains(damaged.text() + " is damaged"), error);

    LogSegmentName copy =
        new LogSegmentName(
            damaged.line(), damaged.at().plusSeconds(1), damaged.firstIndex(), damaged.lastIndex());
    Files.write(backups.resolve(copy.text()), content);
    assertEquals("[key=3]", greeting());
  }

  /** A member that was cut off takes such a backup, and may be lost before it is mentioned. */
  @Test
  void aLateBackupOfAnOldStateDoesNotHideTheArchivedLog() throws Exception {
    try (BalsaServer member = member();
        HeldState state = new HeldState(member.clientPort())) {
      state.put("key", "archived", 0);
      assertEquals("[key=archived]", restoredAfterClose(member));
    }
    awaitNextSecond();
    BackupName first =
        names(backups).stream().flatMap(name -> BackupName.parse(name).stream()).toList().get(0);
    BackupName late = new BackupName(first.memberId(), Instant.now(), first.revision(), false);
    Files.copy(backups.resolve(first.text()), backups.resolve(late.text()));
    String why = refused();
    assertTrue(why.contains("these files do not name their founding"), why);
    long founding = BackupClaim.in(names(backups)).getFirst().founding();
    Files.createFile(backups.resolve(new BackupClaim(late, founding).text()));

    assertEquals("[key=archived]", greeting());
    assertEquals("[key=archived]", greeting("--at", "now"));
    assertEquals("[key=archived]", greeting("--revision", 2));
  }

  /** With the same flags, the clusters also have the same IDs. */
  @Test
  void clustersThatShareADirectoryRestoreTheirOwnData() throws Exception {
    for (String name : List.of("one", "two")) {
      try (BalsaServer member = member(directory.resolve(name), "", "");
          HeldState state = new HeldState(member.clientPort())) {
        state.put("name", name, 0);
        awaitBackups(name.equals("one") ? 1 : 2);
      }
    }
    String why = refused();
    assertTrue(why.contains("has backups of 2 clusters; choose one of these:"), why);
    List<String> choices =
        Pattern.compile("--cluster (\\S+)").matcher(why).results().map(r -> r.group(1)).toList();
    assertEquals(
        Set.of("[name=one]", "[name=two]"),
        Set.of(greeting("--cluster", choices.get(0)), greeting("--cluster", choices.get(1))));
    String list = UtlRun.ok("snapshot list --backup-dir", backups);
    assertTrue(list.contains(choices.get(0)) && list.contains(choices.get(1)), list);
    assertTrue(
        refused("--cluster", "beef").contains("has no backups of beef; choose one of these"));
  }

  @Test
  void aRestoreBeginsAboveAnEarlierOneWhoseClockWasAhead() throws Exception {
    String original;
    try (BalsaServer member = member()) {
      awaitBackups(1);
      original = Long.toHexString(member.memberApi().cluster().clusterId());
    }
    String restore = "snapshot restore --cluster " + original + " --backup-dir";
    long ahead = 4_000_000_000_000_000L;
    Path first = directory.resolve("first");
    UtlRun.ok(restore, backups, "--data-dir", first, "--bump-revision", ahead, "--mark-compacted");
    try (BalsaServer member = member(first, "", "")) {
      awaitBackups(2);
      assertTrue(member.memberApi().reads().view().revision() >= ahead);
    }
    Path second = directory.resolve("second");
    UtlRun.ok(restore, backups, "--data-dir", second);
    try (BalsaServer member = SingleServer.onFreePort(second).start()) {
      assertTrue(member.memberApi().reads().view().compactRevision() >= ahead + 1_000_000_000);
    }
  }

  @Test
  void aRestoredClusterInTheSameBackupDirectoryIsASeparateCluster() throws Exception {
    try (BalsaServer member = member();
        HeldState state = new HeldState(member.clientPort())) {
      state.put("name", "first", 0);
      state.put("name", "second", 0);
    }
    Path restored = directory.resolve("goes-on");
    UtlRun.ok(
        "snapshot restore --bump-revision=0 --backup-dir",
        backups,
        "--revision=2",
        "--data-dir",
        restored);
    long clusterId =
        StoppedMemberDirectories.in(restored, null).identity().orElseThrow().clusterId();
    try (BalsaServer member = member(restored, "", "");
        HeldState state = new HeldState(member.clientPort())) {
      awaitBackups(2);
      state.put("name", "other", 0);
    }
    assertTrue(refused("--revision", 3).contains("has backups of 2 clusters"));
    String id = Long.toHexString(clusterId);
    assertEquals("[name=other]", greeting("--cluster", id, "--revision", 3));

    String first =
        names(backups).stream()
            .filter(name -> name.matches("balsa-[0-9a-f]+-\\d{8}T\\d{6}Z-r2.db"))
            .findFirst()
            .orElseThrow();
    Path ofOneFile = directory.resolve("of-one-file");
    UtlRun.ok("snapshot verify", backups.resolve(first));
    UtlRun.ok("snapshot restore", backups.resolve(first), "--data-dir", ofOneFile);
    assertEquals("[name=first]", contents(ofOneFile));
  }

  @Test
  void aDirectoryWithoutBackupsDoesNotPassVerification() throws IOException {
    Files.createDirectories(backups);
    String error = UtlRun.refused("snapshot verify --backup-dir", backups);
    assertTrue(error.contains("contains no backups"), error);
  }

  @Test
  void encryptedBackupsRequireTheMatchingKey() throws Exception {
    Path key = directory.resolve("key.txt");
    Files.createDirectories(directory);
    Files.writeString(key, "# public key: " + PUBLIC_KEY + "\n" + PRIVATE_KEY + "\n");
    assertTrue(
        assertThrows(ConfigException.class, () -> member(key.toString()))
            .getMessage()
            .contains("a private key, which must not be stored on a member"));
    assertThrows(ConfigException.class, () -> member("age1nonsense"));
    try (BalsaServer member = member(PUBLIC_KEY);
        HeldState state = new HeldState(member.clientPort())) {
      state.put("secret", "hello", 0);
    }
    try (Stream<Path> files = Files.list(backups)) {
      for (Path file : files.toList()) {
        assertFalse(new String(Files.readAllBytes(file), ISO_8859_1).contains("secret"));
      }
    }
    assertTrue(refused().contains("--identity FILE"), refused());
    assertEquals("[secret=hello]", greeting("--identity", key, "--unencrypted"));
    String blind = UtlRun.ok("snapshot verify --backup-dir", backups);
    assertTrue(blind.contains(".db.age, whole, encrypted"), blind);
    assertFalse(blind.contains("ok"), blind);
    String seeing = UtlRun.ok("snapshot verify --backup-dir", backups, "--identity", key);
    assertFalse(seeing.contains("encrypted"), seeing);
    List<String> all = names(backups);
    Path backup =
        backups.resolve(
            all.stream().filter(name -> name.endsWith(".db.age")).findAny().orElseThrow());
    for (List<?> source : List.of(List.of(backup), List.of("--backup-dir", backups))) {
      Path target = directory.resolve("encrypted-" + source.size());
      List<Object> words =
          new ArrayList<>(List.of("snapshot restore --identity", key, "--data-dir", target));
      words.addAll(source);
      assertTrue(UtlRun.refused(words.toArray()).contains("in plain text"));
      assertFalse(Files.exists(target));
      Path dataKey =
          Files.writeString(
              directory.resolve("data-key"),
              Base64.getEncoder()
                  .encodeToString("a key of exactly thirty-two byte".getBytes(ISO_8859_1)));
      words.addAll(List.of("--balsa-encryption-key-file", dataKey));
      UtlRun.ok(words.toArray());
    }
    for (List<String> command : List.of(List.of("snapshot", "status"), List.of("hashkv"))) {
      List<Object> words = new ArrayList<>(command);
      words.add(backup);
      assertTrue(UtlRun.refused(words.toArray()).contains("--identity FILE"));
      words.addAll(List.of("--identity", key));
      UtlRun.ok(words.toArray());
    }
    Path scratch = Files.createDirectories(directory.resolve("scratch"));
    try (BackupFile open = BackupFile.open(backup, Identities.read(key), scratch)) {
      assertTrue(open.bolt().sizeBytes() > 0);
      assertEquals(List.of(), names(scratch), "a readable copy has a name, and outlives kill -9");
      assertEquals(all, names(backups), "nothing readable lies beside what is encrypted");
    }
  }

  /** The program receives the command's arguments unchanged, because no shell interprets them. */
  @Test
  void theUploadCommandReceivesEveryFinishedFile() throws Exception {
    Path away = Files.createDirectories(directory.resolve("away $(touch x) ;"));
    String command = "cp {} '" + away + "'";
    try (BalsaServer member = member("", command);
        HeldState state = new HeldState(member.clientPort())) {
      state.put("greeting", "hello", 0);
    }
    try (BalsaServer member = member("", command);
        HeldState state = new HeldState(member.clientPort())) {
      state.put("greeting", "hello again", 0);
    }
    List<String> all =
        names(backups).stream().filter(name -> !name.matches(".*(delivered|\\.cluster)")).toList();
    try (BalsaServer member = member("", command)) {
      Eventually.until("all files are copied", () -> names(away).containsAll(all));
      assertEquals(1, member.clientAddresses().size());
    }
    Scratch.delete(backups);
    assertEquals("[greeting=hello again]", greetingFrom(away));
    assertEquals("[greeting=hello]", greetingFrom(away, "--revision", 2));
  }

  private String restoredAfterClose(BalsaServer member) throws IOException {
    member.close();
    return greeting();
  }

  private String refused(Object... moment) {
    List<Object> arguments = new ArrayList<>(List.of("snapshot restore --backup-dir", backups));
    arguments.addAll(List.of(moment));
    arguments.addAll(List.of("--data-dir", directory.resolve("refused")));
    return UtlRun.refused(arguments.toArray());
  }

  private void awaitBackups(int count) {
    Eventually.value(
        "enough backups",
        () -> names(backups).stream().filter(name -> name.endsWith(".db")).count(),
        seen -> seen >= count);
  }

  /** The log's timestamps have a resolution of one second. */
  private static void awaitNextSecond() {
    long second = System.currentTimeMillis() / 1_000;
    Eventually.until("the next second", () -> System.currentTimeMillis() / 1_000 != second);
  }

  private void change(HeldState state, int number) {
    state.change(random, 3);
    state.lease(number + 1, 10_000 + number);
    state.put("leased/" + number, "x", number + 1);
    if (random.nextInt(3) == 0) {
      state.compact(state.revision() - random.nextInt(5));
    }
    state.put("last", Integer.toString(number), 0);
  }

  private static void same(Seen then, Seen now) {
    assertEquals(then.revision(), now.revision());
    assertEquals(then.keys(), now.keys());
    assertEquals(then.leases(), now.leases());
    assertEquals(then.users(), now.users());
    assertEquals(then.hash().hash(), now.hash().hash());
    assertEquals(then.hash().compactRevision(), now.hash().compactRevision());
  }
}
