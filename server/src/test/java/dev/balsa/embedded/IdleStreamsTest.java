package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Streams without watchers belong to their connection's limit, not to the heap share. */
class IdleStreamsTest {
  private static final int STREAMS = 1_000;

  @Test
  void idleStreamsStopNeitherWatchersNorWrites() throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder().listen().flag("balsa-heap-share-bytes", "1048576").start()) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(URI.create(balsa.endpoints().get(0)).getAuthority())
              .usePlaintext()
              .build();
      try {
        CountDownLatch open = new CountDownLatch(STREAMS);
        CompletableFuture<WatchResponse> created = new CompletableFuture<>();
        ClientCall<WatchRequest, WatchResponse> last = null;
        for (int i = 0; i < STREAMS; i++) {
          last = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
          last.start(
              new ClientCall.Listener<>() {
                @Override
                public void onHeaders(Metadata headers) {
                  open.countDown();
                }

                @Override
                public void onMessage(WatchResponse response) {
                  created.complete(response);
                }
              },
              new Metadata());
        }
        assertTrue(open.await(60, TimeUnit.SECONDS));
        last.request(1);
        last.sendMessage(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                .build());
        assertEquals("", created.get(60, TimeUnit.SECONDS).getCancelReason());
        balsa.client().kv().put("a", "1").await();
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
