package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.logging.LogTap;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The log tells an operator what is wrong, but not how often a client retries. */
class RejectedConnectionsTest {

  @Test
  void aReasonIsLoggedAgainAfterAnHour() {
    EmbeddedChannel connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    connection.freezeTime();
    ChannelHandlerContext ctx = connection.pipeline().firstContext();
    RejectedConnections rejected = new RejectedConnections("client");
    try (LogTap log = new LogTap("dev.balsa.server.platform.tls")) {
      rejected.log(ctx, "one");
      rejected.log(ctx, "one");
      rejected.log(ctx, "another");
      assertEquals(2, log.lines.size());
      connection.advanceTimeBy(RejectedConnections.SILENT_MINUTES, TimeUnit.MINUTES);
      connection.runScheduledPendingTasks();
      rejected.log(ctx, "one");
      assertEquals(3, log.lines.size());
    } finally {
      connection.finishAndReleaseAll();
    }
  }

  @Test
  void theOldestReasonIsForgottenWhenThereAreTooMany() {
    EmbeddedChannel connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    ChannelHandlerContext ctx = connection.pipeline().firstContext();
    RejectedConnections rejected = new RejectedConnections("client");
    try (LogTap log = new LogTap("dev.balsa.server.platform.tls")) {
      for (int i = 0; i <= RejectedConnections.MAX_REMEMBERED; i++) {
        rejected.log(ctx, "reason " + i);
      }
      rejected.log(ctx, "reason 1");
      assertEquals(RejectedConnections.MAX_REMEMBERED + 1, log.lines.size());
      rejected.log(ctx, "reason 0");
      assertEquals(RejectedConnections.MAX_REMEMBERED + 2, log.lines.size());
    } finally {
      connection.finishAndReleaseAll();
    }
  }
}
