package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.ClusterAdmin;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.LogSegmentName;
import dev.balsa.server.storage.backup.BackupLocation;
import dev.balsa.server.storage.restore.BackupListing;
import dev.balsa.server.storage.s3.S3Location;
import dev.balsa.tools.balsautl.FaultyProxy.Fault;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups and the archived log in a bucket of a real S3 server. */
class ObjectStorageTest extends OwnDirectory {

  private static final int PART_BYTES = 16 << 20;

  private static S3Server s3;

  @BeforeAll
  static void startS3() throws Exception {
    s3 = new S3Server(Scratch.directory("s3"));
  }

  @AfterAll
  static void stopS3() {
    s3.close();
  }

  private static BackupStore open(String url) throws IOException {
    return BackupLocation.open(url, new FileDisk());
  }

  private SingleServer member(String url) throws IOException {
    return SingleServer.onFreePort(directory.resolve("member"))
        .set(BackupSettings.DIRECTORY, url)
        .set(BackupSettings.LAG, Duration.ofSeconds(1));
  }

  /** Only a member with data starts while it cannot read its backups. */
  private void writeWithoutBackups() throws IOException {
    try (BalsaServer server = SingleServer.onFreePort(directory.resolve("member")).start();
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      client.kv().put("earlier", "data").await();
    }
  }

  private static List<BackupName> backups(BackupStore store) throws IOException {
    return store.list().stream().flatMap(name -> BackupName.parse(name).stream()).toList();
  }

  private static void write(BackupStore store, String name, byte[] content) throws IOException {
    try (BackupStore.Upload upload = store.create(name, "unused")) {
      upload.out().write(content);
      upload.commit();
    }
  }

  @Test
  void aMemberWritesAndPrunesBackupsThatBalsautlListsVerifiesAndRestores() throws Exception {
    String url = s3.newBucket("member");
    BalsaConfig config =
        member(url)
            .set(BackupSettings.INTERVAL, Duration.ofSeconds(1))
            .set(BackupSettings.RETENTION, 1L)
            .build();
    try (BackupStore store = open(url);
        BalsaServer server = BalsaServer.start(config);
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      write(store, "not-ours.txt", new byte[1]);
      client.kv().put("greeting", "hello").await();
      Eventually.until("a backup", () -> !backups(store).isEmpty());
      List<String> early =
          store.list().stream().filter(name -> !name.endsWith(".cluster")).toList();
      client.kv().put("greeting", "again").await();
      Eventually.value(
          "early files are removed",
          () -> store.list().stream().filter(early::contains).count(),
          seen -> seen == 1);
      assertTrue(store.list().contains("not-ours.txt"));
    }
    try (BalsaServer server = member(url).start();
        BalsaClient client = BalsaClient.connect(server.endpoint());
        BackupStore store = open(url)) {
      client.kv().put("greeting", "only in the log").await();
      long index = server.memberApi().cluster().status().appliedIndex();
      Eventually.until(
          "the log is archived",
          () ->
              store.list().stream()
                  .flatMap(name -> LogSegmentName.parse(name).stream())
                  .anyMatch(segment -> segment.lastIndex() >= index));
    }
    assertTrue(UtlRun.ok("snapshot list --backup-dir", url).contains(".db"));
    assertTrue(UtlRun.ok("snapshot verify --backup-dir", url).contains(" revisions"));
    Path restored = directory.resolve("restored");
    UtlRun.ok("snapshot restore --backup-dir", url, "--data-dir", restored);
    try (BalsaServer server = SingleServer.onFreePort(restored).start();
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      assertEquals(
          "only in the log", client.kv().get("greeting").await().orElseThrow().value().utf8());
    }
    SingleServer empty = SingleServer.onFreePort(directory.resolve("empty"));
    String refusal =
        assertThrows(IOException.class, empty.set(BackupSettings.DIRECTORY, url)::start)
            .getMessage();
    assertTrue(refusal.contains("missing volume"), refusal);
    try (BalsaServer server = empty.set(BackupSettings.RESTORE_FROM, url).start();
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      assertEquals(
          "only in the log", client.kv().get("greeting").await().orElseThrow().value().utf8());
    }
  }

  @Test
  void aMemberStartsFromASnapshotInABucket() throws Exception {
    String url = s3.newBucket("saved");
    Path file = directory.resolve("monday.db");
    try (BalsaServer server = SingleServer.onFreePort(directory.resolve("member")).start();
        BalsaClient client = BalsaClient.connect(server.endpoint());
        BackupStore store = open(url)) {
      client.kv().put("greeting", "hello").await();
      new ClusterAdmin(client).saveSnapshot(file);
      write(store, "monday.db", Files.readAllBytes(file));
    }
    SingleServer empty = SingleServer.onFreePort(directory.resolve("empty"));
    empty.set(BackupSettings.RESTORE_FROM, url.replace("?", "tuesday.db?"));
    String refusal = assertThrows(IOException.class, empty::start).getMessage();
    assertTrue(
        refusal.contains("tuesday.db, so no cluster is founded: it does not exist"), refusal);

    empty.set(BackupSettings.RESTORE_FROM, url.replace("?", "monday.db?"));
    try (BalsaServer server = empty.start();
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      assertEquals("hello", client.kv().get("greeting").await().orElseThrow().value().utf8());
    }
  }

