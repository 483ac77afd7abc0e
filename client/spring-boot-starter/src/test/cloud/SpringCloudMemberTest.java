package dev.balsa.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.vault.config.VaultProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.vault.authentication.ClientAuthentication;
import org.springframework.vault.authentication.TokenAuthentication;
import org.springframework.vault.core.VaultOperations;

/** An import from the application's own member, beside those of Vault and the config server. */
class SpringCloudMemberTest extends SpringCloudCase {

  private final int port = freePort();

  SpringCloudMemberTest() throws IOException {}

  @Test
  void vaultIsReadAtTheAddressInTheApplicationsOwnMember() throws IOException {
    Path data = directory.resolve("data");
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(data).start()) {
      put(earlier, "spring/cloud/vault/uri", other.uri());
    }
    try (var app = run("balsa:config/," + VAULT, "balsa.embedded.directory=" + data)) {
      assertHas(app, "secret", "right");
      assertEquals(List.of(), named.requests);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theMemberGetsItsSettingsFromVault(boolean laptopHasData) throws IOException {
    Path laptop = directory.resolve("laptop");
    Path volume = directory.resolve("volume");
    if (laptopHasData) {
      EmbeddedBalsa.builder().directory(laptop).start().close();
    }
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(volume).start()) {
      put(earlier, "stage", "volume");
      earlier.client().kv().put("more/limit", "7").await();
    }
    named.secrets("balsa.embedded.directory=" + volume);
    try (var app =
        run(VAULT + ",balsa:config/,balsa:more/", "balsa.embedded.directory=" + laptop)) {
      assertHas(app, "stage", "volume");
      assertHas(app, "limit", "7");
      assertTrue(app.getBean(BalsaClient.class).kv().get("more/limit").await().isPresent());
      assertEquals(laptopHasData, Files.exists(laptop));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "configserver:, join",
    "configserver:, join-secret",
    VAULT + ", join",
    VAULT + ", join-secret",
    VAULT + ", directory"
  })
  void aMemberRejoinsItsClusterWithASettingFromARemoteImport(String location, String remote)
      throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    int[] ports = {freePort(), freePort()};
    String join = "127.0.0.1:" + ports[0] + ",127.0.0.1:" + ports[1];
    Map<String, String> settings =
        new HashMap<>(
            Map.of("join", join, "join-secret", secret.toString(), "voters", "2", "name", "app"));
    settings.putAll(Map.of("port", "" + ports[0], "directory", directory + "/app"));
    List<String> inServer = new ArrayList<>();
    List<String> inFile =
        new ArrayList<>(List.of("spring.profiles.active=prod", "balsa.embedded.client-port=-1"));
    settings.forEach(
        (name, value) ->
            (name.equals(remote) || (remote.equals("join") && !name.equals("directory"))
                    ? inServer
                    : inFile)
                .add("balsa.embedded." + name + "=" + value));
    named.config("default", "mode=any");
    named.config("prod", inServer.toArray(String[]::new));
    named.secrets(inServer.toArray(String[]::new));
    inFile.add("balsa.embedded.start-timeout=20s");
    try (EmbeddedBalsa peer =
        EmbeddedBalsa.builder()
            .join(join)
            .port(ports[1])
            .voters(2)
            .name("peer")
            .joinSecret(secret)
            .directory(directory.resolve("peer"))
            .startAsync()) {
      for (String start : List.of("first", "second")) {
        named.requests.clear();
        try (var app = run(location + ",balsa:config/", inFile.toArray(String[]::new))) {
          assertEquals(named.requests.stream().distinct().toList(), named.requests);
          assertTrue(Files.exists(directory.resolve("app/member")));
          app.getBean(BalsaClient.class).kv().put("start", start).await();
          assertEquals(start, peer.client().kv().get("start").await().orElseThrow().valueText());
        }
      }
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  @Test
  void theApplicationsOwnMemberMayNameTheConfigServerAndAProfile() throws IOException {
    Path data = directory.resolve("data");
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(data).start()) {
      put(earlier, "spring/cloud/config/uri", other.uri());
      put(earlier, "spring/profiles/active", "prod");
    }
    named.config("default", "limit=1");
    other.config("default", "limit=2");
    other.config("prod", "limit=3");
    try (var app = run("balsa:config/,configserver:", "balsa.embedded.directory=" + data)) {
      assertHas(app, "limit", "3");
      assertEquals(1, other.count("/shop/prod"));
    }
  }

