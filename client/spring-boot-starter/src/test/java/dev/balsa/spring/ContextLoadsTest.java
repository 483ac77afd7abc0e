package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** A test with the settings for production does not wait for other instances for ever. */
@SpringBootTest(
    classes = ContextLoadsTest.Application.class,
    properties = {"spring.main.banner-mode=off", "logging.level.root=off"})
class ContextLoadsTest {

  @Configuration(proxyBeanMethods = false)
  static class Application {}

  @Test
  void theStartOfAMemberHasATimeout(@Autowired Environment environment) {
    assertEquals("30s", environment.getProperty("balsa.embedded.start-timeout"));
  }
}
