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

/** Applications that follow the last release's manual work with this one. */
class PublicNamesTest {

  /** Properties, as the configuration processor describes them for editors. */
  private static final Pattern PROPERTY = Pattern.compile("\"name\": \"(balsa\\.[^\"]+)\"");

  /** The types that the manual shows. The other public ones are public only for Spring. */
  private static final Pattern TYPES =
      Pattern.compile(
          """
          dev\\.balsa\\.spring\\.(
              BalsaClientCustomizer|BalsaReady|JsonMaps|LeaderElection|LeadershipChanged
            | config\\.ConfigurationChanged
            | scheduling\\.(BalsaPartitioned|BalsaScheduled|BalsaWorker|RecipeMetrics)
            | test\\.WithBalsa
          )(\\$.+)?
          """,
          Pattern.COMMENTS);

  @Test
  void everyClassAndPropertyThatTheManualShowedStillExists() throws IOException {
    assertEquals(
        List.of(),
        PublicNames.missing(PublicNamesTest.class, "public-names.txt", current()),
        "users may depend on these; remove one only with a step in the changelog");
  }

  /** Prints the names of the release that is first on the class path. */
  public static void main(String[] args) throws IOException {
    current().forEach(System.out::println);
  }

  private static SortedSet<String> current() throws IOException {
    SortedSet<String> now = PublicNames.of(TYPES, BalsaReady.class);
    String metadata = "META-INF/spring-configuration-metadata.json";
    for (URL each : Collections.list(BalsaReady.class.getClassLoader().getResources(metadata))) {
      try (InputStream described = each.openStream()) {
        String text = new String(described.readAllBytes(), StandardCharsets.UTF_8);
        for (Matcher property = PROPERTY.matcher(text); property.find(); ) {
          now.add("property " + property.group(1));
        }
      }
    }
    return now;
  }
}
