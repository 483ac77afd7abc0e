package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.raft.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class PeerStreamTest {

  /** Ends each call as soon as it starts, or after it was accepted. */
  private static class Refusing extends ManagedChannel {
    private final Status status;
    private final boolean accepts;
    private int calls;

    private Refusing(Status status, boolean accepts) {
      this.status = status;
      this.accepts = accepts;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      calls++;
      return new NoOpCall<>() {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          if (accepts) {
            listener.onHeaders(new Metadata());
          }
          listener.onClose(status, new Metadata());
        }

        @Override
        public void sendMessage(Q message) {
          throw new AssertionError("nothing may be sent on a call that has ended");
        }
      };
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {
      // It never changes.
    }

    @Override
    public void enterIdle() {
      // It has no connection.
    }

    @Override
    public String authority() {
      return "nobody";
    }

    @Override
    public ManagedChannel shutdown() {
      return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
      return this;
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }

  private static final PeerStream.Listener NO_LISTENER =
      new PeerStream.Listener() {
        @Override
        public void connected() {
          // It ends at once.
        }

        @Override
        public void answered(long nanos) {
          throw new AssertionError("nobody answers");
        }

        @Override
        public void broken(Status status, Metadata trailers, List<Message> unsent) {
          assertEquals(List.of(), unsent);
        }
      };

  private static PeerStream stream(ManagedChannel channel, ReverseConnections reverse) {
    return new PeerStream(
        List.of(channel),
        reverse,
        PeerMethods.MESSAGES,
        () -> new PeerHandshake(PeerHandshake.PROTOCOL, 1, 2, 3, List.of()),
        10,
        () -> 0,
        NO_LISTENER);
  }

  /** The number of ticks between one attempt and the next. */
  private static List<Integer> pauses(Status status, boolean accepts, int ticks) {
    Refusing channel = new Refusing(status, accepts);
    PeerStream stream =
        stream(channel, new ReverseConnections(null, 0)); // no reverse connection is available
    List<Integer> pauses = new ArrayList<>();
    int last = 0;
    for (int tick = 0; tick < ticks; tick++) {
      int before = channel.calls;
      stream.tick();
      if (channel.calls > before) {
        pauses.add(tick - last);
        last = tick;
      }
    }
    return pauses;
  }

  @Test
  void retriesAnUnreachablePeerQuicklyAndARejectingPeerSlowly() {
    Status away = Status.UNAVAILABLE.withCause(new IOException("Connection refused"));
    Status stranger =
        Status.UNAVAILABLE.withCause(new IOException(new SSLHandshakeException("no TLS there")));
    Status refused = Status.FAILED_PRECONDITION.withDescription("another process runs");
    assertEquals(List.of(0, 1, 2, 4, 5, 5, 5), pauses(away, false, 25));
    assertEquals(List.of(0, 1, 2, 4, 8, 16, 32, 50, 50), pauses(refused, false, 170));
    assertEquals(List.of(0, 1, 2, 4, 8, 16, 32, 50, 50), pauses(stranger, false, 170));
  }

  /** A channel that records how its calls are used; gRPC throws if the order is wrong. */
  private static ManagedChannel strict(List<String> steps) {
    return new Refusing(Status.OK, true) {
      @Override
      public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new NoOpCall<>() {
          @Override
          public void start(Listener<A> listener, Metadata headers) {
            steps.add("start");
          }

          @Override
          public void sendMessage(Q message) {
            steps.add("send");
          }

          @Override
          public void cancel(String reason, Throwable cause) {
            steps.add("cancel");
          }
        };
      }
    };
  }

  /** The calls that gRPC sees if another thread acts while the stream is being opened. */
  private static List<String> whileOpening(Consumer<PeerStream> otherThread) {
    List<String> steps = new ArrayList<>();
    PeerStream[] stream = new PeerStream[1];
    stream[0] =
        new PeerStream(
            List.of(strict(steps)),
            new ReverseConnections(null, 0),
            PeerMethods.MESSAGES,
            () -> {
              otherThread.accept(stream[0]);
              return new PeerHandshake(PeerHandshake.PROTOCOL, 1, 2, 3, List.of());
            },
            10,
            () -> 0,
            NO_LISTENER);
    stream[0].tick();
    return steps;
  }

  @Test
  void aCallIsStartedBeforeItIsUsedOrCancelled() {
    assertEquals(List.of("start", "cancel"), whileOpening(PeerStream::close));
    assertEquals(List.of("start", "cancel"), whileOpening(PeerStream::closeAsDead));
    assertEquals(List.of("start", "send"), whileOpening(each -> each.send(PeerMethods.PING, 0)));
  }

  @Test
  void nothingIsSentOnACancelledCall() {
    List<String> steps = new ArrayList<>();
    PeerStream stream = stream(strict(steps), new ReverseConnections(null, 0));
    stream.tick();
    stream.close();

    assertEquals(PeerStream.Outcome.DROPPED, stream.send(PeerMethods.PING, 0));
    assertEquals(List.of("start", "cancel"), steps);
  }

  @Test
  void backsOffIfConnectionsCloseImmediately() {
    Status taken = Status.ABORTED.withDescription("a newer stream is open");
    assertEquals(List.of(0, 1, 2, 4, 8, 16, 32, 50, 50), pauses(taken, true, 170));
  }

  /** Takes what is sent over a reverse connection, and never answers. */
  private static final class Silent extends CallStreamObserver<byte[]> {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      // It is always ready.
    }

    @Override
    public void disableAutoInboundFlowControl() {
      // Nothing arrives.
    }

    @Override
    public void request(int count) {
      // Nothing arrives.
    }

    @Override
    public void setMessageCompression(boolean enable) {
      // Nothing is sent on.
    }

    @Override
    public void onNext(byte[] bytes) {
      // The other member is too busy.
    }

    @Override
    public void onError(Throwable cause) {
      // It ends.
    }

    @Override
    public void onCompleted() {
      // It ends.
    }
  }

  @Test
  void dialsAPeerAgainIfItsReverseConnectionsDoNotRespond() throws Exception {
    Refusing channel =
        new Refusing(Status.UNAVAILABLE.withCause(new IOException("Connection refused")), false);
    try (PeerEventLoops loops = new PeerEventLoops(PeerTls.NONE);
        ReverseConnections reverse = new ReverseConnections(loops, 100)) {
      PeerStream stream = stream(channel, reverse);
      Eventually.until(
          "a reverse connection",
          () -> {
            reverse.offered(new ByteRelay(new Silent()));
            return reverse.isAvailable();
          });
      for (int tick = 0; tick < 1_000; tick++) {
        reverse.offered(new ByteRelay(new Silent()));
        if (stream.tick()) {
          stream.closeAsDead();
        }
      }
      stream.close();
    }
    assertTrue(channel.calls > 2, "dialled " + channel.calls + " times");
  }
}
