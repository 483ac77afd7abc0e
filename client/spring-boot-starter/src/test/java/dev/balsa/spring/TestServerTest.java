package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.test.WithBalsa;
import dev.balsa.testkit.BalsaTest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.NestedTestConfiguration;
import org.springframework.test.context.NestedTestConfiguration.EnclosingConfiguration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/**
 * In every place where {@link WithBalsa} can be used, the application gets the server of the test,
 * even before it reads its configuration. No client in this test has another server to fall back
 * to.
 */
@SpringBootTest(
    classes = TestServerTest.App.class,
    args = {"--spring.main.banner-mode=off", "--spring.main.lazy-initialization=true"})
@WithBalsa
class TestServerTest {

  private static final AtomicReference<EmbeddedBalsa> SHARED = new AtomicReference<>();

  @SpringBootConfiguration
  static class App {
    public static void main(String[] arguments) {
      SpringApplication.run(App.class, arguments);
    }
  }

  private static EmbeddedBalsa assertServed(ApplicationContext app) {
    EmbeddedBalsa balsa = app.getBean(EmbeddedBalsa.class);
    Environment environment = app.getEnvironment();
    assertNotNull(
        environment.getProperty(
            BalsaConnectionDetails.EARLY_PROPERTY, BalsaConnectionDetails.class));
    try (BalsaClient client = app.getBean(BalsaConnectionDetails.class).client().build()) {
      client.kv().put("a", "1").await();
      assertTrue(balsa.client().kv().get("a").await().isPresent());
    }
    return balsa;
  }

  @Autowired private ApplicationContext app;

  private static BalsaClient ownClient(ApplicationContext app) {
    return ClientFactory.at(
            Binder.get(app.getEnvironment()).bind("balsa", BalsaProperties.class).get())
        .build();
  }

  @Test
  void aCustomClientConnectsToNoOtherServer() {
    assertServed(app);
    Exception refusal = assertThrows(IllegalArgumentException.class, () -> ownClient(app));
    assertTrue(refusal.getMessage().contains("@WithBalsa(ports = true)"), refusal.getMessage());
  }

  @Nested
  class InANestedClass {

    @Test
    void aNestedClassUsesTheServerOfItsEnclosingClass(@Autowired ApplicationContext nested) {
      assertSame(app, nested);
      assertServed(nested);
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class InAnotherOne {
      @Test
      void theServerIsStillThere(@Autowired ApplicationContext nested) {
        assertServed(nested);
      }
    }
  }

  @Nested
  @DirtiesContext(classMode = DirtiesContext.ClassMode.BEFORE_EACH_TEST_METHOD)
  class WithAContextForEachTest {

    private void assertNew(ApplicationContext nested) {
      EmbeddedBalsa balsa = assertServed(nested);
      EmbeddedBalsa before = SHARED.getAndSet(balsa);
      assertEquals(List.of(), before == null ? List.of() : running(before));
    }

    private static List<?> running(EmbeddedBalsa balsa) {
      return balsa.members().stream().filter(each -> each.isRunning()).toList();
    }

    @Test
    void theServerEndsWithItsContext(@Autowired ApplicationContext nested) {
      assertNew(nested);
    }

    @Test
    void theNextContextHasItsOwnServer(@Autowired ApplicationContext nested) {
      assertNew(nested);
    }
  }

  /** An annotation that all tests of a project share. */
  @Retention(RetentionPolicy.RUNTIME)
  @SpringBootTest(
      classes = App.class,
      args = "--spring.main.banner-mode=off",
      useMainMethod = SpringBootTest.UseMainMethod.ALWAYS)
  @WithBalsa
  @interface ProjectTest {}

  @ProjectTest
  abstract static class Base {}

  /** The annotation is a meta-annotation on a superclass, and the application has a main method. */
  @Nested
  @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
  class Inherited extends Base {
    @Test
    void theServerIsThere(@Autowired ApplicationContext inherited) {
      assertServed(inherited);
    }
  }

  /** Without Spring Boot's support for tests. */
  @SpringJUnitConfig(App.class)
  @WithBalsa(ports = true)
  @Nested
  @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
  class InPlainSpring {
    @Test
    void theServerIsThereWithItsPorts(@Autowired ApplicationContext plain) {
      EmbeddedBalsa balsa = assertServed(plain);
      try (BalsaClient own = ownClient(plain)) {
        own.kv().put("b", "1").await();
        assertTrue(balsa.client().kv().get("b").await().isPresent());
      }
    }
  }

  /** With the test kit, whose servers the application cannot use. */
  @SpringBootTest(classes = App.class, args = "--spring.main.banner-mode=off")
  @BalsaTest
  @Nested
  @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
  class OfTheTestAlone {
    @Test
    void theApplicationUsesNoDefaultServerAndReportsWhatIsMissing(
        @Autowired ApplicationContext alone) {
      assertRefused(alone);
    }
  }

  @SpringJUnitConfig(App.class)
  @BalsaTest
  @Nested
  @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
  class OfTheTestAloneInPlainSpring {
    @Test
    void theApplicationReachesNoDefaultServerEither(@Autowired ApplicationContext alone) {
      assertRefused(alone);
    }
  }

  @SpringBootTest(classes = App.class, properties = "balsa.endpoints=http://127.0.0.1:1")
  @BalsaTest
  @Nested
  @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
  class WithEndpointsOfItsOwn {
    @Test
    void theApplicationKeepsThem(@Autowired Environment environment) {
      assertEquals("http://127.0.0.1:1", environment.getProperty("balsa.endpoints"));
    }
  }

  private static void assertRefused(ApplicationContext app) {
    Exception refusal = assertThrows(IllegalArgumentException.class, () -> ownClient(app));
    assertTrue(refusal.getMessage().contains("add @WithBalsa"), refusal.getMessage());
  }
}
