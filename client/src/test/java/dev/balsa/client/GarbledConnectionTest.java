package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A full heap can interrupt Netty while it changes the state of a connection. That connection stays
 * open, and every call on it fails at once.
 */
class GarbledConnectionTest {

  @ParameterizedTest
  @EnumSource(names = {"UNKNOWN", "INTERNAL"})
  @Tag("extended")
  void aConnectionOnWhichEveryCallThrowsIsReplaced(Status.Code code)
      throws IOException, InterruptedException {
    Status garbled = code.toStatus().withCause(new NullPointerException("a stream has no state"));
    AtomicBoolean first = new AtomicBoolean(true);
    ScriptedServer server = new ScriptedServer(3_600);
    ChannelFactory channels =
        endpoint -> {
          ManagedChannelBuilder<?> builder =
              ManagedChannelBuilder.forTarget(URI.create(endpoint).getAuthority());
          builder.usePlaintext();
          return first.getAndSet(false) ? builder.intercept(failWith(garbled)) : builder;
        };
    try (BalsaClient client =
        BalsaClient.builder()
            .endpoints(server.endpoint())
            .channels(channels)
            .requestTimeout(Duration.ofSeconds(30))
            .build()) {
      assertFalse(client.kv().get("key").await().isPresent());
    } finally {
      server.close();
    }
  }

  private static ClientInterceptor failWith(Status status) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new FailingCall<>(status);
      }
    };
  }

  private static final class FailingCall<Q, A> extends ClientCall<Q, A> {
    private final Status status;
    private Listener<A> listener;

    private FailingCall(Status status) {
      this.status = status;
    }

    @Override
    public void start(Listener<A> responses, Metadata headers) {
      listener = responses;
    }

    @Override
    public void halfClose() {
      listener.onClose(status, new Metadata());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(Q message) {}

    @Override
    public void cancel(String message, Throwable cause) {}
  }
}
