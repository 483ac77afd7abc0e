package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.spring.embedded.EmbeddedAutoConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataNotFoundException;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.boot.env.EnvironmentPostProcessorApplicationListener;
import org.springframework.boot.env.EnvironmentPostProcessorsFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * A member with settings in a remote import, here a URL. {@code client/bin/spring-cloud} tests the
 * imports of Vault and the config server.
 */
@Timeout(120)
class RemoteImportTest {

  @TempDir Path directory;
  private final SpringApplication application = new SpringApplication(Application.class);
  private HttpServer remote;
  private volatile String remoteFile = "remote=yes";

  @ImportAutoConfiguration({
    BalsaAutoConfiguration.class,
    EmbeddedAutoConfiguration.class,
    StoreConfigAutoConfiguration.class
  })
  static class Application {}

  static final class NextProcessor implements EnvironmentPostProcessor, Ordered {
    @Override
    public int getOrder() {
      return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      String seen =
          environment.resolvePlaceholders("${stage} ${limit} ${remote} ")
              + List.of(environment.getActiveProfiles());
      environment.getPropertySources().addLast(new MapPropertySource("own", Map.of("seen", seen)));
    }
  }

  @BeforeEach
  void serve() throws IOException {
    remote = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    remote.createContext(
        "/",
        exchange -> {
          byte[] file = remoteFile.getBytes(StandardCharsets.UTF_8);
          boolean fetch = exchange.getRequestMethod().equals("GET");
          exchange.sendResponseHeaders(200, fetch ? file.length : -1);
          if (fetch) {
            exchange.getResponseBody().write(file);
          }
          exchange.close();
        });
    remote.start();
  }

  @AfterEach
  void stopServing() {
    remote.stop(0);
  }

  private Path data() {
    return directory.resolve("data");
  }

  private ConfigurableApplicationContext run(String... arguments) throws IOException {
    Files.writeString(
        directory.resolve("application.properties"),
        "spring.config.import=balsa:config/,http://127.0.0.1:%d/app.properties\n"
                .formatted(remote.getAddress().getPort())
            + "spring.profiles.group.live=eu");
    return application.run(
        Stream.concat(
                Stream.of(
                    "--spring.config.location=optional:file:" + directory + "/",
                    "--balsa.embedded.directory=" + data(),
                    "--spring.main.banner-mode=off",
                    "--logging.level.root=warn"),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  void aMemberOnANewVolumeWritesNothingBeforeItHasAllSettings() throws IOException {
    Files.createDirectories(data().resolve("lost+found"));
    remoteFile = "balsa.embedded.voters=many";
    assertThrows(RuntimeException.class, () -> run().close());
    assertFalse(Files.exists(data().resolve("member")));
  }

  @Test
  void theApplicationsOwnProcessorSeesTheWholeConfiguration() throws IOException {
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(data()).start()) {
      earlier.client().kv().put("config/stage", "live").await();
    }
    Files.writeString(directory.resolve("application-eu.properties"), "limit=7");
    application.setListeners(
        application.getListeners().stream()
            .map(
                each ->
                    each instanceof EnvironmentPostProcessorApplicationListener
                        ? EnvironmentPostProcessorApplicationListener.with(
                            applicationFirst(getClass().getClassLoader()))
                        : each)
            .toList());
    try (var app =
        run("--spring.profiles.active=${stage:dev}", "--balsa.embedded.name=${remote}")) {
      assertEquals("live 7 yes [live, eu]", app.getEnvironment().getProperty("seen"));
      assertEquals(List.of("live", "eu"), List.of(app.getEnvironment().getActiveProfiles()));
    }
  }

  /** An application's own {@code spring.factories} comes before those of its libraries. */
  private static EnvironmentPostProcessorsFactory applicationFirst(ClassLoader classes) {
    return (logs, bootstrap) -> {
      List<EnvironmentPostProcessor> all = new ArrayList<>(List.of(new NextProcessor()));
      all.addAll(
          EnvironmentPostProcessorsFactory.fromSpringFactories(classes)
              .getEnvironmentPostProcessors(logs, bootstrap));
      AnnotationAwareOrderComparator.sort(all);
      return all;
    };
  }

  @Test
  void aMissingFileFailsTheStartAlthoughTheFirstLocationIsOptional() {
    remoteFile = "spring.config.import=classpath:missing.properties";
    String message =
        assertThrows(ConfigDataNotFoundException.class, () -> run().close()).getMessage();
    assertTrue(message.contains("missing.properties"), message);
  }
}
