package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** Beans follow the store, even if it contains invalid values. */
public class LiveConfigurationTest {

  private static final Logger LOG = Logger.getLogger("dev.balsa.spring.config");

  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private final Handler logged =
      new Handler() {
        @Override
        public void publish(LogRecord entry) {
          log.add(entry.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };
  private final WatchBreaker watches = new WatchBreaker();

  private EmbeddedBalsa balsa;
  private BalsaClient client;
  private ConfigurableApplicationContext app;

  @BeforeEach
  void serve() {
    balsa = EmbeddedBalsa.builder().start();
    client = balsa.client();
    LOG.addHandler(logged);
  }

  @AfterEach
  void end() {
    LOG.removeHandler(logged);
    if (app != null) {
      app.close();
    }
    balsa.close();
  }

  /** Properties of all types that are bound through accessors. */
  @ConfigurationProperties("limits")
  public static class Limits implements Validator {
    private int orderSize = 10;
    private String currency;
    private Map<String, Integer> customers = new LinkedHashMap<>(Map.of("default", 1));
    private final Map<String, String> notes = new LinkedHashMap<>();
    private final Window window = new Window();

    public int getOrderSize() {
      return orderSize;
    }

    public void setOrderSize(int pieces) {
      orderSize = pieces;
    }

    public String getCurrency() {
      return currency;
    }

    public void setCurrency(String code) {
      currency = code;
    }

    public Map<String, Integer> getCustomers() {
      return customers;
    }

    public void setCustomers(Map<String, Integer> pieces) {
      customers = pieces;
    }

    public Map<String, String> getNotes() {
      return notes;
    }

    public Window getWindow() {
      return window;
    }

    @Override
    public boolean supports(Class<?> type) {
      return type == Limits.class;
    }

    @Override
    public void validate(Object limits, Errors errors) {
      if (((Limits) limits).orderSize < 0) {
        errors.rejectValue("orderSize", "negative", "must not be negative");
      }
    }
  }

  /** A nested bean. */
  public static class Window {
    private Duration length = Duration.ofMinutes(1);

    public Duration getLength() {
      return length;
    }

    public void setLength(Duration time) {
      length = time;
    }
  }

  /** An application that receives change events. */
  @Configuration
  @ImportAutoConfiguration(StoreConfigAutoConfiguration.class)
  @EnableConfigurationProperties(Limits.class)
  static class App {
    private final BlockingQueue<ConfigurationChanged> news = new LinkedBlockingQueue<>();

    @Bean
    @ConfigurationProperties("overtime")
    Window overtime() {
      Window window = new Window();
      window.setLength(Duration.ofHours(8));
      return window;
    }

    @EventListener
    void hear(ConfigurationChanged event) {
      news.add(event);
      if (event.names().contains("listener.fails")) {
        throw new IllegalStateException("this listener fails");
      }
    }
  }

  private Limits run(String... more) {
    return run(new SystemEnvironmentPropertySource("no-variables", Map.of()), more);
  }

  private Limits run(SystemEnvironmentPropertySource variables, String... more) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(variables);
    BalsaConnectionDetails connection = () -> balsa.clientBuilder().interceptors(watches);
    app =
        new SpringApplicationBuilder(App.class)
            .environment(environment)
            .web(WebApplicationType.NONE)
            .properties(Map.of(BalsaConnectionDetails.EARLY_PROPERTY, connection))
            .run(
                Stream.concat(
                        Stream.of(
                            "--spring.main.banner-mode=off",
                            "--logging.level.root=warn",
                            "--spring.config.import=balsa:config/"),
                        Stream.of(more))
                    .toArray(String[]::new));
    return app.getBean(Limits.class);
  }

  private void put(String name, String value) throws InterruptedException {
    client.kv().put("config/" + name, value).await();
    awaitChange(name);
  }

  private void delete(String name) throws InterruptedException {
    client.kv().delete("config/" + name).await();
    awaitChange(name);
  }

  private void awaitChange(String name) throws InterruptedException {
    ConfigurationChanged event = app.getBean(App.class).news.poll(2, TimeUnit.MINUTES);
    assertEquals(new ConfigurationChanged(Set.of(name.replace('/', '.'))), event);
  }

  private void assertLogged(String... parts) throws InterruptedException {
    String line = log.poll(2, TimeUnit.MINUTES);
    assertNotNull(line);
    for (String part : parts) {
      assertTrue(line.contains(part), line);
    }
  }

  @Test
  void anUnconvertibleValueIsLoggedAndOtherValuesAreStillUpdated() throws Exception {
    Limits limits = run();
    put("limits/order-size", "eleven");
    assertLogged("limits.order-size", "config/limits/order-size", "NumberFormatException");
    assertEquals(10, limits.getOrderSize());
    put("limits/window/length", "5s");
    assertEquals(Duration.ofSeconds(5), limits.getWindow().getLength());
    put("limits/order-size", "11");
    assertEquals(11, limits.getOrderSize());
  }

  @Test
  void onlyTheUnconvertibleMapEntryKeepsItsValue() throws Exception {
    client.kv().put("config/limits/customers/ada", "5").await();
    Limits limits = run();
    put("limits/customers/ada", "many");
    put("limits/customers/bob", "7");
    assertEquals(Map.of("default", 1, "ada", 5, "bob", 7), limits.getCustomers());
  }

  @Test
  void anInvalidValueNeverReachesTheBean() throws Exception {
    Limits limits = run();
    put("limits/order-size", "-1");
    assertLogged("limits.order-size", "config/limits/order-size", "must not be negative");
    assertEquals(10, limits.getOrderSize());
    put("limits/order-size", "11");
    assertEquals(11, limits.getOrderSize());
  }

  @Test
  void aListenerThatThrowsIsLoggedAndReceivesTheNextChange() throws Exception {
    Limits limits = run();
    put("listener/fails", "yes");
    assertLogged("listener.fails");
    put("limits/order-size", "11");
    assertEquals(11, limits.getOrderSize());
  }

  @Test
  void anUnreadableNewFileIsLoggedAndDoesNotBlockOtherChanges() throws Exception {
    Limits limits = run();
    client.kv().put("config/new.yaml", "limits: [not closed").await();
    assertLogged("config/new.yaml");
    put("limits/order-size", "11");
    assertEquals(11, limits.getOrderSize());
  }

  @Test
  void updatesResumeAfterAWatchWasRejected() throws Exception {
    Limits limits = run();
    watches.refuse();
    assertLogged("config/");
    put("limits/order-size", "11");
    assertEquals(11, limits.getOrderSize());
  }

  @Test
  void aDeletedKeyGivesItsPropertyTheDefaultAgain() throws Exception {
    client.kv().put("config/limits/order-size", "20").await();
    client.kv().put("config/limits/currency", "EUR").await();
    client.kv().put("config/limits/window/length", "5s").await();
    client.kv().put("config/limits/customers/ada", "5").await();
    client.kv().put("config/limits/customers/bob", "7").await();
    client.kv().put("config/limits/notes/ada", "pays late").await();
    client.kv().put("config/overtime/length", "1h").await();
    Limits limits = run();
    Window window = limits.getWindow();
    assertEquals(Map.of("default", 1, "ada", 5, "bob", 7), limits.getCustomers());
    delete("limits/order-size");
    assertEquals(10, limits.getOrderSize());
    delete("limits/currency");
    assertNull(limits.getCurrency());
    delete("limits/window/length");
    assertEquals(Duration.ofMinutes(1), limits.getWindow().getLength());
    assertSame(window, limits.getWindow());
    delete("limits/customers/ada");
    assertEquals(Map.of("default", 1, "bob", 7), limits.getCustomers());
    delete("limits/notes/ada");
    assertEquals(Map.of(), limits.getNotes());
    delete("overtime/length");
    assertEquals(Duration.ofHours(8), app.getBean("overtime", Window.class).getLength());
  }

  @Test
  void aProfileDocumentAppliesOnlyInThatProfile() throws Exception {
    String file =
        """
        limits: {order-size: 20, currency: EUR}
        ---
        spring.config.activate.on-profile: shop & !closed, kiosk
        limits.order-size: 30
        ---
        spring.config.activate.on-profile: depot
        limits.currency: USD
        """;
    client.kv().put("config/limits.yaml", file).await();
    client.kv().put("config/spring/profiles/active", "shop").await(); // known after the first read
    Limits limits = run();
    assertEquals(30, limits.getOrderSize());
    assertEquals("EUR", limits.getCurrency());
    client.kv().put("config/limits.yaml", file.replace("30", "40").replace("USD", "CHF")).await();
    awaitChange("limits.order-size");
    assertEquals(40, limits.getOrderSize());
  }

  @Test
  void aPropertyIsUpdatedWhenItsPlaceholdersChange() throws Exception {
    client.kv().put("config/sizes/small", "5").await();
    client.kv().put("config/sizes/usual", "${sizes.${kind}}").await();
    Limits limits = run("--limits.order-size=${sizes.usual:1}", "--kind=small");
    assertEquals(5, limits.getOrderSize());
    client.kv().put("config/sizes/small", "6").await();
    assertEquals(
        new ConfigurationChanged(Set.of("sizes.small", "sizes.usual", "limits.order-size")),
        app.getBean(App.class).news.poll(2, TimeUnit.MINUTES));
    assertEquals(6, limits.getOrderSize());
  }

  @Test
  void anEnvironmentVariableFollowsThePropertyThatItsPlaceholderNames() throws Exception {
    client.kv().put("config/sizes/small", "5").await();
    Limits limits =
        run(
            new SystemEnvironmentPropertySource(
                "test-systemEnvironment",
                Map.of("LIMITS_ORDER_SIZE", "${sizes.small}", "LIMITS_CURRENCY", "${code:EUR}")));
    assertEquals(5, limits.getOrderSize());
    client.kv().put("config/sizes/small", "6").await();
    client.kv().put("config/code", "CHF").await();
    assertEquals(
        new ConfigurationChanged(Set.of("sizes.small", "limits.order.size")),
        app.getBean(App.class).news.poll(2, TimeUnit.MINUTES));
    assertEquals(6, limits.getOrderSize());
    assertEquals(
        new ConfigurationChanged(Set.of("code", "limits.currency")),
        app.getBean(App.class).news.poll(2, TimeUnit.MINUTES));
    assertEquals("CHF", limits.getCurrency());
  }

  /** Cancels the open watch, like a server that no longer permits it. */
  private static final class WatchBreaker implements ClientInterceptor {
    private final AtomicReference<Runnable> open = new AtomicReference<>();

    void refuse() {
      open.get().run();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      ClientCall<Q, A> call = next.newCall(method, options);
      if (!method.getBareMethodName().equals("Watch")) {
        return call;
      }
      return new SimpleForwardingClientCall<>(call) {
        @Override
        public void start(Listener<A> responses, Metadata headers) {
          open.set(
              () -> {
                cancel("refused", null);
                responses.onClose(Status.PERMISSION_DENIED, new Metadata());
              });
          super.start(
              new SimpleForwardingClientCallListener<>(responses) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  if (status.getCode() != Status.Code.CANCELLED) {
                    super.onClose(status, trailers);
                  }
                }
              },
              headers);
        }
      };
    }
  }
}
