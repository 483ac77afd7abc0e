package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.cluster.join.JoinNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DeferredJoinNetworkTest {

  @Test
  void nothingIsSentBeforeThePeerPortIsOpen() {
    List<String> sent = new ArrayList<>();
    JoinNetwork recorder =
        new JoinNetwork() {
          @Override
          public void resolve(Consumer<Resolution> whenDone) {
            sent.add("resolve");
          }

          @Override
          public void call(
              String url,
              byte[] request,
              long timeoutMillis,
              Consumer<byte[]> onReply,
              Consumer<String> onFailure) {
            sent.add(url);
          }
        };
    CompletableFuture<Void> open = new CompletableFuture<>();
    JoinNetwork network = new DeferredJoinNetwork(recorder, open);
    network.resolve(found -> {});
    assertEquals(List.of(), sent);
    open.complete(null);
    network.call("http://app-1:2380", new byte[0], 1, reply -> {}, failure -> {});
    assertEquals(List.of("resolve", "http://app-1:2380"), sent);
  }
}
