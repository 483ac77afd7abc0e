package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The join secret in properties, for a member and for a client. */
class SecretPropertiesTest {

  private static final String SECRET = "0123456789abcdef0123456789abcdef";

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

  /** Returns each page that Actuator serves without an argument, by the name of its endpoint. */
  private static Map<String, String> pages(ConfigurableApplicationContext context)
      throws JMException {
    MBeanServer server = context.getBean(MBeanServer.class);
    Map<String, String> pages = new TreeMap<>();
    for (ObjectName name : server.queryNames(new ObjectName("secret-test:*"), null)) {
      for (MBeanOperationInfo page : server.getMBeanInfo(name).getOperations()) {
        int arguments = page.getSignature().length;
        if (arguments == 0 || page.getName().equals("environment")) { // whose filter is optional
          String text =
              String.valueOf(server.invoke(name, page.getName(), new Object[arguments], null));
          pages.merge(name.getKeyProperty("name"), text, String::concat);
        }
      }
    }
    return pages;
  }

  /** Platforms mount secrets as files, which Spring can also import as properties. */
  @ParameterizedTest
  @ValueSource(strings = {"join-secret=FILE", "join-secret-value=${mounted}"})
  void noActuatorPageShowsTheSecret(String setting, @TempDir Path directory) throws Exception {
    Path file = Files.createDirectory(directory.resolve("secrets")).resolve("mounted");
    Files.writeString(file, SECRET + "\n");
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--balsa.embedded." + setting.replace("FILE", file.toString()),
                "--spring.config.import=configtree:" + file.getParent() + "/",
                "--balsa.zone=shown-zone",
                "--spring.jmx.enabled=true",
                "--management.endpoints.jmx.domain=secret-test",
                "--management.endpoints.jmx.exposure.include=env,configprops,health,info,metrics",
                "--management.endpoint.env.show-values=always",
                "--management.endpoint.configprops.show-values=always",
                "--management.endpoint.health.show-details=always"));
    if (!setting.contains("FILE")) {
      arguments.add("--balsa.embedded.join-secret=");
      arguments.add("--balsa.secret=" + SECRET);
    }
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      ConfigurableApplicationContext member = instances.run(arguments.toArray(String[]::new));
      Map<String, String> pages = pages(member);

      assertEquals(Set.of("Configprops", "Env", "Health", "Info", "Metrics"), pages.keySet());
      assertTrue(pages.get("Configprops").contains("shown-zone"));
      assertTrue(pages.get("Env").contains("mounted"));
      pages.forEach((name, page) -> assertFalse(page.contains(SECRET), name));
      for (Meter meter : member.getBean(MeterRegistry.class).getMeters()) {
        assertFalse(meter.getId().toString().contains(SECRET), meter.getId().getName());
      }
    }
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
