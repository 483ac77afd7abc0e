package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.balsa.client.Bytes;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** How stored configuration is decoded, and that the log does not reveal it. */
@Timeout(120)
public class ImportedValuesTest {

  private static final String SECRET = "hunter2";

  private final EmbeddedBalsa balsa = EmbeddedBalsa.builder().start();

  @ConfigurationProperties("pool")
  record Pool(int size, String url) {
    Pool {
      if (url != null) {
        throw new IllegalArgumentException("cannot use " + url);
      }
    }
  }

  @ConfigurationProperties("login")
  static class Login implements Validator {
    private String token = "";

    public String getToken() {
      return token;
    }

    public void setToken(String text) {
      token = text;
    }

    @Override
    public boolean supports(Class<?> type) {
      return type == Login.class;
    }

    @Override
    public void validate(Object login, Errors errors) {
      if (!((Login) login).token.isEmpty()) {
        errors.rejectValue("token", "Size", ((Login) login).token + " is too short");
      }
    }
  }

  @ImportAutoConfiguration({
    BalsaAutoConfiguration.class,
    JobsAutoConfiguration.class,
    StoreConfigAutoConfiguration.class
  })
  @EnableScheduling
  @EnableConfigurationProperties({Pool.class, Login.class})
  static class App {
    private final Semaphore changes = new Semaphore(0);

    @Value("${retries:3}")
    int retries;

    @Value("#{${factor:1} * 2}")
    int factor;

    @Bean
    Object limits(@Value("${limits:0}") String json) throws IOException {
      return new ObjectMapper().readTree(json);
    }

    @Bean
    String database(Environment environment) {
      String url = environment.getProperty("database", "");
      if (!url.isEmpty()) {
        throw new IllegalStateException("no driver accepts " + url);
      }
      return url;
    }

    @BalsaScheduled(name = "nightly", cron = "${nightly:-}")
    void nightly() {}

    @Scheduled(cron = "${hourly:-}")
    void hourly() {}

    @EventListener
    void hear(ConfigurationChanged event) {
      if (event.names().contains("last")) {
        changes.release();
      }
    }
  }

  /**
   * An import fails before Spring sets the levels, so those of the last application would apply.
   */
  @BeforeEach
  void logWarnings() {
    LoggingSystem.get(getClass().getClassLoader()).setLogLevel(null, LogLevel.WARN);
  }

  @AfterEach
  void close() {
    balsa.close();
  }

  private ConfigurableApplicationContext run(String... arguments) {
    BalsaConnectionDetails connection = balsa::clientBuilder;
    return new SpringApplicationBuilder(App.class)
        .web(WebApplicationType.NONE)
        .initializers(
            context -> context.getBeanFactory().registerSingleton("connection", connection))
        .properties(Map.of(BalsaConnectionDetails.EARLY_PROPERTY, connection))
        .properties(
            "spring.main.banner-mode=off",
            "logging.level.root=warn",
            "spring.config.import=balsa:config/")
        .run(arguments);
  }

  private void put(String name, String value) {
    balsa.client().kv().put("config/" + name, value).await();
  }

  @Test
  void theVariablesOfTheShellOverrideNoValueOfATest() {
    assertEquals(Map.of(), new StandardEnvironment().getSystemEnvironment());
  }

  @Test
  void aPropertiesFileIsReadAsUtf8OrElseAsLatin1() {
    put("a.properties", "\uFEFFgruß=Grüße 5 € 😀\nescaped=\\ü \\\\ü \\u00fc\n#ü\nlong=ü\\\n  ü");
    byte[] latin1 = "old=Grüße".getBytes(StandardCharsets.ISO_8859_1);
    balsa.client().kv().put(Bytes.of("config/b.properties"), Bytes.of(latin1)).await();
    try (var app = run()) {
      assertEquals(
          List.of("Grüße 5 € 😀", "ü \\ü ü", "üü", "Grüße"),
          List.of("gruß", "escaped", "long", "old").stream()
              .map(name -> app.getEnvironment().getProperty(name, "missing"))
              .toList());
    }
  }

  @Test
  void aRejectedChangeIsLoggedWithoutItsValue() {
    List<String> keys =
        List.of("pool/size", "pool/url", "login/token", "retries", "nightly", "hourly");
    String log =
        LocalInstances.printedBy(
            () -> {
              try (var app = run()) {
                put("a.yaml", "user: ada\npassword: " + SECRET + ": x");
                keys.forEach(key -> put(key, SECRET));
                put("last", "");
                app.getBean(App.class).changes.acquireUninterruptibly();
              }
            });
    assertFalse(log.contains(SECRET), log);
    for (String part :
        List.of(
            "config/a.yaml",
            "line 2",
            "pool.size",
            "login.token",
            "${retries:3}",
            "${nightly:-}",
            "${hourly:-}")) {
      assertTrue(log.contains(part), part + " in " + log);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a.yaml, 'password: hunter2: x', line 1",
    "pool/size, hunter2, pool.size",
    "login/token, hunter2, login.token",
    "retries, hunter2, retries",
    "factor, hunter2, factor",
    "hourly, 0 0 hunter2 * * *, hourly",
    "limits, '{\"token\": hunter2}', Unrecognized token",
    "database, jdbc:${missing.host}?password=hunter2, missing.host",
    "database, jdbc:shop?password=hunter2, no driver accepts",
    "nightly, 0 0 hunter2 * * *, ${nightly:-}"
  })
  void aFailedStartIsReportedWithoutTheValue(String key, String value, String named) {
    put(key, value);
    String log = LocalInstances.printedBy(() -> assertThrows(RuntimeException.class, this::run));
    assertFalse(log.contains(SECRET), log);
    assertTrue(log.contains(named), log);
  }

  @Test
  void aFailureThatQuotesNoStoredValueIsReportedInFull() {
    put("unrelated", SECRET);
    put("switch", "no");
    put("greeting", "our driver is on the way");
    String log =
        LocalInstances.printedBy(
            () -> assertThrows(RuntimeException.class, () -> run("--database=jdbc:local")));
    assertTrue(log.contains("IllegalStateException: no driver accepts jdbc:local"), log);
    assertTrue(log.contains("the start has failed: "), log);
    assertTrue(
        System.getLogger(AnnotationConfigApplicationContext.class.getName())
            .isLoggable(System.Logger.Level.WARNING));
  }
}
