package dev.balsa.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.spring.scheduling.BalsaScheduled;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.xml.parsers.DocumentBuilderFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.messaging.MessagingException;
import org.xml.sax.InputSource;

/** Configurations whose start fails, for {@link StoredCauseTest}. */
final class FailingBeans {

  private FailingBeans() {}

  static String pool(int threads) {
    Executors.newFixedThreadPool(threads).shutdown();
    return "pool";
  }

  static class Settings {
    @Value("${threads:4}")
    int threads;
  }

  static class FieldOfConfiguration {
    @Value("${threads:4}")
    int threads;

    @Bean
    String workers() {
      return pool(threads);
    }
  }

  static class ThroughEnvironment {
    @Bean
    String workers(Environment environment) {
      return pool(environment.getProperty("threads", int.class, 4));
    }
  }

  static class ThroughOtherBeans {
    @Bean
    Integer size(Settings settings) {
      return settings.threads;
    }

    @Bean
    String workers(Integer size) {
      return pool(size);
    }
  }

  static class ThroughExpression {
    @Bean
    String workers(@Value("#{${alias} * 2}") int threads) {
      return pool(threads);
    }
  }

  record InOtherCase(@Value("#{'${size}'.toUpperCase()}") TimeUnit unit) {}

  static class ThroughCondition {
    @Bean
    @ConditionalOnProperty(name = "threads", havingValue = "0")
    String workers() {
      return pool(0);
    }
  }

  static class InListener {
    @Value("${threads:4}")
    int threads;

    @EventListener(ContextRefreshedEvent.class)
    void begin() {
      pool(threads);
    }
  }

  static class InLambda {
    @Bean
    SmartInitializingSingleton workers(Settings settings) {
      return () -> pool(settings.threads);
    }
  }

  record Size(@Value("${size}") String text) {}

  @Import(Size.class)
  static class ThroughProvider {
    @Bean
    String workers(ObjectProvider<Size> size) {
      return pool(Integer.parseInt(size.getObject().text()));
    }
  }

  static class UnquotedFromProvider {
    @Bean
    String workers(ObjectProvider<Settings> settings) {
      return pool(settings.getObject().threads);
    }
  }

  record ThroughContext(ApplicationContext context) {
    ThroughContext {
      pool(context.getBean(Settings.class).threads);
    }
  }

  /** Stands for a value that has come through a static field. */
  static class OnlyQuoted {
    @Bean
    String workers() {
      throw new IllegalStateException("no pool has the size 'large'");
    }
  }

  static class Feature {
    @Bean
    @ConditionalOnProperty(prefix = "shop", name = "gift-wrap")
    Integer gifts() {
      return 0;
    }
  }

  @Import(Feature.class)
  static class ThroughConditionalBean {
    @Bean
    String workers(Integer gifts) {
      return pool(gifts);
    }
  }

  static class SwitchedOff {
    @Bean
    @ConditionalOnProperty(name = "threads", havingValue = "4")
    Integer size() {
      return 4;
    }

    @Bean
    String workers(Integer size) {
      return pool(size);
    }
  }

