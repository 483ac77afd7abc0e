package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.spring.embedded.EmbeddedAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The import, the client and the member get the same settings, by Spring's order of precedence. */
@Timeout(120)
public class SettingsPrecedenceTest {

  private static final String IMPORT = "spring.config.import=balsa:config/";
  private static final String PROD = "--spring.profiles.active=prod";

  private static EmbeddedBalsa staging;
  private static EmbeddedBalsa production;

  @TempDir Path directory;
  private final SpringApplication application = new SpringApplication(Application.class);

  @ImportAutoConfiguration({
    BalsaAutoConfiguration.class,
    EmbeddedAutoConfiguration.class,
    StoreConfigAutoConfiguration.class
  })
  static class Application {}

  @BeforeAll
  static void startClusters() {
    staging = EmbeddedBalsa.builder().listen().start();
    staging.client().kv().put("config/stage", "staging").await();
    production = EmbeddedBalsa.builder().listen().start();
    production.client().kv().put("config/stage", "production").await();
  }

  @AfterAll
  static void stopClusters() {
    staging.close();
    production.close();
  }

  private static String at(EmbeddedBalsa cluster) {
    return "balsa.endpoints=" + cluster.endpoints().get(0);
  }

  private void write(String name, String... lines) throws IOException {
    Files.writeString(directory.resolve(name + ".properties"), String.join("\n", lines));
  }

  private ConfigurableApplicationContext run(String... arguments) {
    application.setDefaultProperties(
        Map.of(
            "spring.config.location",
            "file:" + directory + "/",
            "here",
            directory.toString(),
            "balsa.endpoints",
            staging.endpoints().get(0),
            "spring.main.banner-mode",
            "off",
            "logging.level.root",
            "warn"));
    return application.run(arguments);
  }

  private void assertUses(String stage, String... arguments) {
    try (var app = run(arguments)) {
      assertEquals(stage, app.getEnvironment().getProperty("stage"), "the import");
      assertEquals(
          stage,
          app.getBean(BalsaClient.class)
              .kv()
              .get("config/stage")
              .await()
              .orElseThrow()
              .valueText());
    }
  }

  @Test
  void theFileOfAProfileAppliesHoweverThatIsActivated() throws IOException {
    write("application", IMPORT, at(staging), "spring.profiles.group.live=eu,prod");
    write("application-prod", at(production));
    assertUses("production", PROD);
    assertUses("production", "--spring.profiles.active=live");
    assertUses("production", "--spring.profiles.default=prod");
    assertUses("staging", PROD, "--" + at(staging));
    application.setAdditionalProfiles("prod");
    assertUses("production");
  }

  @Test
  void aDocumentAppliesInItsProfile() throws IOException {
    write(
        "application",
        IMPORT,
        at(staging),
        "#---",
        "spring.config.activate.on-profile=prod",
        at(production));
    assertUses("production", PROD);
    assertUses("staging");
  }

  @Test
  void anImportOnTheCommandLineSeesTheFilesAndTheirImports() throws IOException {
    write("application", "spring.config.import=secrets.properties");
    write("secrets", at(production));
    assertUses("production", "--" + IMPORT);
  }

  @Test
  void variablesActivateAProfileAndOverrideIt() throws IOException {
    production.client().kv().put("eu/config/stage", "Europe").await();
    write("application", IMPORT);
    write("application-prod", at(production), "balsa.namespace=us/");
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(
            name,
            new SystemEnvironmentPropertySource(
                name, Map.of("SPRING_PROFILES_ACTIVE", "prod", "BALSA_NAMESPACE", "eu/")));
    application.setEnvironment(environment);
    assertUses("Europe");
  }

