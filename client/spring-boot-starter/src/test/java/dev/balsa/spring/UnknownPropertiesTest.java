package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A property that would be ignored, or a missing choice of storage, stops the start. */
@Timeout(120)
class UnknownPropertiesTest {

  private static final String IMPORT = "--spring.config.import=balsa:config/";

  @TempDir Path directory;

  private final Map<String, Object> variables = new HashMap<>();
  private final String address = "127.0.0.1:" + Ports.free();

  @EnableAutoConfiguration
  static class Application {}

  private ConfigurableApplicationContext run(String... arguments) {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, Map.copyOf(variables)));
    SpringApplication application = new SpringApplication(Application.class);
    application.setEnvironment(environment);
    application.setDefaultProperties(
        Map.of(
            "spring.main.banner-mode", "off",
            "logging.level.root", "off",
            "balsa.endpoints", address,
            "balsa.embedded.start-timeout", "20s"));
    return application.run(arguments);
  }

  private String refusal(String... arguments) {
    RuntimeException failure = assertThrows(RuntimeException.class, () -> run(arguments).close());
    return NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
  }

  private static void assertHas(String message, String... parts) {
    List.of(parts).forEach(part -> assertTrue(message.contains(part), message));
  }

  private String data() {
    return "--balsa.embedded.directory=" + directory.resolve("data");
  }

  @Test
  void joinWithoutStorageNamesBothChoices() {
    for (String more : List.of("--balsa.embedded.directory=", IMPORT)) {
      assertHas(
          refusal("--balsa.embedded.join=" + address, "--balsa.embedded.voters=1", more),
          "balsa.embedded.directory for lasting",
          "balsa.embedded.temporary-directory for temporary");
    }
  }

  @Test
  void backupsOfAnEncryptedMemberWithoutAChoiceNameBoth() {
    for (String backups : List.of("flags.balsa-backup-dir=", "snapshot-directory=")) {
      for (String more : List.of("--balsa.embedded.flags.balsa-backup-unencrypted=false", IMPORT)) {
        assertHas(
            refusal(
                data(),
                "--balsa.embedded.encryption-key=" + directory.resolve("key"),
                "--balsa.embedded." + backups + directory.resolve("backups"),
                more),
            "balsa.embedded.flags.balsa-backup-recipient",
            "balsa.embedded.flags.balsa-backup-unencrypted=true");
      }
    }
  }

  @Test
  void anUnknownPropertyStopsTheStartBeforeTheMemberTouchesItsDirectory() {
    for (String more : List.of("--other=1", IMPORT, "--spring.config.import=optional:balsa:a/")) {
      String message = refusal(data(), "--balsa.embedded.encryption-kee=hidden", more);
      assertHas(message, "balsa.embedded.encryption-kee", "mean balsa.embedded.encryption-key?");
      assertFalse(message.contains("hidden"), message);
      assertFalse(Files.exists(directory.resolve("data")));
    }
  }

  @Test
  void allUnknownPropertiesAreNamedWithWhatWasProbablyMeant() {
    assertHas(
        refusal(
            "--balsa.endpoint=a",
            "--balsa.embedded.data-dir=a",
            "--balsa.join=a",
            "--balsa.embedded.join.secret=a",
            "--balsa.user.name=a",
            "--balsa.embedded=true"),
        "mean balsa.endpoints?",
        "unknown property balsa.embedded.data-dir ",
        "directory, encryption-key",
        "mean balsa.embedded.join?",
        "mean balsa.embedded.join-secret?",
        "unknown property balsa.user.name ",
        "unknown property balsa.embedded ");
  }

  @Test
  void aMisspeltVariableStopsTheStart() {
    List<String> names =
        List.of(
            "BALSA_EMBEDDED_DATA_DIR",
            "BALSA_EMBEDED_DATA_DIR",
            "BALSA_PASWORD",
            "BALSA_LEADER_NAME");
    names.forEach(name -> variables.put(name, "a"));
    String message = refusal();
    names.forEach(name -> assertHas(message, "unknown environment variable " + name));
    assertHas(message, "did you mean BALSA_PASSWORD?");
  }

  @Test
  void aVariableForTheKeyOrTheClusterThatLacksItsSectionStopsTheStart() {
    variables.put("BALSA_ENCRYPTION_KEY", "a");
    variables.put("BALSA_JOIN", "a");
    assertHas(
        refusal(data()),
        "BALSA_ENCRYPTION_KEY; did you mean BALSA_EMBEDDED_ENCRYPTION_KEY?",
        "BALSA_JOIN; did you mean BALSA_EMBEDDED_JOIN?");
  }

  @Test
  void relaxedNamesAndTheVariablesOfOthersAreAccepted() {
    List.of(
            "BALSA_JAVA_OPTS",
            "BALSA_HOME",
            "BALSA_SERVICE_HOST",
            "BALSA_SERVICE_PORT_CLIENT",
            "BALSA_EMBEDDED_SERVICE_HOST",
            "BALSA_LEADER_PORT_2379_TCP_ADDR",
            "BALSA_EMBEDDED_CLUSTER_NAME",
            "BALSA_EMBEDDED_CLUSTERNAME",
            "BALSA_ENDPOINTS_0_")
        .forEach(name -> variables.put(name, "a"));
    variables.put("BALSA_PORT", "tcp://127.0.0.1:1");
    variables.put("BALSA_LEADER_PORT", "tcp://127.0.0.1:1");
    variables.put("BALSA_EMBEDDED_FLAGS_MAX_TXN_OPS", "500");
    variables.put("BALSA_EMBEDDED_DIR", directory.toString());
    try (var app =
        run(
            "--balsa.embedded.directory=${BALSA_EMBEDDED_DIR}",
            "--balsa.requestTimeout=20s",
            "--balsa.connect_timeout=4s",
            "--balsa.ssl=",
            "--balsa.embedded.flags[quota-backend-bytes]=100000000",
            IMPORT)) {
      assertEquals(2, app.getBean(BalsaClient.class).kv().put("a", "1").await().revision());
    }
  }

  @Test
  void aStoredUnknownPropertyIsReportedAtOnceAndStopsTheNextStart() {
    try (EmbeddedBalsa store = EmbeddedBalsa.builder().listen().start()) {
      String endpoints = "--balsa.endpoints=" + store.endpoints().get(0);
      try (var app = run(endpoints, IMPORT)) {
        store.client().kv().put("config/balsa.leader.elektion", "a").await();
        Eventually.equal(
            List.of("balsa.leader.elektion"), app.getBean(ImportStatus.class)::rejected);
      }
      assertHas(refusal(endpoints, IMPORT), "did you mean balsa.leader.election?");
    }
  }

  @Test
  void aMemberWaitsForTheRemovalOfAStoredUnknownProperty() throws Exception {
    try (EmbeddedBalsa store =
        EmbeddedBalsa.builder().directory(directory.resolve("data")).start()) {
      store.client().kv().put("config/balsa.leader.elektion", "a").await();
    }
    String printed =
        LocalInstances.printedBy(
            () ->
                refusal(
                    data(),
                    IMPORT,
                    "--balsa.embedded.start-timeout=3s",
                    "--logging.level.root=error"));
    assertHas(printed, "balsa.leader.elektion", "The member keeps running");
  }
}
