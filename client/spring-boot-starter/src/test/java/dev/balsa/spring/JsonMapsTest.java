package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.test.WithBalsa;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.autoconfigure.json.AutoConfigureJson;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Maps store JSON as the application's own Jackson writes it. */
public class JsonMapsTest {

  static final Item MILK = new Item(3, LocalDate.of(2030, 1, 2));
  static final String SNAKE_CASE = "{\"in_stock\":3,\"best_before\":\"2030-01-02\"}";
  static final String KEBAB_CASE = "{\"in-stock\":3,\"best-before\":\"2030-01-02\"}";

  private final EmbeddedBalsa balsa = EmbeddedBalsa.start();

  record Item(int inStock, LocalDate bestBefore) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface Payment {}

  record Card(String lastDigits) implements Payment {}

  @Configuration(proxyBeanMethods = false)
  static class Items {
    @Bean
    SharedMap<Item> items(JsonMaps maps) {
      return maps.of("items/", Item.class);
    }
  }

  @StarterOnly
  static class Application {}

  @WithBalsa
  @DirtiesContext
  @TestPropertySource(
      properties = {
        "spring.jackson.property-naming-strategy=SNAKE_CASE",
        "spring.main.banner-mode=off",
        "logging.level.root=off"
      })
  static class ApplicationCase {}

  @SpringBootTest(classes = {Application.class, Items.class})
  @AutoConfigureJson
  static class WholeApplication extends ApplicationCase {}

  @JsonTest
  @ContextConfiguration(classes = Items.class)
  static class Slice extends ApplicationCase {}

  @AfterEach
  void stopTheServer() {
    balsa.close();
  }

  @Test
  void anApplicationWithAMemberStoresRecordsWithItsJacksonSettings(@TempDir Path directory)
      throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      var app = instances.run("--spring.jackson.property-naming-strategy=SNAKE_CASE");
      assertStores(SNAKE_CASE, app);
    }
  }

  @Test
  void aTestAndASliceWithBalsaGetTheMaps() throws Exception {
    for (ApplicationCase test : List.of(new WholeApplication(), new Slice())) {
      TestContextManager spring = new TestContextManager(test.getClass());
      try {
        ApplicationContext app = spring.getTestContext().getApplicationContext();
        assertStores(SNAKE_CASE, app);
        assertEquals(MILK, app.getBean(SharedMap.class).asMap().get("milk"));
        assertGenericTypesKeepTheirSubtypes(app);
        assertEquals(0, app.getBean(JsonMaps.class).of("items/eu/", Item.class).count().await());
      } finally {
        spring.afterTestClass();
      }
    }
  }

  @Test
  void theApplicationsOwnJackson2MapperIsUsedWithItsModules() {
    application()
        .withBean(ObjectMapper.class, JsonMapsTest::kebabCaseMapper)
        .run(
            app -> {
              assertStores(KEBAB_CASE, app);
              assertGenericTypesKeepTheirSubtypes(app);
            });
  }

  @Test
  void ofSeveralMappersThePrimaryOneIsUsed() {
    application()
        .withBean("plain", ObjectMapper.class, () -> new ObjectMapper())
        .withBean("own", ObjectMapper.class, JsonMapsTest::kebabCaseMapper, b -> b.setPrimary(true))
        .run(app -> assertStores(KEBAB_CASE, app));
  }

  @Test
  void anApplicationWithSeveralMappersStartsAndAMapNamesThem() {
    application()
        .withBean("forWeb", ObjectMapper.class, () -> new ObjectMapper())
        .withBean("forKafka", ObjectMapper.class, () -> new ObjectMapper())
        .run(app -> assertRefused("[forWeb, forKafka]. Mark one as @Primary", app));
  }

  @Test
  void anApplicationWithoutAMapperStartsAndAMapSaysWhatToAdd() {
    application().run(app -> assertRefused("no ObjectMapper bean. Add spring-boot-starter-", app));
    application()
        .withClassLoader(new FilteredClassLoader("com.fasterxml.jackson", "tools.jackson"))
        .run(app -> assertRefused("no ObjectMapper bean. Add spring-boot-starter-", app));
  }

  @Test
  void theStartCreatesNeitherTheMapsNorALazyMapper() {
    application()
        .withBean("mapper", ObjectMapper.class, () -> new ObjectMapper(), b -> b.setLazyInit(true))
        .run(
            app -> {
              assertFalse(app.getBeanFactory().containsSingleton("balsaJsonMaps"));
              app.getBean(JsonMaps.class);
              assertFalse(app.getBeanFactory().containsSingleton("mapper"));
            });
  }

  @Test
  void anApplicationKeepsItsBeanOfTheSameName() {
    application()
        .withBean("balsaJsonMaps", String.class, () -> "mine")
        .run(
            app -> {
              assertEquals("mine", app.getBean("balsaJsonMaps"));
              assertEquals(Map.of(), app.getBeansOfType(JsonMaps.class));
            });
  }

  @Test
  void theCodecServesAnApplicationWithSeveralClients() {
    application()
        .withBean(ObjectMapper.class, JsonMapsTest::kebabCaseMapper)
        .withBean("orders", BalsaClient.class, () -> balsa.clientBuilder().build())
        .withBean("stock", BalsaClient.class, () -> balsa.clientBuilder().build())
        .run(
            app -> {
              BalsaClient stock = app.getBean("stock", BalsaClient.class);
              var codec = app.getBean(JsonMaps.class).codec(Item.class);
              stock.kv().map("items/", codec).put("milk", MILK).await();
              assertEquals(KEBAB_CASE, stored(stock, "items/milk"));
            });
  }

  static ObjectMapper kebabCaseMapper() {
    return new ObjectMapper()
        .registerModule(new JavaTimeModule())
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
        .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);
  }

  ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
        .withBean(BalsaConnectionDetails.class, () -> balsa::clientBuilder);
  }

  static void assertStores(String json, ApplicationContext app) {
    SharedMap<Item> items = app.getBean(JsonMaps.class).of("items/", Item.class);
    items.put("milk", MILK).await();
    assertEquals(json, stored(app.getBean(BalsaClient.class), "items/milk"));
    assertEquals(MILK, items.get("milk").await().orElseThrow());
  }

  private static void assertGenericTypesKeepTheirSubtypes(ApplicationContext app) {
    JsonMaps maps = app.getBean(JsonMaps.class);
    SharedMap<List<Payment>> lists = maps.of("lists/", new ParameterizedTypeReference<>() {});
    lists.put("ada", List.of(new Card("4242"))).await();
    assertEquals(List.of(new Card("4242")), lists.get("ada").await().orElseThrow());
    SharedMap<Payment> payments = maps.of("payments/", Payment.class);
    payments.put("ada", new Card("4242")).await();
    assertEquals(new Card("4242"), payments.get("ada").await().orElseThrow());
  }

  private static void assertRefused(String reason, ApplicationContext app) {
    JsonMaps maps = app.getBean(JsonMaps.class);
    String message =
        assertThrows(IllegalStateException.class, () -> maps.of("items/", Item.class)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static String stored(BalsaClient client, String key) {
    return client.kv().get(key).await().orElseThrow().valueText();
  }
}
