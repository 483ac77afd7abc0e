package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Ports;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/** A store that a remote import replaces by another one neither delays nor fails the start. */
@Timeout(120)
public class OverriddenStoreTest {
  private static final String THREE = "balsa:a/,optional:balsa:b/,balsa:c/,";

  /** Longer than the test may take. */
  private static final String PATIENT = "--balsa.request-timeout=1h";

  @AutoClose private static EmbeddedBalsa cluster;
  @TempDir Path directory;
  @AutoClose private RemoteFiles remote;
  private final SpringApplication application = new SpringApplication(Application.class);

  @ImportAutoConfiguration({BalsaAutoConfiguration.class, StoreConfigAutoConfiguration.class})
  static class Application {}

  @BeforeAll
  static void startCluster() {
    cluster = EmbeddedBalsa.builder().listen().start();
    cluster.client().kv().put("a/app.yaml", "a: [").await();
    cluster.client().kv().put("live/a/stage", "production").await();
  }

  @BeforeEach
  void serve() throws IOException {
    remote = new RemoteFiles(directory);
    Files.writeString(directory.resolve("plain.properties"), "limit=7");
    Files.writeString(
        directory.resolve("live.properties"),
        "balsa.namespace=live/\nbalsa.endpoints=" + cluster.endpoints().get(0));
  }

  private String stage(String endpoints, String imports, String... arguments) {
    application.setDefaultProperties(
        Map.of(
            "balsa.endpoints",
            endpoints,
            "spring.config.import",
            imports,
            "spring.main.banner-mode",
            "off",
            "logging.level.root",
            "off"));
    try (var app = application.run(arguments)) {
      return app.getEnvironment().getProperty("stage");
    }
  }

  @Test
  void noRequestWaitsForUnreachableEndpoints() {
    String nowhere =
        Ports.url(Ports.free()) + ",127.0.0.1:" + Ports.free() + ",unix://target/no-server.sock";
    assertEquals("production", stage(nowhere, THREE + remote.url("live"), PATIENT));
    assertEquals(List.of("live.properties"), remote.fetched);
  }

  @Test
  void aMalformedFileInTheOverriddenStoreIsIgnored() {
    assertEquals("production", stage(cluster.endpoints().get(0), THREE + remote.url("live")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "missing"})
  void aMalformedFileInTheStoreThatStaysFailsTheStart(String other) {
    String imports = remote.url(other) + ",balsa:a/";
    Throwable failure =
        assertThrows(
            IllegalArgumentException.class, () -> stage(cluster.endpoints().get(0), imports));
    assertTrue(failure.getMessage().contains("key a/app.yaml"), failure::toString);
  }

  @Test
  @Tag("extended")
  void aStoreThatComesUpLateStillNamesTheRemoteImport() throws IOException {
    String url = Ports.url(Ports.free());
    Files.writeString(
        directory.resolve("plain.properties"),
        "spring.config.import=" + remote.url("${file:missing}"));
    Files.writeString(directory.resolve("named.properties"), "stage=named");
    List<EmbeddedBalsa> late = new CopyOnWriteArrayList<>();
    remote.beforeRequest =
        () -> {
          if (late.isEmpty() && !remote.fetched.isEmpty()) {
            late.add(EmbeddedBalsa.builder().flag("listen-client-urls", url).start());
            late.get(0).client().kv().put("a/file", "named").await();
          }
        };
    try {
      assertEquals("named", stage(url, "balsa:a/," + remote.url("plain"), PATIENT));
    } finally {
      late.forEach(EmbeddedBalsa::close);
    }
  }
}
