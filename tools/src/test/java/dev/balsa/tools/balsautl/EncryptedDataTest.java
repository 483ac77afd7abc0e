package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What clients store can be found in no file of an encrypted member, and in those of others. */
class EncryptedDataTest extends OwnDirectory {

  private static final Path BALSA = Path.of("../server/bin/balsa").toAbsolutePath().normalize();
  private static final String MARK = "mArKeD";
  private static final long SEED = Long.getLong("encryption.seed", 36L);
  private static final int ROUNDS = Integer.getInteger("encryption.rounds", 1);

  private final Random random = new Random(SEED);

  /** How many puts there were; the last value of a key is its number. */
  private int puts;

  private Path key(String name) throws IOException {
    return Files.writeString(directory.resolve(name), (name + "0").repeat(32));
  }

  private static SingleServer config(Path data) throws IOException {
    return SingleServer.onFreePort(data)
        .set(AuthSettings.BCRYPT_COST, 4L)
        .set(MemberSettings.SNAPSHOT_COUNT, 50L);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void noFileOfAnEncryptedMemberContainsWhatClientsStored() throws Exception {
    System.out.println("-Dencryption.seed=" + SEED + " -Dencryption.rounds=" + ROUNDS);
    Path data = directory.resolve("data");
    Path first = key("a");
    Path second = key("b");
    TreeSet<String> found = new TreeSet<>();
    found.addAll(run(config(data)));
    assertTrue(found.stream().anyMatch(name -> name.endsWith(".wal")), found.toString());
    assertTrue(found.stream().anyMatch(name -> name.endsWith(".sst")), found.toString());

    run(config(data).set(EncryptionSettings.KEY_FILE, first.toString()));
    assertNothing(data);
    for (int round = 0; round < ROUNDS; round++) {
      kill(data, first);
      assertEquals(
          List.of(),
          List.copyOf(run(config(data).set(EncryptionSettings.KEY_FILE, first.toString()))));
    }
    run(
        config(data)
            .set(EncryptionSettings.KEY_FILE, second.toString())
            .set(EncryptionSettings.PREVIOUS_KEY_FILE, first.toString()));
    run(config(data).set(EncryptionSettings.KEY_FILE, second.toString()));
    assertNothing(data);
    toolsWork(data, second);

    run(config(data).set(EncryptionSettings.PREVIOUS_KEY_FILE, second.toString()));
    assertTrue(run(config(data)).size() >= 2, "without encryption everything can be found again");
  }

  /** The data is that of a release without a digest, so the first start has to compute it. */
  @Test
  void deletingTheStateOfAuthenticationIsReportedByCheckAndPreventsTheStart() throws Exception {
    Path release = Path.of("src/test/resources/releases/797d0fc0-encrypted.zip");
    try (FileSystem archive = FileSystems.newFileSystem(release);
        Stream<Path> entries = Files.walk(archive.getPath("/"))) {
      for (Path entry : entries.filter(each -> each.toString().startsWith("/data")).toList()) {
        Files.copy(entry, directory.resolve(entry.toString().substring(1)));
      }
    }
    Path data = directory.resolve("data");
    String key = directory.resolve("data-key.txt").toString();
    BalsaConfig config = config(data).set(EncryptionSettings.KEY_FILE, key).build();
    UtlRun.ok("check", data, "--balsa-encryption-key-file", key);
    BalsaServer.start(config).close();
    UtlRun.ok("check", data, "--balsa-encryption-key-file", key);

    try (Backend raw = RocksBackend.open(data.resolve("member/store"))) {
      Batch batch = new Batch();
      batch.delete(Space.META, new byte[] {0, 0}); // the digest
      raw.scan(
          Space.META,
          new byte[] {0, 7}, // the encrypted records of Space.AUTH
          new byte[] {0, 8},
          (name, value) -> {
            batch.delete(Space.META, name);
            return true;
          });
      assertTrue(batch.count() > 1);
      raw.write(batch);
    }
    UtlRun check = UtlRun.of("check", data, "--balsa-encryption-key-file", key);
    assertEquals(BalsaUtl.FAILED, check.exit());
    assertTrue(check.out().contains("the encrypted store is damaged"), check.toString());
    IOException refusal = assertThrows(IOException.class, () -> BalsaServer.start(config).close());
    assertTrue(refusal.getMessage().contains("store is damaged"), refusal.getMessage());
  }

  private static void assertNothing(Path data) throws IOException {
    assertEquals(List.of(), List.copyOf(new MarkSearch(data, MARK).find()));
  }

  private static void toolsWork(Path data, Path key) {
    String flag = "--balsa-encryption-key-file=" + key;
    String checked = UtlRun.ok("check", data, flag);
    assertTrue(!checked.contains("damaged"), checked);
    assertTrue(UtlRun.refused("check", data).contains("is encrypted"));
    UtlRun.ok("hashkv", data, flag);
    UtlRun.ok("defrag --data-dir", data, flag);
  }

  /** Runs a member on marked words, and returns the files that contained the mark meanwhile. */
  private SortedSet<String> run(SingleServer settings) throws Exception {
    BalsaConfig config = settings.build();
    MarkSearch search = new MarkSearch(config.dataDir(), MARK);
    TreeSet<String> found = new TreeSet<>();
    try (BalsaServer server = BalsaServer.start(config);
        BalsaClient client = client(server.clientPort())) {
      verify(client);
      for (int step = 0; step < 2; step++) {
        change(client);
        found.addAll(search.find());
      }
      client.maintenance().defragment(client.endpoints().get(0)).await();
      client.maintenance().snapshot(OutputStream.nullOutputStream()).await();
      found.addAll(search.find());
      awaitRewriting(config.memberDir().resolve("encryption-keys"), client);
    }
    found.addAll(search.find());
    return found;
  }

  /** Kills a member while it writes, and searches what it leaves. */
  private void kill(Path data, Path key) throws Exception {
    String encryption = EncryptionSettings.KEY_FILE + "=" + key;
    try (ServerProcess server =
        new ServerProcess(BALSA, data, encryption, "--snapshot-count=50", "--bcrypt-cost=4")) {
      server.start();
      try (BalsaClient client = client(server.clientPort())) {
        verify(client);
        change(client);
        for (int i = 0; i < 500; i++) {
          var unused = client.kv().put(MARK + i, MARK.repeat(100));
        }
        server.kill();
      }
    }
    assertNothing(data);
  }

  /** Waits until all data is stored as the settings ask for. */
  private static void awaitRewriting(Path keys, BalsaClient client) throws IOException {
    Eventually.until(
        "the data are rewritten",
        () -> {
          if (!Files.exists(keys)) {
            return true;
          }
          String text = Files.readString(keys);
          boolean single = text.lines().filter(line -> line.startsWith("key ")).count() == 1;
          if (single && text.contains("plain-text refused") && !text.contains("current 000000")) {
            return true;
          }
          for (int i = 0; i < 10; i++) { // towards the next snapshot
            client.kv().put("any", "more").await();
          }
          return false;
        });
  }

  private static BalsaClient client(int port) {
    return BalsaClient.builder().endpoints("127.0.0.1:" + port).build();
  }

  private void verify(BalsaClient client) {
    if (puts > 0) {
      List<String> last =
          client.kv().get(Get.key(MARK + "last")).await().kvs().stream()
              .map(each -> each.value().utf8())
              .toList();
      assertEquals(List.of(MARK + puts), last);
    }
  }

  private static int port(BalsaClient client) {
    String endpoint = client.endpoints().get(0);
    return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
  }

  private void change(BalsaClient client) {
    long id = ByteBuffer.wrap((MARK + "  ").getBytes(StandardCharsets.US_ASCII)).getLong() + puts;
    try (HeldState state = new HeldState(port(client))) {
      state.lease(id, 10_000);
      for (int i = 0; i < 40; i++) {
        String value = MARK + "-".repeat(random.nextInt(10) == 0 ? 3000 : random.nextInt(200));
        state.put(MARK + random.nextInt(50), value, random.nextInt(3) == 0 ? id : 0);
      }
    }
    client.kv().put(MARK + "last", MARK + ++puts).await();
    client.auth().addUser(MARK + puts, MARK).await();
    client.auth().addRole(MARK + puts).await();
    KeyRange range = KeyRange.prefix(Bytes.of(MARK));
    client.auth().allow(MARK + puts, new Auth.Grant(Auth.Access.READ, range)).await();
    long revision = client.kv().get(Get.key("any")).await().header().revision();
    client.kv().compact(revision - 10, true).await();
  }
}
