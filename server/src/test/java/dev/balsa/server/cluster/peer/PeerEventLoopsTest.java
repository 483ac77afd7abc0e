package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.env.NettyEventLoops;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PeerEventLoopsTest {

  @Test
  void aLoopIsClosedIfThereIsNoMemoryForTheNextOne() {
    EventLoopGroup first = NettyEventLoops.group(1, "first");
    Function<String, EventLoopGroup> groups =
        name -> {
          if (name.equals("balsa-peer")) {
            return first;
          }
          throw new OutOfMemoryError("Java heap space");
        };
    assertThrows(OutOfMemoryError.class, () -> new PeerEventLoops(null, groups));
    assertTrue(first.isShuttingDown());
  }
}
