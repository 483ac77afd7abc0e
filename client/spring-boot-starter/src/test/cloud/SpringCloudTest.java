package dev.balsa.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.crypto.encrypt.TextEncryptor;

/**
 * The import beside the real clients of Spring Cloud Vault and Config. They would change every
 * other test's application, so {@code client/bin/spring-cloud} builds this test on its own.
 */
@Timeout(120)
class SpringCloudTest {

  private static final String SECRET = "/v1/secret/shop";
  private static final String VAULT = "vault://secret/shop";

  @TempDir Path directory;
  @AutoClose final EmbeddedBalsa staging = EmbeddedBalsa.builder().listen().start();
  @AutoClose final EmbeddedBalsa production = EmbeddedBalsa.builder().listen().start();

  /** The Vault and config server that the application's file names. */
  @AutoClose final Remote named = new Remote();

  @AutoClose final Remote other = new Remote();

  @EnableAutoConfiguration
  static class Application {}

  /** Answers as Vault and as a config server do. */
  static final class Remote implements AutoCloseable {
    final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, String> answers = new ConcurrentHashMap<>();
    private final HttpServer server;

    Remote() throws IOException {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
      server.createContext(
          "/",
          exchange -> {
            String path = exchange.getRequestURI().getPath();
            requests.add(path);
            byte[] body = answers.getOrDefault(path, "{}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(answers.containsKey(path) ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
          });
      server.start();
    }

    String uri() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void secrets(String... properties) {
      answers.put(SECRET, "{\"data\":" + json(properties) + "}");
    }

    void config(String profile, String... properties) {
      answers.put(
          "/shop/" + profile,
          """
          {"name":"shop","profiles":["%1$s"],"propertySources":[{"name":"shop-%1$s.yml","source":%2$s}]}"""
              .formatted(profile, json(properties)));
    }

    private static String json(String... properties) {
      return List.of(properties).stream()
          .map(each -> '"' + each.replaceFirst("=", "\":\"") + '"')
          .collect(Collectors.joining(",", "{", "}"));
    }

    long count(String path) {
      return requests.stream().filter(path::equals).count();
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }

  SpringCloudTest() throws IOException {}

  @BeforeEach
  void fill() {
    put(staging, "stage", "staging");
    put(production, "stage", "production");
    named.secrets("secret=default");
    other.secrets("secret=right");
  }

  private static void put(EmbeddedBalsa cluster, String key, String value) {
    cluster.client().kv().put("config/" + key, value).await();
  }

  private static String at(EmbeddedBalsa cluster) {
    return "balsa.endpoints=" + cluster.endpoints().get(0);
  }

  private void write(String name, List<String> lines) throws IOException {
    Files.write(directory.resolve(name + ".properties"), lines);
  }

  private ConfigurableApplicationContext run(String imports, String... more) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "spring.config.import=" + imports,
                "spring.application.name=shop",
                "spring.cloud.vault.uri=" + named.uri(),
                "spring.cloud.vault.token=test",
                "spring.cloud.vault.session.lifecycle.enabled=false",
                "spring.cloud.config.uri=" + named.uri(),
                "spring.cloud.config.import-check.enabled=false",
                "spring.cloud.compatibility-verifier.enabled=false",
                "spring.main.banner-mode=off",
                "logging.level.root=warn"));
    lines.addAll(List.of(more));
    write("application", lines);
    return SpringApplication.run(
        Application.class, "--spring.config.location=file:" + directory + "/");
  }

  private static void assertHas(ConfigurableApplicationContext app, String name, String value) {
    assertEquals(value, app.getEnvironment().getProperty(name), name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"balsa:config/," + VAULT, VAULT + ",balsa:config/"})
  void vaultIsReadOnceAtTheStoredAddress(String imports) throws IOException {
    put(staging, "spring/cloud/vault/uri", other.uri());
    try (var app = run(imports, at(staging))) {
      assertHas(app, "secret", "right");
      assertEquals(List.of(), named.requests);
      assertEquals(1, other.count(SECRET));
    }
  }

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

  @Test
  void vaultIsReadAtTheAddressInTheClusterOfTheProfile() throws IOException {
    put(production, "spring/cloud/vault/uri", other.uri());
    write("application-prod", List.of(at(production)));
    try (var app = run("balsa:config/," + VAULT, at(staging), "spring.profiles.active=prod")) {
      assertHas(app, "secret", "right");
      assertEquals(List.of(), named.requests);
    }
  }

  @Test
  void theConfigServerIsAskedAsOftenAsWithoutTheStore() throws IOException {
    named.config("default", "limit=1");
    named.config("prod", "limit=2");
    run("configserver:", at(staging), "spring.profiles.active=prod").close();
    List<String> alone = List.copyOf(named.requests);
    named.requests.clear();
    try (var app = run("balsa:config/,configserver:", at(staging), "spring.profiles.active=prod")) {
      assertHas(app, "limit", "2");
      assertEquals(alone, named.requests);
    }
  }

  @Test
  void theConfigServerGetsAStoredProfileAndLabel() throws IOException {
    put(staging, "spring/profiles/active", "prod");
    put(staging, "spring/cloud/config/label", "v2");
    named.config("default", "limit=1");
    named.config("default/v2", "limit=1");
    named.config("prod/v2", "limit=2");
    try (var app = run("balsa:config/,configserver:", at(staging))) {
      assertHas(app, "limit", "2");
      assertEquals(1, named.count("/shop/prod/v2"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"balsa:config/," + VAULT, VAULT + ",optional:balsa:config/"})
  void thePasswordMayBeInVault(String imports) throws IOException {
    requirePassword(staging);
    named.secrets("balsa.password=s3cret");
    try (var app = run(imports, at(staging), "balsa.user=root")) {
      assertHas(app, "stage", "staging");
      assertEquals(1, named.count(SECRET));
    }
  }

  private static void requirePassword(EmbeddedBalsa cluster) {
    BalsaClient client = cluster.client();
    client.auth().addUser("root", "s3cret").await();
    client.auth().addRole("root").await();
    client.auth().grantRole("root", "root").await();
    client.auth().enable().await();
  }

  @Test
  void aStoreWhosePasswordIsInVaultMayNameProfilesAndFiles() throws IOException {
    put(staging, "region", "eu");
    requirePassword(staging);
    named.secrets("balsa.password=s3cret");
    write("application-default", List.of("mode=laptop"));
    write("application-staging", List.of("limit=7"));
    write("application-live", List.of("spring.config.import=${region}.properties"));
    write("eu", List.of("currency=EUR"));
    try (var app =
        run(
            "balsa:config/," + VAULT,
            at(staging),
            "balsa.user=root",
            "spring.profiles.active=live,${stage}")) {
      assertEquals(List.of("live", "staging"), List.of(app.getEnvironment().getActiveProfiles()));
      assertHas(app, "limit", "7");
      assertHas(app, "currency", "EUR");
      assertNull(app.getEnvironment().getProperty("mode"));
    }
  }

  @Test
  void aStoreThatNoImportMakesReadableFailsTheStartUnlessThatIsIgnored() throws IOException {
    requirePassword(staging);
    String imports = "balsa:config/," + VAULT;
    String message =
        assertThrows(RuntimeException.class, () -> run(imports, at(staging))).getMessage();
    assertTrue(message.startsWith("cannot read balsa:config/"), message);
    System.setProperty("spring.config.on-not-found", "ignore");
    try (var app = run(imports, at(staging))) {
      assertHas(app, "secret", "default");
    } finally {
      System.clearProperty("spring.config.on-not-found");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"balsa:config/,configserver:", "configserver:,balsa:config/"})
  void theEndpointsMayBeInTheConfigServersProfile(String imports) throws IOException {
    named.config("default", "limit=1");
    named.config("prod", at(production));
    try (var app = run(imports, at(staging), "spring.profiles.active=prod")) {
      assertHas(app, "stage", "production");
      assertEquals(List.of("/shop/default", "/shop/prod"), named.requests);
    }
  }

  @Test
  void theConfigServerMayNameTheStoreThatNamesVault() throws IOException {
    named.config("default", "store=" + production.endpoints().get(0));
    put(production, "spring/cloud/vault/uri", other.uri());
    try (var app = run("configserver:,balsa:config/," + VAULT, "balsa.endpoints=${store}")) {
      assertHas(app, "secret", "right");
      assertEquals(0, named.count(SECRET));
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
  @ValueSource(strings = {"join", "join-secret"})
  void aMemberRejoinsItsClusterWithASettingFromTheConfigServer(String remote) throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "the secret of this test");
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
        try (var app = run("configserver:,balsa:config/", inFile.toArray(String[]::new))) {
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

  @Test
  void anImportInTheBootstrapFileTakesItsEndpointsFromThere() throws IOException {
    write("application", List.of("limit=1"));
    write(
        "bootstrap",
        List.of(
            "spring.config.import=balsa:config/",
            at(production),
            "spring.cloud.config.enabled=false",
            "spring.cloud.vault.enabled=false"));
    try (var app =
        SpringApplication.run(
            Application.class,
            "--spring.cloud.bootstrap.enabled=true",
            "--spring.config.location=file:" + directory + "/",
            "--spring.cloud.bootstrap.location=file:" + directory + "/",
            "--spring.cloud.compatibility-verifier.enabled=false")) {
      assertHas(app, "stage", "production");
    }
  }

  @Test
  void encryptedValuesComeFromTheClusterThatTheConfigServerNames() throws IOException {
    TextEncryptor cipher = new EncryptorFactory().create("key");
    put(staging, "stage", "{cipher}" + cipher.encrypt("staging"));
    put(production, "stage", "{cipher}" + cipher.encrypt("production"));
    named.config("default", "limit=1");
    named.config("prod", at(production));
    try (var app =
        run(
            "configserver:,balsa:config/",
            at(staging),
            "spring.profiles.active=prod",
            "encrypt.key=key")) {
      assertHas(app, "stage", "production");
    }
  }

  @Test
  void aRefreshKeepsTheClusterThatTheConfigServerHasNamed() throws IOException {
    named.config("default", at(production), "limit=1");
    try (var app = run("configserver:,balsa:config/", at(staging))) {
      named.config("default", at(production), "limit=2");
      assertFalse(app.getBean(ContextRefresher.class).refresh().contains("stage"));
      assertHas(app, "limit", "2");
      assertHas(app, "stage", "production");
    }
  }
}
