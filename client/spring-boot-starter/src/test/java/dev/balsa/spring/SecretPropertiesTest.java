package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The join secret as a value, for a member and for a client. */
class SecretPropertiesTest {

  private static final String SECRET = "0123456789abcdef".repeat(4);

  private static SpringApplication withVariables(Map<String, Object> variables) {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    SpringApplication application = new SpringApplication(LocalInstances.Application.class);
    application.setEnvironment(environment);
    return application;
  }

  private static boolean shows(ConfigurableApplicationContext context, String value) {
    SanitizableData variable = new SanitizableData(null, "ANY_NAME", value);
    return value.equals(context.getBean(SanitizingFunction.class).apply(variable).getValue());
  }

  @Test
  void variablesGiveTheSecretAndActuatorHidesIt(@TempDir Path directory) throws IOException {
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      ConfigurableApplicationContext member =
          instances.run(
              withVariables(Map.of("BALSA_EMBEDDED_JOIN_SECRET_VALUE", SECRET)),
              "--balsa.embedded.join-secret=");
      String endpoint = member.getBean(EmbeddedBalsa.class).endpoints().get(0);

      try (ConfigurableApplicationContext client =
          withVariables(Map.of("BALSA_SECRET", SECRET, "BALSA_ENDPOINTS", endpoint))
              .run("--logging.level.root=off", "--spring.main.banner-mode=off")) {
        assertEquals(2, client.getBean(BalsaClient.class).kv().put("k", "v").await().revision());
        for (ConfigurableApplicationContext each : List.of(member, client)) {
          assertFalse(shows(each, SECRET));
          assertTrue(shows(each, endpoint));
        }
      }
    }
  }
}
