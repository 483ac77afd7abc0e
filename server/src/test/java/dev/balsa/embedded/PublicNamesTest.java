package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.names.PublicNames;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Programs, start scripts and dashboards that follow the last release's manual work with this one.
 */
class PublicNamesTest {

  @Test
  void everyNameThatTheManualShowedStillExists() throws IOException {
    assertEquals(
        List.of(),
        PublicNames.missing(PublicNamesTest.class, "public-names.txt", PromisedNames.current()),
        "users may depend on these; remove one only with a step in the changelog");
  }
}
