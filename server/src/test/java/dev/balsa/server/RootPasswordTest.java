package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.server.bootstrap.EtcdStartupLog;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.LogTap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster with a root password never serves a client without authentication. */
class RootPasswordTest {

  private static final Map<String, String> PASSWORD = Map.of("ETCD_ROOT_PASSWORD", " s3 cret");

  @TempDir Path directory;

  private BalsaConfig config(String name, Map<String, String> variables, String... more) {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--name=" + name);
    flags.add("--bcrypt-cost=4");
    return SingleServer.parse(directory.resolve(name), variables, flags.toArray(String[]::new));
  }

  private static BalsaClient root(BalsaServer server, String password) {
    return BalsaClient.builder().endpoints(server.endpoint()).user("root", password).build();
  }

  private void withoutPassword(Consumer<BalsaClient> action) throws IOException {
    try (BalsaServer server = BalsaServer.start(config("one", Map.of()));
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      action.accept(client);
    }
  }

  private boolean startsWithAuthentication() throws IOException {
    try (BalsaServer server = BalsaServer.start(config("one", PASSWORD))) {
      return server.memberApi().authority().isEnabled();
    }
  }

  @Test
  void threeFoundersEnableAuthenticationTogetherBeforeAnyOfThemServes() throws Exception {
    int[] ports = Ports.free(3);
    String cluster =
        "m0=%s,m1=%s,m2=%s"
            .formatted(Ports.url(ports[0]), Ports.url(ports[1]), Ports.url(ports[2]));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<BalsaServer>> servers = new ArrayList<>();
    List<Boolean> enabledAtStart = new CopyOnWriteArrayList<>();
    try {
      for (int i = 0; i < ports.length; i++) {
        BalsaConfig config =
            config(
                "m" + i,
                PASSWORD,
                "--initial-cluster=" + cluster,
                "--listen-peer-urls=" + Ports.url(ports[i]),
                "--initial-advertise-peer-urls=" + Ports.url(ports[i]));
        servers.add(
            threads.submit(
                () -> {
                  BalsaServer server = BalsaServer.start(config);
                  enabledAtStart.add(server.memberApi().authority().isEnabled());
                  return server;
                }));
      }
      for (Future<BalsaServer> server : servers) {
        try (BalsaClient client = root(server.get(), " s3 cret")) {
          assertEquals(List.of("root"), client.auth().rolesOf("root").await());
        }
      }
      assertEquals(List.of(true, true, true), enabledAtStart);
    } finally {
      for (Future<BalsaServer> server : servers) {
        server.get().closeWithCluster();
      }
      threads.shutdown();
    }
  }

  @Test
  void thePasswordComesFromAFileAndLaterStartsDoNotUndoAnOperatorsChanges() throws Exception {
    Path file = Files.writeString(directory.resolve("password"), "from a file\n");
    try (BalsaServer server =
            BalsaServer.start(config("one", Map.of("ETCD_ROOT_PASSWORD_FILE", file.toString())));
        BalsaClient client = root(server, "from a file")) {
      client.auth().disable().await();
    }
    assertFalse(startsWithAuthentication());
  }

  @Test
  void aMemberSaysThatAnEditedOrDeletedFileDoesNotChangeThePassword() throws Exception {
    Path file = Files.writeString(directory.resolve("password"), "first\n");
    BalsaConfig config = config("one", Map.of("ETCD_ROOT_PASSWORD_FILE", file.toString()));
    BalsaServer.start(config).close();

    Files.writeString(file, "second\n");
    try (LogTap log = new LogTap("dev.balsa.server.bootstrap.RootUserSetup");
        BalsaServer server = BalsaServer.start(config);
        BalsaClient client = root(server, "first")) {
      assertEquals(List.of("root"), client.auth().rolesOf("root").await());
      assertTrue(log.lines.toString().contains("balsactl user passwd root"), log.lines::toString);
    }

    Files.delete(file);
    String error =
        assertThrows(ConfigException.class, () -> BalsaServer.start(config)).getMessage();
    assertTrue(error.contains("remove this setting"), error);
  }

  @Test
  void anInterruptedSetupIsFinished() throws Exception {
    withoutPassword(client -> client.auth().addRole("root").await());
    assertTrue(startsWithAuthentication());
  }

  @Test
  void anOpenClusterThatIsInUseRefusesThePasswordAndDoesNotLockOutItsClients() throws Exception {
    withoutPassword(client -> client.kv().put("greeting", "hello").await());
    String error = assertThrows(StartException.class, this::startsWithAuthentication).getMessage();
    assertTrue(error.contains("auth enable") && error.contains("to keep it open"), error);

    withoutPassword(
        client -> {
          client.auth().addUser("root", "own").await();
          client.auth().grantRole("root", "root").await();
        });
    assertThrows(StartException.class, this::startsWithAuthentication);

    withoutPassword(client -> client.auth().enable().await());
    assertTrue(startsWithAuthentication());
  }

  @Test
  void aClusterWhoseOperatorDisabledAuthenticationStartsEvenWithoutItsUserRoot() throws Exception {
    try (BalsaServer server = BalsaServer.start(config("one", PASSWORD));
        BalsaClient client = root(server, " s3 cret")) {
      client.auth().disable().await();
    }
    withoutPassword(client -> client.auth().deleteUser("root").await());
    try (LogTap log = new LogTap("dev.balsa.server.bootstrap.RootUserSetup")) {
      assertFalse(startsWithAuthentication());
      assertTrue(log.lines.toString().contains("authentication is off"), log.lines::toString);
    }
  }

  @Test
  void anUnusablePasswordStopsTheStartBeforeAnythingIsWritten() throws Exception {
    String empty = Files.writeString(directory.resolve("empty"), "\n").toString();
    Map.of(
            Map.of("ETCD_ROOT_PASSWORD_FILE", empty), "on one line",
            Map.of("ETCD_ROOT_PASSWORD_FILE", empty + "-not"), "no such file",
            Map.of("ETCD_ROOT_PASSWORD", "x".repeat(73)), "longer than 72 bytes",
            Map.of("ETCD_ROOT_PASSWORD", "x", "ETCD_ROOT_PASSWORD_FILE", empty), "given twice")
        .forEach(
            (variables, expected) -> {
              String error =
                  assertThrows(
                          ConfigException.class, () -> BalsaServer.start(config("one", variables)))
                      .getMessage();
              assertTrue(error.contains(expected), error);
            });
    assertFalse(Files.exists(directory.resolve("one")));
  }

  @Test
  void aConfigFileWhichOverridesAllOtherVariablesDoesNotDiscardThePassword() throws IOException {
    Path file = Files.writeString(directory.resolve("balsa.yaml"), "name: m1\n");
    BalsaConfig config = CommandLine.parse(List.of("--config-file=" + file), PASSWORD).config();
    assertEquals(" s3 cret", config.get(AuthSettings.ROOT_PASSWORD));
  }

  @Test
  void thePasswordIsNotLogged() {
    try (LogTap log =
        new LogTap(
            EtcdStartupLog.class.getName(),
            line -> line.getMessage() + Arrays.toString(line.getParameters()))) {
      EtcdStartupLog.settings(config("one", PASSWORD));
      assertTrue(log.lines.toString().contains("root-password-file"), log.lines.toString());
      assertFalse(log.lines.toString().contains("s3 cret"));
    }
  }
}
