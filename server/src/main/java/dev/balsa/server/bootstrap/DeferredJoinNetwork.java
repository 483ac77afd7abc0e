package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.join.JoinNetwork;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Holds back a joiner's calls until the member has its peer port. If another process has taken the
 * port, the member must not introduce itself under that address.
 *
 * @param released completes when calls may be sent
 */
record DeferredJoinNetwork(JoinNetwork network, CompletableFuture<Void> released)
    implements JoinNetwork {

  @Override
  public boolean mayGrow() {
    return network.mayGrow();
  }

  @Override
  public void resolve(Consumer<Resolution> whenDone) {
    whenReleased(() -> network.resolve(whenDone));
  }

  @Override
  public void call(
      String url,
      byte[] request,
      long timeoutMillis,
      Consumer<byte[]> onReply,
      Consumer<String> onFailure) {
    whenReleased(() -> network.call(url, request, timeoutMillis, onReply, onFailure));
  }

  private void whenReleased(Runnable action) {
    if (released.isDone()) {
      action.run();
    } else {
      var unused = released.thenRun(action);
    }
  }
}
