package dev.balsa.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * An application with the real clients of Spring Cloud Vault and Config. They would change every
 * other test's application, so {@code client/bin/spring-cloud} builds these tests on their own.
 */
@Timeout(120)
abstract class SpringCloudCase {

  static final String SECRET = "/v1/secret/shop";
  static final String LOGIN = "/v1/auth/approle/login";
  static final String VAULT = "vault://secret/shop";

  @TempDir Path directory;
  @AutoClose final EmbeddedBalsa staging = EmbeddedBalsa.builder().listen().start();
  @AutoClose final EmbeddedBalsa production = EmbeddedBalsa.builder().listen().start();

  /** The Vault and config server that the application's file names. */
  @AutoClose final Remote named = new Remote();

  @AutoClose final Remote other = new Remote();

  final SpringApplication application = new SpringApplication(Application.class);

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
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(
                answers.containsKey(path) ? 200 : 404, head ? -1 : body.length);
            if (!head) {
              exchange.getResponseBody().write(body);
            }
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

    /** Returns the URL of a file with this content. */
    String file(String content) {
      answers.put("/app.properties", content);
      return uri() + "/app.properties";
    }

    /** Lets Vault log in any application, with the method {@code approle}. */
    void logins() {
      answers.put(LOGIN, "{\"auth\":{\"client_token\":\"t\",\"lease_duration\":0}}");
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

  SpringCloudCase() throws IOException {}

  @BeforeEach
  void fill() {
    put(staging, "stage", "staging");
    put(production, "stage", "production");
    named.secrets("secret=default");
    other.secrets("secret=right");
  }

  static void put(EmbeddedBalsa cluster, String key, String value) {
    cluster.client().kv().put("config/" + key, value).await();
  }

  static String at(EmbeddedBalsa cluster) {
    return "balsa.endpoints=" + cluster.endpoints().get(0);
  }

  void write(String name, List<String> lines) throws IOException {
    Files.write(directory.resolve(name + ".properties"), lines);
  }

  ConfigurableApplicationContext run(String imports, String... more) throws IOException {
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
    return application.run("--spring.config.location=file:" + directory + "/");
  }

  static void assertHas(ConfigurableApplicationContext app, String name, String value) {
    assertEquals(value, app.getEnvironment().getProperty(name), name);
  }
}
