package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.integration.BalsaLockRegistry;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** An application with Spring Integration gets a registry of distributed locks. */
public class LockRegistryTest {

  @EnableAutoConfiguration
  static class Application {}

  @EnableAutoConfiguration
  static class WithOwnRegistry {
    @Bean
    DefaultLockRegistry own() {
      return new DefaultLockRegistry();
    }
  }

  private static ConfigurableApplicationContext run(Class<?> application, EmbeddedBalsa balsa) {
    return SpringApplication.run(
        application,
        "--balsa.endpoints=" + balsa.endpoints().get(0),
        "--spring.autoconfigure.exclude=",
        "--spring.main.banner-mode=off",
        "--logging.level.root=off");
  }

  @Test
  void itsLocksAreReentrantAndExcludeOtherInstances() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        ConfigurableApplicationContext context = run(Application.class, balsa)) {
      LockRegistry here = context.getBean(LockRegistry.class);
      BalsaClient second = balsa.client();
      BalsaLockRegistry there = new BalsaLockRegistry(second);
      String result =
          here.executeLocked(
              "order-7",
              () -> {
                assertFalse(there.obtain("order-7").tryLock());
                assertThrows(
                    TimeoutException.class,
                    () -> there.executeLocked("order-7", Duration.ofMillis(1), () -> "too early"));
                assertEquals("free", there.executeLocked("order-8", () -> "free"));
                return here.executeLocked("order-7", Duration.ZERO, () -> "again");
              });
      assertEquals("again", result);
      assertTrue(there.obtain("order-7").tryLock());
      assertThrows(IllegalArgumentException.class, () -> here.obtain(new Object()));
    }
  }

  @Test
  void theApplicationsOwnRegistryTakesPrecedence() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        ConfigurableApplicationContext context = run(WithOwnRegistry.class, balsa)) {
      assertInstanceOf(DefaultLockRegistry.class, context.getBean(LockRegistry.class));
    }
  }
}
