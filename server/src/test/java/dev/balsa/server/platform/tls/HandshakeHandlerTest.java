package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.tls.TestAuthority.Wish;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandshakeHandlerTest {

  /** The start of a ClientHello that is never completed. */
  private static final byte[] BEGINNING = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc};

  @TempDir Path directory;

  @Test
  void timesOutAHandshakeAfterTenSeconds() throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "known");
    TlsConfig.KeyFiles own = authority.issue("server", Wish.of("server", "localhost"));
    TlsConfig config = TestAuthority.config(own, null);
    EmbeddedChannel connection = new EmbeddedChannel();
    connection.freezeTime();
    connection
        .pipeline()
        .addLast(
            new HandshakeHandler(
                TlsServer.open(config),
                Runnable::run,
                (ctx, session, event) -> {
                  throw new AssertionError("nobody has shaken hands");
                },
                null,
                true));
    connection.writeInbound(Unpooled.wrappedBuffer(BEGINNING));
    connection.advanceTimeBy(9_999, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
    assertTrue(connection.isOpen(), "it has a moment left");
    connection.advanceTimeBy(2, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
    connection.runPendingTasks();
    assertFalse(connection.isOpen(), "ten seconds are over");
    connection.finishAndReleaseAll();
  }
}
