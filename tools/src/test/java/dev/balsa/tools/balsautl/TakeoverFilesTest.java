package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What remains of etcd's files after Balsa has taken over its data directory. */
@Needs({Program.ETCD, Program.ETCDCTL})
class TakeoverFilesTest extends OwnDirectory {

  private static final String MARK = "mArKeD";

  private final Path data = directory.resolve("data");
  private final Path snap = data.resolve("member/snap");

  private ServerProcess etcd() throws Exception {
    return ServerProcess.etcd(data, "--heartbeat-interval=10", "--election-timeout=100");
  }

  @BeforeEach
  void runEtcd() throws Exception {
    try (ServerProcess etcd = etcd()) {
      Etcdctl.output(etcd.clientPort(), "put", "a", MARK);
      etcd.terminate();
    }
  }

  /** Even {@code cp -a} and {@code rsync -a} fail: there is no link or directory of that name. */
  private void assertNoStoreToCopy() {
    assertFalse(Files.exists(snap.resolve("db"), LinkOption.NOFOLLOW_LINKS));
  }

  @Test
  void aCopyOfEtcdsStoreFailsAndSoDoesEtcdUntilTheDirectoryIsConverted() throws Exception {
    Files.writeString(snap.resolve("db.bak"), "the operator's");
    SingleServer.onFreePort(data).start().close();
    assertNoStoreToCopy();
    assertEquals("the operator's", Files.readString(data.resolve("member/snap.etcd/db.bak")));
    assertThrows(IOException.class, () -> etcd().close());
    assertNoStoreToCopy();

    // As earlier releases left it.
    Path marker = Files.move(snap, data.resolve("marker"));
    Files.move(marker, Files.createDirectory(snap).resolve("db"));
    SingleServer.onFreePort(data).start().close();
    assertNoStoreToCopy();

    UtlRun.ok("convert-to-etcd --data-dir", data);
    try (ServerProcess etcd = etcd()) {
      assertEquals("a\n" + MARK, Etcdctl.output(etcd.clientPort(), "get", "a").strip());
    }
  }

  @Test
  void keysOfTheV2ApiAreRefusedWithARemedyThatWorks() throws Exception {
    assumeTrue(
        Etcdctl.output(0, "version").matches("(?s).*version: 3\\.[45]\\..*"),
        "etcd 3.6 has no v2 API");
    try (ServerProcess etcd = ServerProcess.etcd(data, "--enable-v2")) {
      etcd.awaitClusterVersion();
      URI key = URI.create(Ports.url(etcd.clientPort()) + "/v2/keys/old?value=1");
      HttpURLConnection put = (HttpURLConnection) key.toURL().openConnection(Proxy.NO_PROXY);
      put.setRequestMethod("PUT");
      assertEquals(HttpURLConnection.HTTP_CREATED, put.getResponseCode());
      etcd.terminate();
    }
    String refusal =
        assertThrows(IOException.class, () -> SingleServer.onFreePort(data).start().close())
            .getMessage();
    assertTrue(refusal.contains("v2 API") && refusal.contains("balsautl migrate"), refusal);

    Path copy = directory.resolve("copy");
    UtlRun.ok("migrate --from-data-dir", data, "--data-dir", copy);
    try (BalsaServer balsa = SingleServer.onFreePort(copy).start()) {
      assertEquals("a\n" + MARK, Etcdctl.output(balsa.clientPort(), "get", "a").strip());
    }
  }

  @Test
  void aTakeoverWithAKeyWritesNoPlainTextAndLeavesNone() throws Exception {
    String key = Files.writeString(directory.resolve("key"), "ab".repeat(32)).toString();
    for (String leftOver : List.of("db.tmp.123456", "tmp654321")) {
      Files.copy(snap.resolve("db"), snap.resolve(leftOver));
    }
    // A refusal leaves the directory to etcd, or to a takeover without a key.
    String elsewhere = directory.resolve("no-log").toString();
    var refused =
        SingleServer.onFreePort(data)
            .set(EncryptionSettings.KEY_FILE, key)
            .set(MemberSettings.WAL_DIR, elsewhere);
    assertThrows(IOException.class, () -> refused.start().close());
    assertFalse(Files.exists(data.resolve("member/encryption-keys")));

    var config = SingleServer.onFreePort(data).set(EncryptionSettings.KEY_FILE, key).build();
    try (BalsaServer balsa = BalsaServer.start(config)) {
      assertEquals("a\n" + MARK, Etcdctl.output(balsa.clientPort(), "get", "a").strip());
    }
    assertEquals(List.of(), List.copyOf(new MarkSearch(data, MARK).find()));
    String checked = UtlRun.ok("check", data, "--balsa-encryption-key-file", key);
    assertTrue(checked.contains("1 keys"), checked);
  }
}