  @Test
  void aFolderInABucketIsNotTakenForAnEmptyPlace() throws Exception {
    String url = s3.newBucket("nested");
    try (BackupStore store = open(url)) {
      write(store, "monday/backup.db", new byte[1]);
      assertEquals("monday/", BackupListing.of(store, "any").unknownEntries());
    }
  }

  @Test
  @Tag("extended")
  void aSegmentInGlacierStopsOnlyTheRestoresThatNeedIt() throws Exception {
    String url = s3.newBucket("glacier");
    List<String> old;
    try (BackupStore store = open(url)) {
      try (BalsaServer server = member(url).start();
          BalsaClient client = BalsaClient.connect(server.endpoint())) {
        Eventually.until("a backup", () -> !backups(store).isEmpty());
        client.kv().put("greeting", "cold").await();
        client.kv().put("greeting", "newest").await();
      }
      old = store.list();
      BalsaConfig often =
          member(url)
              .set(BackupSettings.INTERVAL, Duration.ofSeconds(1))
              .set(BackupSettings.RETENTION, 0L)
              .build();
      try (BalsaServer server = BalsaServer.start(often);
          BalsaClient client = BalsaClient.connect(server.endpoint())) {
        Eventually.until("more backups", () -> backups(store).size() > 2);
        client.kv().put("other", "key").await();
      }
    }
    try (FaultyProxy proxy =
        new FaultyProxy(
            s3.port(),
            request -> old.stream().anyMatch(request::contains) ? Fault.COLD : Fault.NONE)) {
      String cold = S3Server.url("glacier", proxy.port());
      Path restored = directory.resolve("restored");
      String error =
          UtlRun.refused(
              "snapshot restore --revision 2 --backup-dir", cold, "--data-dir", restored);
      assertTrue(error.contains("cold storage"), error);
      UtlRun.ok("snapshot restore --bump-revision 0 --backup-dir", cold, "--data-dir", restored);
      try (BalsaServer server = SingleServer.onFreePort(restored).start();
          BalsaClient client = BalsaClient.connect(server.endpoint())) {
        assertEquals(5, client.kv().put("next", "key").await().revision());
      }
    }
  }

  @Test
  @Tag("extended")
  void aListingContinuesBeyondAPageOfAThousandObjects() throws Exception {
    try (BackupStore store = open(s3.newBucket("pages"))) {
      List<String> names = new ArrayList<>();
      for (int i = 0; i < 1_005; i++) {
        names.add("object-" + (10_000 + i));
        write(store, names.get(i), new byte[1]);
      }
      write(store, "deeper/object", new byte[1]);
      assertEquals("deeper/", store.list().getFirst());
      assertEquals(names, store.list().subList(1, 1_006));
      assertEquals(names.subList(2, 1_005), store.list("object-", names.get(1)));
      assertEquals(Map.of(names.get(1_004), 1L), store.sizes(Set.of(names.get(1_004), "none")));
    }
  }

  @Test
  @Tag("extended")
  void aLargeFileSurvivesThrottlingALostResponseAndABrokenDownload() throws Exception {
    s3.newBucket("large");
    byte[] content = new byte[PART_BYTES + 1_000];
    new Random(1).nextBytes(content);
    Set<String> disturbed = ConcurrentHashMap.newKeySet();
    try (FaultyProxy proxy =
            new FaultyProxy(
                s3.port(),
                request -> {
                  if (request.contains("partNumber=2") && disturbed.add("part")) {
                    return Fault.THROTTLE;
                  } else if (request.matches("POST .*uploadId.*") && disturbed.add("complete")) {
                    return Fault.LOSE_RESPONSE;
                  } else if (request.startsWith("GET") && disturbed.add("download")) {
                    return Fault.BREAK_RESPONSE;
                  }
                  return Fault.NONE;
                });
        BackupStore store = open(S3Server.url("large", proxy.port()))) {
      write(store, "file", content);
      try (InputStream in = store.open("file")) {
        assertArrayEquals(content, in.readAllBytes());
      }
      try (InputStream in = store.open("file")) {
        assertEquals(PART_BYTES, in.skip(PART_BYTES));
        assertArrayEquals(
            Arrays.copyOfRange(content, PART_BYTES, content.length), in.readAllBytes());
      }
      assertEquals(Set.of("part", "complete", "download"), disturbed);
      assertThrows(NoSuchFileException.class, () -> store.open("other"));
    }
  }

