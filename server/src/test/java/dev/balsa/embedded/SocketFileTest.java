package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that joins a cluster, and takes its operator's commands on a Unix socket. */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix sockets")
class SocketFileTest {

  @ParameterizedTest
  @ValueSource(strings = {"josé", "日本 100%"})
  @Tag("extended")
  void aClientReachesASocketWhateverLettersItsPathContains(String name, @TempDir Path directory)
      throws IOException {
    assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs a UTF-8 locale");
    Path real = Files.createDirectory(directory.resolve("real"));
    Path link = Files.createSymbolicLink(directory.resolve(name), real);
    try (EmbeddedBalsa member =
            EmbeddedBalsa.builder()
                .flag("listen-client-urls", "unix://" + real.resolve("s"))
                .log(new Said())
                .start();
        BalsaClient client = BalsaClient.connect("unix://" + link.resolve("s"))) {
      long revision = client.kv().put("a", "1").await().revision();
      assertEquals(revision + 1, member.client().kv().put("a", "2").await().revision());
    }
  }

  @Test
  void aPathThatCannotBeASocketIsNamed(@TempDir Path directory) {
    for (String name : List.of("missing/balsa.sock", "long".repeat(30))) {
      int port = Ports.free(1)[0];
      Path socket = directory.resolve(name);
      EmbeddedBalsa.Builder builder =
          EmbeddedBalsa.builder()
              .join("127.0.0.1:" + port)
              .port(port)
              .directory(directory.resolve("data"))
              .flag("listen-client-urls", "unix://" + socket)
              .log(new Said());
      UncheckedIOException refusal = assertThrows(UncheckedIOException.class, builder::start);
      assertInstanceOf(BindException.class, refusal.getCause());
      String message = refusal.getMessage();
      assertTrue(message.startsWith("cannot listen on " + socket + ": "), message);
    }
  }

  @Test
  void aClientFindsASocketByTheServersUrlAndByItsPath(@TempDir Path directory) {
    List<String> urls =
        Stream.of("a%20+b", "c#d", "e?f", "g%2541", "h%23i")
            .map(name -> "unix://" + directory + "/" + name)
            .toList();
    try (BalsaClient early = BalsaClient.connect(urls.get(0));
        EmbeddedBalsa member =
            EmbeddedBalsa.builder()
                .flag("listen-client-urls", String.join(",", urls))
                .log(new Said())
                .start()) {
      long revision = member.client().kv().put("a", "1").await().revision();
      assertEquals(++revision, early.kv().put("a", "2").await().revision());
      Stream<String> paths =
          Stream.of("a +b", "g%41", "h#i").map(name -> "unix://" + directory + "/" + name);
      for (String url : Stream.concat(urls.stream(), paths).toList()) {
        try (BalsaClient client = BalsaClient.connect(url)) {
          assertEquals(++revision, client.kv().put("a", "3").await().revision(), url);
        }
      }
    }
  }

  @Test
  void aMissingSocketFileIsNamedAsTheCause(@TempDir Path directory) {
    String url = "unix://" + directory.resolve("100%");
    try (BalsaClient client =
        BalsaClient.builder().endpoints(url).requestTimeout(Duration.ofMillis(200)).build()) {
      String message =
          Eventually.value(
              "a failed connection attempt",
              () ->
                  assertThrows(BalsaException.class, () -> client.kv().get("a").await())
                      .getMessage(),
              text -> text.matches("(?is).*file.*"));
      assertTrue(message.contains(url) && message.contains("socket file does not exist"), message);
    }
  }
}
