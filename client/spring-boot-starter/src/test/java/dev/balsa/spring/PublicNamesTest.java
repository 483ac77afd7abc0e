package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.names.PublicNames;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Applications written for any earlier version of the starter work with this one. */
class PublicNamesTest {

  /** Properties, as the configuration processor describes them for editors. */
  private static final Pattern PROPERTY = Pattern.compile("\"name\": \"(balsa\\.[^\"]+)\"");

  @Test
  void everyReleasedClassAndPropertyStillExists() throws IOException {
    SortedSet<String> now = PublicNames.of(List.of("dev.balsa.spring"), BalsaProperties.class);
    String metadata = "META-INF/spring-configuration-metadata.json";
    for (URL each : Collections.list(getClass().getClassLoader().getResources(metadata))) {
      try (InputStream described = each.openStream()) {
        String text = new String(described.readAllBytes(), StandardCharsets.UTF_8);
        for (Matcher property = PROPERTY.matcher(text); property.find(); ) {
          now.add("property " + property.group(1));
        }
      }
    }
    assertEquals(
        List.of(),
        PublicNames.missing(PublicNamesTest.class, "public-names.txt", now),
        "applications may refer to these");
  }
}
