package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.api.KVGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** An application that logs at the level DEBUG gets no values, passwords or tokens in its log. */
class DebugLoggingTest {

  private final Logger grpc = Logger.getLogger("io.grpc");
  private final Level usual = grpc.getLevel();
  private final LogTap log = new LogTap(grpc.getName(), LogRecord::getMessage);

  @BeforeEach
  void logEverything() {
    grpc.setLevel(Level.ALL);
  }

  @AfterEach
  void restore() {
    grpc.setLevel(usual);
    log.close();
  }

  private List<String> loggedFrames() {
    return log.lines.stream()
        .filter(line -> line != null && line.matches("(?s).*BOUND (DATA|HEADERS).*"))
        .limit(3)
        .toList();
  }

  private static void logInAndWrite(String endpoint) {
    try (BalsaClient client =
        BalsaClient.builder().endpoints(endpoint).user("root", "secret").build()) {
      client.kv().put("card", "4111").await();
    }
  }

  private static EmbeddedBalsa.Builder withPassword() {
    return EmbeddedBalsa.builder().flag("root-password", "secret").flag("bcrypt-cost", "4");
  }

  @Test
  void membersAndClientsLogNoFrames() {
    try (EmbeddedBalsa balsa = withPassword().members(3).listen().start()) {
      logInAndWrite(balsa.endpoints().get(0));
    }
    assertEquals(List.of(), loggedFrames());
  }

  @Test
  void membersThatJoinWithASecretLogNoFrames(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    int[] ports = Ports.free(2);
    try (EmbeddedBalsa first = joining(ports, 0, directory);
        EmbeddedBalsa second = joining(ports, 1, directory)) {
      first.ready().join().client().kv().put("card", "4111").await();
      second.ready().join().client().kv().put("card", "4112").await();
    }
    assertEquals(List.of(), loggedFrames());
  }

  @Test
  void anObserverAndAClientWithTlsLogNoFrames(@TempDir Path directory) {
    TestAuthority authority = TestAuthority.in(directory, "authority");
    var own = authority.issue("own", TestAuthority.Wish.of("member", "127.0.0.1"));
    try (EmbeddedBalsa voter =
        withPassword()
            .join("127.0.0.1")
            .port(Ports.free())
            .voters(1)
            .directory(directory.resolve("voter"))
            .tls(own.certificate(), own.key(), authority.certificate())
            .start()) {
      BalsaClient.Builder overTls =
          BalsaClient.builder()
              .endpoints(voter.endpoints().get(0))
              .user("root", "secret")
              .tls(Tls.trusting(authority.certificate()).identity(own.certificate(), own.key()));
      try (EmbeddedBalsa observer =
          EmbeddedBalsa.builder()
              .observerOf(overTls)
              .tls(own.certificate(), own.key(), authority.certificate())
              .user("root", "secret")
              .start()) {
        observer.client().kv().put("card", "4111").await();
      }
    }
    assertEquals(List.of(), loggedFrames());
  }

  private static EmbeddedBalsa joining(int[] ports, int index, Path directory) {
    return EmbeddedBalsa.builder()
        .join("127.0.0.1:" + ports[0], "127.0.0.1:" + ports[1])
        .port(ports[index])
        .clientPort(Ports.free())
        .voters(ports.length)
        .joinSecret(directory.resolve("secret"))
        .startTimeout(Duration.ofMinutes(1))
        .directory(directory.resolve("m" + index))
        .startAsync();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the client needs epoll for Unix sockets")
  @Tag("extended")
  void aConnectionThroughAUnixSocketLogsNoFrames(@TempDir Path directory) {
    String socket = "unix://" + directory.resolve("s");
    try (EmbeddedBalsa balsa = withPassword().flag("listen-client-urls", socket).start()) {
      logInAndWrite(socket);
      assertEquals(EmbeddedState.RUNNING, balsa.state());
    }
    assertEquals(List.of(), loggedFrames());
  }

  @Test
  void theApplicationsOwnChannelsStillLogTheirFrames() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      String target = URI.create(balsa.endpoints().get(0)).getAuthority();
      ManagedChannel own = NettyChannelBuilder.forTarget(target).usePlaintext().build();
      try {
        var unused = KVGrpc.newBlockingStub(own).put(Calls.putOf("a", "1").build());
      } finally {
        own.shutdownNow();
      }
    }
    assertFalse(loggedFrames().isEmpty());
  }
}
