package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.env.SystemEnvironment;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** gRPC logs a "Panic!" if the event loops end before a channel has. */
@Timeout(60)
class ClosingConnectionsTest {

  private final BlockingQueue<SlowChannel> opened = new LinkedBlockingQueue<>();

  @Test
  void closingWaitsForTheConnectionToAServerThatWasRemoved() throws InterruptedException {
    try (BalsaClient client = connect(ConnectivityState.IDLE)) {
      client.setEndpoints(List.of("127.0.0.1:2"));
    }
    assertTrue(opened.take().isTerminated(), "the removed server's");
    assertTrue(opened.take().isTerminated(), "the new server's");
  }

  @Test
  void closingWaitsForAConnectionThatIsBeingReplaced() throws InterruptedException {
    BalsaClient client = connect(ConnectivityState.TRANSIENT_FAILURE);
    SlowChannel failed = opened.take();
    failed.draining.await();
    client.close();
    assertTrue(failed.isTerminated());
  }

  /** No timeout of this client ends during a test. */
  private BalsaClient connect(ConnectivityState first) {
    BalsaClient.Builder builder =
        BalsaClient.builder()
            .endpoints("127.0.0.1:1")
            .requestTimeout(Duration.ofHours(1))
            .silenceLimit(Duration.ofHours(1));
    new SystemEnvironment() {
      private ConnectivityState next = first;

      @Override
      public synchronized ManagedChannel openChannel(String name, Supplier<ManagedChannel> real) {
        SlowChannel channel = new SlowChannel(next);
        next = ConnectivityState.IDLE;
        opened.add(channel);
        return channel;
      }
    }.applyTo(builder);
    return builder.build();
  }

  /** Ends only when someone waits for that. */
  private static final class SlowChannel extends ManagedChannel {

    private final CountDownLatch draining = new CountDownLatch(1);
    private final ConnectivityState state;
    private volatile boolean shutdown;
    private volatile boolean terminated;

    private SlowChannel(ConnectivityState state) {
      this.state = state;
    }

    @Override
    public ConnectivityState getState(boolean connect) {
      return state;
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {}

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      throw new IllegalStateException("not connected");
    }

    @Override
    public String authority() {
      return "slow";
    }

    @Override
    public ManagedChannel shutdown() {
      draining.countDown();
      return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
      shutdown = true;
      return this;
    }

    @Override
    public boolean isShutdown() {
      return shutdown;
    }

    @Override
    public boolean isTerminated() {
      return terminated;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      terminated = shutdown;
      return terminated;
    }
  }
}
