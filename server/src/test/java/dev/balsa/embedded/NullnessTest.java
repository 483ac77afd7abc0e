package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.recipes.Stm;
import dev.balsa.pages.Examples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The public API says where it uses null, for Kotlin and for nullness checkers. */
class NullnessTest {

  /** Kotlin would take the null that such a reply holds for a broken promise. */
  private static final Pattern NON_NULL_VOID = Pattern.compile(" public [^=(]*<Void>");

  @Test
  void thePackagesAreNullMarkedAndEveryVoidResultIsNullable() throws IOException {
    for (Class<?> type :
        List.of(BalsaClient.class, Stm.class, Discovery.class, EmbeddedBalsa.class)) {
      String module = type == EmbeddedBalsa.class ? "server" : "client";
      Path sources =
          Examples.root()
              .resolve(module + "/src/main/java/" + type.getPackageName().replace('.', '/'));
      assertTrue(type.getPackage().isAnnotationPresent(NullMarked.class), type.getPackageName());
      try (Stream<Path> files = Files.list(sources)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          assertEquals(
              List.of(),
              Files.readAllLines(file).stream().filter(NON_NULL_VOID.asPredicate()).toList(),
              file.toString());
        }
      }
    }
  }
}
