package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LocalFailoverTest {

  /** Announces an outage with its monitor held, as embedded members do. */
  private static final class Member implements LocalChannelFactory {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final CountDownLatch looks = new CountDownLatch(3);
    private volatile Optional<Outage> outage = Optional.empty();

    /** Is late to tell the client, as if other clients came first. */
    synchronized void failForGood() throws InterruptedException {
      outage = Optional.of(new Outage("failed", Optional.empty(), true, List.of()));
      assertTrue(looks.await(20, TimeUnit.SECONDS), "the client's timer is blocked");
      listeners.forEach(Runnable::run);
    }

    synchronized Optional<Outage> state() {
      return outage;
    }

    @Override
    public Optional<Outage> outage() {
      Optional<Outage> now = outage;
      now.ifPresent(seen -> looks.countDown());
      return now;
    }

    @Override
    public ManagedChannelBuilder<?> builderFor(String endpoint) {
      return NettyChannelBuilder.forTarget(endpoint).usePlaintext();
    }

    @Override
    public boolean handles(String endpoint) {
      return true;
    }

    @Override
    public void addListener(Runnable listener) {
      listeners.add(listener);
    }

    @Override
    public void removeListener(Runnable listener) {
      listeners.remove(listener);
    }
  }

  @Test
  @Tag("extended")
  void aCallbackOnTheCallingThreadMayAskForTheStateOfTheMemberThatHasFailed() throws Exception {
    Member member = new Member();
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void onBatch(WatchBatch batch) {}

          @Override
          public void onEnd(RuntimeException reason) {
            member.state().ifPresent(outage -> ended.complete(reason));
          }
        };
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        BalsaClient client =
            BalsaClient.builder()
                .endpoints("127.0.0.1:" + silent.getLocalPort())
                .channels(member)
                .executor(Runnable::run)
                .build()) {
      Watcher ignored = client.watches().listen(Watch.key("key"), listener);

      member.failForGood();

      assertInstanceOf(UnavailableException.class, ended.get(20, TimeUnit.SECONDS));
    }
  }
}