  @Test
  void theMemberStartsWithTheSettingsOfTheProfile() throws IOException {
    write("application", IMPORT, "balsa.embedded.directory=${here}/laptop");
    Files.writeString(
        directory.resolve("application-prod.yml"),
        """
        balsa.embedded:
          directory: ${here}/volume
          name: prod-${random.uuid}
          flags: {balsa-console: on, listen-client-urls: 'http://127.0.0.1:0', max-txn-ops: 200}
        """);
    try (var app = run(PROD)) {
      assertTrue(app.getBean(EmbeddedBalsa.class).member(0).name().startsWith("prod-"));
      assertTrue(Files.exists(directory.resolve("volume")));
      assertFalse(Files.exists(directory.resolve("laptop")));
    }
  }

  @Test
  void aStoredPlaceholderThatMakesASettingCircularIsRejected() throws Exception {
    write("application", "spring.config.import=balsa:circle/", "balsa.zone=${site:}");
    try (var app = run()) {
      staging.client().kv().put("circle/site", "${balsa.zone}").await();
      Eventually.contains(
          "balsa.zone", () -> app.getBean(ImportStatus.class).rejected().toString());
    }
  }

  @Test
  void noMemberStartsIfAFileWithItsSettingsIsMissing() throws IOException {
    write("application", IMPORT, "balsa.embedded.directory=${here}/laptop");
    write("application-prod", "spring.config.import=missing.properties");
    String message = assertThrows(RuntimeException.class, () -> run(PROD).close()).getMessage();
    assertTrue(message.contains("via location 'missing.properties'"), message);
    assertFalse(Files.exists(directory.resolve("laptop")));
  }

  @Test
  void theStoreMayNameProfilesFilesAndSettingsThatItsImportDoesNotNeed() throws IOException {
    staging.client().kv().put("config/balsa/request-timeout", "42s").await();
    write("application", IMPORT, "spring.profiles.active=prod,${stage}");
    write("application-prod", "spring.config.import=${stage}.properties");
    write("staging", "limit=7");
    try (var app = run()) {
      assertEquals("7", app.getEnvironment().getProperty("limit"));
      assertEquals(42, app.getBean(BalsaProperties.class).requestTimeout().toSeconds());
    }
  }

  @Test
  void aStoredImportUsesStoredSettings() throws IOException {
    staging.client().kv().put("first/balsa/namespace", "shop/").await();
    staging.client().kv().put("first/spring/config/import", "balsa:second/").await();
    staging.client().kv().put("shop/second/limit", "7").await();
    write("application", "spring.config.import=balsa:first/");
    try (var app = run()) {
      assertEquals("7", app.getEnvironment().getProperty("limit"));
    }
  }

  @Test
  void aStoredProfileMayReplaceOneWhoseFileIsMissing() throws IOException {
    staging.client().kv().put("live/spring/profiles/active", "prod").await();
    write("application", "spring.config.import=balsa:live/");
    write("application-default", "spring.config.import=laptop.properties");
    write("application-prod", "limit=7");
    try (var app = run()) {
      assertEquals("7", app.getEnvironment().getProperty("limit"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a/, spring/profiles/active, prod, balsa.endpoints, application-prod.properties",
    "b/, balsa/password, s3cret, balsa.password, the key b/balsa/password",
    "c/, tenant, s3cret/, balsa.namespace, application.properties",
    "d/, app.yaml, 'balsa.embedded.clusterName: s3cret', balsa.embedded.clustername, d/app.yaml"
  })
  void aSettingThatDependsOnTheStoreReachesOnlyTheBeansWithAWarning(
      String prefix, String key, String value, String setting, String origin) throws IOException {
    staging.client().kv().put(prefix + key, value).await();
    write("application", "spring.config.import=balsa:" + prefix, "balsa.namespace=${tenant:}");
    write("application-prod", at(production));
    staging.client().kv().put(prefix + "stage", "staging").await();
    String log =
        LocalInstances.printedBy(
            () -> {
              try (var app = run()) {
                assertEquals("staging", app.getEnvironment().getProperty("stage"));
              }
            });
    assertTrue(log.matches("(?s).*: " + setting + " .from .*" + origin + ".* move .*"), log);
    assertFalse(log.contains("s3cret"), log);
  }
}
