package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.names.PublicNames;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Programs and start scripts written for any earlier version work with this one. */
class PublicNamesTest {

  @Test
  void everyReleasedNameStillExists() throws IOException {
    // By the released classes: one that no signature exposes any more is still promised.
    List<String> classes =
        PublicNames.released(PublicNamesTest.class, "public-names.txt").stream()
            .filter(line -> line.matches("[\\w.$]+"))
            .toList();
    SortedSet<String> now = PublicNames.of(classes);
    now.addAll(PromisedNames.flags());
    assertEquals(
        List.of(),
        PublicNames.missing(PublicNamesTest.class, "public-names.txt", now),
        "programs and start scripts of users may have these");
  }
}
