package dev.balsa.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the tests of the maps on Spring Boot 4, which configures Jackson 3. */
class Jackson3MapsTest extends JsonMapsTest {

  @Test
  void jackson3IsUsedBesideJackson2UnlessTheApplicationPrefersThat() {
    ApplicationContextRunner both =
        application()
            .withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class))
            .withPropertyValues("spring.jackson.property-naming-strategy=SNAKE_CASE")
            .withBean(ObjectMapper.class, JsonMapsTest::kebabCaseMapper);
    both.run(app -> assertStores(SNAKE_CASE, app));
    both.withPropertyValues("spring.http.converters.preferred-json-mapper=jackson2")
        .run(app -> assertStores(KEBAB_CASE, app));
  }
}