  @Test
  void interruptedUploadsAreInvisibleAndOnlyTheOwnOnesAreRemoved() throws Exception {
    try (BackupStore store = open(s3.newBucket("crash"))) {
      for (String key : List.of("some prefix/own", "some prefix/other")) {
        s3.client().createMultipartUpload(upload -> upload.bucket("crash").key(key));
      }
      assertFalse(store.list().contains("own"));
      store.deleteUnfinished("own"::equals);
      assertEquals(
          List.of("some prefix/other"),
          s3.client().listMultipartUploads(all -> all.bucket("crash")).uploads().stream()
              .map(upload -> upload.key())
              .toList());
    }
  }

  @Test
  @Tag("extended")
  void aBucketThatNeverAnswersDelaysNoWriteAndDoesNotPreventAStop() throws Exception {
    writeWithoutBackups();
    AtomicInteger hanging = new AtomicInteger();
    try (FaultyProxy proxy =
        new FaultyProxy(
            s3.port(),
            request -> {
              hanging.incrementAndGet();
              return Fault.HANG;
            })) {
      try (BalsaServer server = member(S3Server.url("silent", proxy.port())).start();
          BalsaClient client = BalsaClient.connect(server.endpoint())) {
        Eventually.value("both agents hang", hanging::get, seen -> seen >= 2);
        assertEquals(3, client.kv().put("greeting", "hello").await().revision());
      }
      assertTrue(hanging.get() < 10, "the stop waited for all retries");
    }
  }

  @Test
  void aMissingBucketIsNamedAndBackupsBeginOnceItExists() throws Exception {
    String refusal =
        assertThrows(IOException.class, member(S3Server.url("late", s3.port()))::start)
            .getMessage();
    assertTrue(refusal.matches("cannot tell whether .* does not exist; create it"), refusal);
    writeWithoutBackups();
    AtomicBoolean asked = new AtomicBoolean();
    try (FaultyProxy proxy =
        new FaultyProxy(
            s3.port(),
            request -> {
              asked.set(true);
              return Fault.NONE;
            })) {
      BalsaConfig config =
          member(S3Server.url("late", proxy.port()))
              .set(BackupSettings.INTERVAL, Duration.ofSeconds(1))
              .build();
      try (BalsaServer server = BalsaServer.start(config);
          BalsaClient client = BalsaClient.connect(server.endpoint())) {
        Eventually.until("a request", asked::get);
        client.kv().put("greeting", "hello").await();
        assertEquals(
            "balsautl: cannot list s3://late/some prefix: the bucket late does not exist; create it",
            UtlRun.refused("snapshot list --backup-dir", S3Server.url("late", s3.port())));
        try (BackupStore store = open(s3.newBucket("late"))) {
          Eventually.until("a backup", () -> !backups(store).isEmpty());
        }
      }
    }
  }

  @Test
  void wrongCredentialsAreNamed() {
    String url = s3.newBucket("denied");
    String secret = System.setProperty("aws.secretAccessKey", "wrong");
    try {
      String error = UtlRun.refused("snapshot verify --backup-dir", url);
      assertTrue(error.endsWith("check the credentials and their permissions"), error);
    } finally {
      System.setProperty("aws.secretAccessKey", secret);
    }
  }

  @Test
  void anUploadCommandForABucketIsRefusedAtTheStart() throws Exception {
    BalsaConfig config =
        member(S3Server.url("any", Ports.free())).set(BackupSettings.COMMAND, "true {}").build();
    String error =
        assertThrows(ConfigException.class, () -> BalsaServer.start(config)).getMessage();
    assertTrue(error.contains("remove one of them"), error);
  }

  @ParameterizedTest
  @CsvSource({"s3://b,''", "s3://b/,''", "S3://b//x/y//,x/y/", "s3://b?region=r,''"})
  void urlsAreReadAsPeopleTypeThem(String url, String prefix) {
    assertEquals("b", S3Location.parse(url).bucket());
    assertEquals(prefix, S3Location.parse(url).prefix());
  }

  @ParameterizedTest
  @CsvSource({
    "gs://b/x,expected s3://BUCKET/PREFIX",
    "s3://key:secret@b/x,credentials belong in",
    "s3://b?endpoint=127.0.0.1:9000,must be a URL",
    "s3://b?regoin=r,invalid option \"regoin\"",
    "s3://b?path-style=yes,true or false"
  })
  void invalidUrlsAreExplained(String url, String expected) {
    String error =
        assertThrows(IllegalArgumentException.class, () -> S3Location.parse(url)).getMessage();
    assertTrue(error.contains(expected), error);
  }
}
