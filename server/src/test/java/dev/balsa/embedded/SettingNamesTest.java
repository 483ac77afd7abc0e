package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages of an embedded member name settings as its application does. */
@Timeout(120)
class SettingNamesTest {

  private final Said log = new Said();

  @TempDir Path directory;

  private EmbeddedBalsa.Builder joining() {
    return EmbeddedBalsa.builder()
        .join("127.0.0.1:" + Ports.free())
        .directory(directory.resolve("data"))
        .voters(1)
        .clientPort(-1)
        .log(log);
  }

  private static void assertNames(String name, Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      assertFalse(each.getMessage().contains("--"), each.getMessage());
    }
    assertTrue(failure.getMessage().contains(name), failure.getMessage());
  }

  @Test
  void aRefusedStartNamesTheBuildersMethods() throws IOException {
    assertNames("voters()", assertThrows(ConfigException.class, joining().voters(0)::start));
    Path secret = Files.writeString(directory.resolve("secret"), "short");
    assertNames(
        "joinSecret()", assertThrows(ConfigException.class, joining().joinSecret(secret)::start));
    assertNames(
        "flag(\"force-new-cluster\", \"true\")",
        assertThrows(ConfigException.class, joining().flag("force-new-cluster", "true")::start));
    Path file = Files.writeString(directory.resolve("file"), "");
    assertNames(
        "directory()", assertThrows(RuntimeException.class, joining().directory(file)::start));
  }

  @Test
  void soDoesAStartInTheBackground() {
    try (EmbeddedBalsa balsa = joining().flag("force-new-cluster", "true").startAsync()) {
      assertNames("flag(", assertThrows(CompletionException.class, balsa.ready()::join));
      assertNames("flag(", balsa.failure().orElseThrow());
    }
  }

  @Test
  void soDoTheLogAndTheStatus() {
    try (EmbeddedBalsa balsa = joining().flag("quota-backend-bytes", "1").start()) {
      String advice = "raise flag(\"quota-backend-bytes\", ...)";
      Eventually.contains(advice, () -> balsa.member(0).monitor().status().toString());
      Eventually.contains(advice, log::toString);
      assertFalse(log.toString().contains(" --"), log::toString);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ignoring --balsa-voters=5: it has 3  | ignoring voters(5): it has 3      | ignoring balsa.embedded.voters=5: it has 3
          set --cors=https://a.test, or not    | set flag("cors", "https://a.test"), or not | set balsa.embedded.flags.cors=https://a.test, or not
          no secret (--balsa-join-secret-file) | no secret (joinSecret())          | no secret (balsa.embedded.join-secret)
          set joinSecret(file) or --balsa-insecure | set joinSecret(file) or insecure() | set balsa.embedded.join-secret or balsa.embedded.insecure=true
          set port() or directory(path)        | set port() or directory(path)     | set balsa.embedded.port or balsa.embedded.directory
          run balsactl x --name a, or set --name | run balsactl x --name a, or set name() | run balsactl x --name a, or set balsa.embedded.name
          """)
  void flagsBecomeMethodsOrProperties(String message, String builder, String spring) {
    assertEquals(builder, SettingNames.BUILDER.in(message));
    assertEquals(spring, SettingNames.SPRING.in(message));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run balsautl snapshot restore --backup-dir 'a' --data-dir /a.b --name c",
        "start it with --enable-native-access=ALL-UNNAMED",
        "cannot read /data/a--name or $1",
        "use client.cluster() or member.name()"
      })
  void otherTextStaysAsItIs(String message) {
    assertEquals(message, SettingNames.BUILDER.in(message));
    assertEquals(message, SettingNames.SPRING.in(message));
  }
}
