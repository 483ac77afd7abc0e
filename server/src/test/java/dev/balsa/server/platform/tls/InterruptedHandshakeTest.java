package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer that stops or restarts during a handshake has no problem with certificates. */
class InterruptedHandshakeTest {

  private static final byte UNKNOWN_AUTHORITY = 48;

  @TempDir Path directory;

  private EmbeddedChannel server;
  private EmbeddedChannel client;

  /** Delivers the ClientHello; the server's key decides on its library. */
  private void begin(KeyKind serverKey, TlsLibrary clientLibrary) throws IOException {
    TestAuthority authority = TestAuthority.in(directory, "known");
    KeyFiles own = authority.issue("server", Wish.of("server", "localhost").with(serverKey));
    KeyFiles other = authority.issue("client", Wish.of("client", "localhost"));
    KeyPairFiles keys = KeyPairFiles.read(other.certificate(), other.key());
    server =
        new EmbeddedChannel(
            new HandshakeHandler(
                TlsServer.open(TestAuthority.config(own, authority.certificate())),
                Runnable::run,
                (ctx, session, event) -> new ChannelInboundHandlerAdapter(),
                null,
                true));
    ContextRecipe recipe =
        new ContextRecipe(
            true,
            new OwnKeys(() -> keys),
            Authorities.read(authority.certificate()),
            false,
            ContextRecipe.ALL_VERSIONS,
            ContextRecipe.suites(List.of()),
            List.of());
    client =
        new EmbeddedChannel(
            recipe.with(recipe.usable(clientLibrary)).newHandler(server.alloc(), "localhost", 1));
    deliver();
  }

  private void deliver() {
    for (ByteBuf sent = client.readOutbound(); sent != null; sent = client.readOutbound()) {
      if (server.isOpen()) {
        server.writeInbound(sent);
      } else {
        sent.release();
      }
    }
  }

  private static LogTap warnings() {
    return new LogTap(RejectedConnections.class.getName());
  }

  @ParameterizedTest
  @CsvSource({"P256,BORING_SSL", "P256,JDK", "P521,JDK"})
  void aPeerThatClosesIsNotLogged(KeyKind serverKey, TlsLibrary clientLibrary) throws Exception {
    try (LogTap log = warnings()) {
      begin(serverKey, clientLibrary);
      Object unused = client.pipeline().close();
      deliver();
      server.finishAndReleaseAll();
      assertEquals(List.of(), log.lines);
    }
  }

  /** OpenSSL's clients, such as curl, send their alert without encryption. */
  @ParameterizedTest
  @CsvSource({"P256", "P521"})
  void aClientThatDistrustsTheServerIsLoggedWithItsReason(KeyKind serverKey) throws Exception {
    try (LogTap log = warnings()) {
      begin(serverKey, TlsLibrary.JDK);
      server.writeInbound(
          Unpooled.wrappedBuffer(new byte[] {21, 3, 3, 0, 2, 2, UNKNOWN_AUTHORITY}));
      assertFalse(server.isOpen());
      assertEquals(1, log.lines.size());
      assertTrue(
          log.lines.get(0).contains("remote error: tls: unknown certificate authority"),
          log.lines.get(0));
      server.finishAndReleaseAll();
    }
  }
}
