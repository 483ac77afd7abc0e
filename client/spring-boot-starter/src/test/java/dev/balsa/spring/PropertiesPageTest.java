package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.pages.Examples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The table of properties is what the configuration processor has found in the sources. */
class PropertiesPageTest {

  private static final Path STARTER = Examples.root().resolve("client/spring-boot-starter");

  private static final String HEAD =
      """
      # Spring Boot properties

      <!-- Generated from the Javadoc of the properties: run PropertiesPageTest with -Dreferences.update=true. -->

      These are all properties of [the starter](README.md). As an environment variable, `balsa.embedded.join-secret` is
      `BALSA_EMBEDDED_JOIN_SECRET`, and the [flag](../../server/docs/flags.md) `--max-txn-ops` is `BALSA_EMBEDDED_FLAGS_MAX_TXN_OPS`.

      Any other `balsa.*` property stops the start. So does an environment variable that is misspelt: one that resembles a property, or begins with
      `BALSA_EMBEDDED_`, `BALSA_ENCRYPTION_`, `BALSA_LEADER_`, `BALSA_SESSION_` or `BALSA_SSL_`. The variables of Kubernetes' service links and of your
      placeholders do not count.

      | property | type | default | meaning |
      |---|---|---|---|
      """;

  private static final Map<String, String> TYPES =
      Map.of("String", "text", "Integer", "number", "Map", "text");

  @Test
  void thePageDescribesEveryProperty() throws IOException {
    Path build = STARTER.resolve(System.getProperty("test.build.directory", "target"));
    Path metadata = build.resolve("classes/META-INF/spring-configuration-metadata.json");
    String expected =
        JsonParser.parseString(Files.readString(metadata))
            .getAsJsonObject()
            .getAsJsonArray("properties")
            .asList()
            .stream()
            .map(property -> row(property.getAsJsonObject()))
            .filter(row -> row.startsWith("| `balsa."))
            .sorted(Comparator.comparing(row -> row.startsWith("| `balsa.embedded.")))
            .collect(Collectors.joining("", HEAD, ""));
    Path page = STARTER.resolve("properties.md");
    if (Boolean.getBoolean("references.update")) {
      Files.writeString(page, expected);
    }
    assertEquals(
        expected,
        Files.readString(page).replace("\r\n", "\n"),
        "run this test with -Dreferences.update=true");
  }

  private static String row(JsonObject property) {
    String name = property.get("name").getAsString();
    assertTrue(property.has("description"), name + " has no Javadoc");
    String type = property.get("type").getAsString().replaceAll("<.*|[a-z]+\\.", "");
    JsonElement fallback = property.get("defaultValue");
    String shown = fallback == null ? "" : fallback.toString().replaceAll("[\\[\\]\"]", "");
    return String.join(
        " | ",
        "| `" + name + (type.equals("Map") ? ".NAME`" : "`"),
        TYPES.getOrDefault(type, type.toLowerCase(Locale.ROOT)),
        shown.isEmpty() ? "" : "`" + shown + "`",
        property.get("description").getAsString().replaceAll("\\{@code ([^}]*)}", "`$1`") + " |\n");
  }
}