  @Conditional(OwnCondition.class)
  static class OwnCondition extends UnrelatedBean implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return context.getEnvironment().getProperty("threads") != null;
    }
  }

  @Profile("live")
  static class InProfile extends UnrelatedBean {}

  @ConditionalOnProperty("local")
  static class OtherCondition extends UnrelatedBean {}

  static class Job {
    @BalsaScheduled(name = "${size}", cron = "@yearly")
    void run() {}
  }

  @ConfigurationProperties("quota")
  record Quota(Map<TimeUnit, Integer> per) {}

  @EnableConfigurationProperties(Quota.class)
  static class KeyOfMap {}

  static class Deleted {
    @Bean
    String workers(Environment environment) {
      return environment.getRequiredProperty("deleted");
    }
  }

  static class UnrelatedBean {
    @Bean
    String workers(BalsaClient client) {
      throw new IllegalStateException("the database is down");
    }
  }

  @EnableAutoConfiguration
  static class UnrelatedListener {
    @EventListener(ContextRefreshedEvent.class)
    void begin() {
      pool(0);
    }
  }

  static class Overridden {
    @Bean
    String workers(@Value("${local}") String local) {
      return pool(0);
    }
  }

  static class LocalTypo {
    @Bean
    String workers(@Value("${threads}") int threads, @Value("${local}") int local) {
      return "pool";
    }
  }

  record TypoBesideDash(@Value("${cron}") String cron, @Value("${local}") int local) {}

  static class MissingBean {
    @Bean
    String workers(@Value("${threads}") int threads, Duration missing) {
      return "pool";
    }
  }

  static class InRunner {
    @Bean
    ApplicationRunner work(Settings settings) {
      return any -> pool(settings.threads);
    }
  }

  /** A connection pool of the stored size. */
  @ConfigurationProperties
  record Database(int threads) {
    /** Fails as a driver does when nothing listens. */
    String connect() throws SQLException {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Ports.free())) {
        return socket.toString();
      } catch (IOException e) {
        throw new SQLException("cannot connect to 'large' with " + threads + " threads", e);
      }
    }
  }

  @EnableConfigurationProperties(Database.class)
  static class DatabaseDown {
    @Bean
    String workers(Database database) throws SQLException {
      return database.connect();
    }
  }

  @ConditionalOnProperty(prefix = "shop", name = "gift-wrap")
  static class SelectedAndDatabaseDown extends DatabaseDown {}

  @EnableConfigurationProperties(Database.class)
  record DatabaseDownInListener(Database database) {
    @EventListener(ContextRefreshedEvent.class)
    void begin() throws SQLException {
      database.connect();
    }
  }

  /** Hibernate reports a database that is down like this, without the cause. */
  @EnableConfigurationProperties(Database.class)
  static class OutageWithoutCause {
    @Bean
    String workers(Database database, @Value("${threads}") int threads) {
      throw new MessagingException("Unable to determine Dialect without JDBC metadata");
    }
  }

  @Profile("live")
  static class OutageInProfile extends OutageWithoutCause {}

  static class ServiceAnswersWithError {
    @Bean
    String workers(@Value("${size}") String url) {
      throw new MessagingException("502 Bad Gateway on GET request for \"" + url + "\"");
    }
  }

  static class OwnErrorForOutage {
    @Bean
    String workers(@Value("${size}") String url) {
      throw new IllegalStateException("status 503 from " + url);
    }
  }

  /** Spring Security reports an issuer that is down like this. */
  static class OutageAsIllegalArgument {
    @Bean
    String workers(@Value("${size}") String issuer) {
      throw new IllegalArgumentException(
          "Unable to resolve the issuer \"" + issuer + "\"", new UnknownHostException(issuer));
    }
  }

  static class BrokerTimesOut {
    @Bean
    String workers(@Value("${size}") String topic) throws TimeoutException {
      throw new TimeoutException("no metadata for " + topic);
    }
  }

  static class NamedByOwnError {
    @Bean
    String workers(@Value("${size}") String size) {
      throw new IllegalStateException("the property size is too large");
    }
  }

  static final class ShopException extends Exception {
    private static final long serialVersionUID = 1L;

    ShopException(String message) {
      super(message);
    }
  }

  static class OwnExceptionWithValue {
    @Bean
    String workers(@Value("${size}") String text) throws ShopException {
      throw new ShopException("no pool is " + text);
    }
  }

  static class OwnExceptionWithName {
    @Bean
    String workers(@Value("${threads}") int count) throws ShopException {
      throw new ShopException("threads must be positive");
    }
  }

  static class OwnExceptionForOutage {
    @Bean
    String workers(@Value("${size}") String text) throws ShopException {
      throw new ShopException("the warehouse is closed");
    }
  }

  static class ThroughJackson2 {
    @Bean
    String workers(@Value("${size}") String json) throws IOException {
      return new ObjectMapper().readTree(json).toString();
    }
  }

  static class UnquotedByJackson {
    @Bean
    String workers(@Value("${threads}") String json) throws IOException {
      return new ObjectMapper().readValue(json, Map.class).toString();
    }
  }

  static class AsXml {
    @Bean
    String workers(@Value("${size}") String xml) throws Exception {
      var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      return parser.parse(new InputSource(new StringReader(xml))).toString();
    }
  }

  static class UnknownChoice {
    @Bean
    String workers(@Value("${size}") String size) {
      throw new NoSuchElementException("no pool is '" + size + "'");
    }
  }

  static class AsUri {
    @Bean
    String workers(@Value("${size}") String path) throws URISyntaxException {
      return new URI(":" + path).toString();
    }
  }
}