  /** Returns the settings of a cluster's only voter, with further ones. */
  private String[] voter(String... more) {
    return Stream.concat(
            Stream.of(
                "balsa.embedded.join=127.0.0.1:" + port,
                "balsa.embedded.port=" + port,
                "balsa.embedded.voters=1",
                "balsa.embedded.name=app",
                "balsa.embedded.client-port=-1",
                "balsa.embedded.start-timeout=20s",
                "balsa.embedded.directory=" + directory.resolve("data")),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private void storeInVoter(String key, String value) throws IOException {
    try (var app = run("balsa:config/", voter("spring.cloud.vault.enabled=false"))) {
      app.getBean(BalsaClient.class).kv().put("config/" + key, value).await();
    }
  }

  @Test
  void aFounderWritesNothingBeforeItHasTheKeyFromVault() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
    named.secrets("balsa.embedded.encryption-key=" + key);
    for (int start = 1; start <= 2; start++) {
      try (var app = run("balsa:config/," + VAULT, voter())) {
        assertEquals(start, named.count(SECRET));
        assertTrue(Files.exists(directory.resolve("data/member/encryption-keys")));
      }
    }
  }

  @Test
  void noClusterIsFoundedWhileVaultIsDown() throws IOException {
    named.close();
    String[] settings =
        voter("spring.cloud.vault.fail-fast=true", "balsa.embedded.start-timeout=3s");
    Throwable failure =
        assertThrows(RuntimeException.class, () -> run("balsa:config/," + VAULT, settings));
    assertTrue(failure.getMessage().contains("secret/shop"), failure::toString);
    assertFalse(Files.exists(directory.resolve("data/member/store")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void vaultIsReadAtTheAddressInTheMembersCluster(boolean defaultIsDown) throws IOException {
    storeInVoter("spring/cloud/vault/uri", other.uri());
    if (defaultIsDown) {
      named.close();
    }
    try (var app = run("balsa:config/," + VAULT, voter("spring.cloud.vault.fail-fast=true"))) {
      assertHas(app, "secret", "right");
      assertEquals(1, other.count(SECRET));
      assertEquals("right", secretOfTheBean(app));
    }
  }

  private static Object secretOfTheBean(ConfigurableApplicationContext app) {
    return app.getBean(VaultOperations.class).read("secret/shop").getData().get("secret");
  }

  @Test
  void theTokenMayBeInTheMembersClusterWhoseClientPortOpensAfterwards() throws IOException {
    storeInVoter("spring/cloud/vault/token", "stored");
    int clients = freePort();
    String[] settings = voter("spring.cloud.vault.token=", "balsa.embedded.client-port=" + clients);
    try (var app = run("balsa:config/," + VAULT, settings);
        var client = BalsaClient.builder().endpoints("127.0.0.1:" + clients).build()) {
      assertHas(app, "secret", "default");
      assertEquals(1, named.count(SECRET));
      assertEquals(1, client.kv().get(Get.prefix("config/")).await().count());
    }
  }

  @Test
  void aStoredProfileCostsNoSecondLogin() throws IOException {
    storeInVoter("stage", "live");
    named.logins();
    write("application-live", List.of("limit=7"));
    String[] settings =
        voter(
            "spring.profiles.active=${stage}",
            "spring.cloud.vault.authentication=approle",
            "spring.cloud.vault.app-role.role-id=shop",
            "spring.cloud.vault.app-role.secret-id=once");
    try (var app = run("balsa:config/," + VAULT, settings)) {
      assertHas(app, "limit", "7");
      assertEquals("default", secretOfTheBean(app));
      assertHas(app, "secret", "default");
      assertEquals(1, named.count(LOGIN));
    }
  }

  @Test
  void aProfileMayImportTheConfigServerAtTheAddressInTheMembersCluster() throws IOException {
    storeInVoter("spring/cloud/config/uri", other.uri());
    named.close();
    other.config("default", "limit=2");
    other.config("prod", "limit=3");
    write("application-prod", List.of("spring.config.import=configserver:"));
    try (var app = run("balsa:config/", voter("spring.profiles.active=prod"))) {
      assertHas(app, "limit", "3");
    }
  }

  @Test
  void aRemoteFileMayImportTheMembersStoreThatNamesVault() throws IOException {
    storeInVoter("spring/cloud/vault/uri", other.uri());
    String file = named.file("spring.config.import=balsa:config/");
    try (var app = run(file + "," + VAULT, voter())) {
      assertHas(app, "secret", "right");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"FILE," + VAULT, VAULT + ",FILE"})
  void vaultKeepsItsSecretsIfOnlyARemoteImportNamesTheStore(String imports) throws IOException {
    String store = "spring.config.import=balsa:config/";
    storeInVoter("spring/profiles/active", "live");
    write("application-live", List.of("currency=EUR"));
    try (var app = run(imports.replace("FILE", named.file(store)), voter())) {
      assertHas(app, "secret", "default");
      assertHas(app, "currency", "EUR");
    }
  }

  @Test
  void aRefreshKeepsTheMemberAndTheStoredAddressOfVault() throws IOException {
    storeInVoter("spring/cloud/vault/uri", other.uri());
    try (var app = run("balsa:config/," + VAULT, voter())) {
      named.requests.clear();
      app.getBean(ContextRefresher.class).refresh();
      assertHas(app, "spring.cloud.vault.uri", other.uri());
      assertEquals("right", secretOfTheBean(app));
      assertEquals(List.of(), named.requests);
      assertEquals(1, app.getBean(BalsaClient.class).kv().get(Get.prefix("config/")).await().count());
    }
  }

  @Test
  void theApplicationsCustomizationsReachVaultsClient() throws IOException {
    AtomicInteger created = new AtomicInteger();
    application.addBootstrapRegistryInitializer(
        registry ->
            registry.register(
                ClientAuthentication.class,
                context -> {
                  created.incrementAndGet();
                  return new TokenAuthentication(context.get(VaultProperties.class).getToken());
                }));
    try (var app = run("balsa:config/," + VAULT, voter())) {
      assertEquals("default", secretOfTheBean(app));
      assertEquals(1, created.get());
    }
  }
}
