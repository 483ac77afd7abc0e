package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that one thread makes while another closes the client. */
@Timeout(60)
class ClosingClientTest {

  private ScriptedServer server;
  private BalsaClient client;
  private volatile boolean closeOnSend;

  @BeforeEach
  void connect() throws IOException {
    server = new ScriptedServer(3_600);
    client = BalsaClient.builder().endpoints(server.endpoint()).interceptors(new Closer()).build();
    client.kv().get("connected").await();
    closeOnSend = true;
  }

  @AfterEach
  void disconnect() throws InterruptedException {
    client.close();
    server.close();
  }

  @Test
  void aRequestThatIsBeingSentFailsBecauseTheClientIsClosed() {
    assertThrows(ClientClosedException.class, () -> client.kv().put("k", "v").await());
  }

  @Test
  void aBackupThatIsBeingRequestedFailsBecauseTheClientIsClosed() {
    assertThrows(ClientClosedException.class, this::backUp);
  }

  @Test
  void aBackupOfAClosedClientFailsBecauseItIsClosed() {
    client.close();
    assertThrows(ClientClosedException.class, this::backUp);
  }

  private void backUp() {
    client.maintenance().snapshot(OutputStream.nullOutputStream()).await();
  }

  /** Has the client closed between the start of a call and its first message. */
  private final class Closer implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void sendMessage(Q message) {
          if (closeOnSend) {
            CompletableFuture.runAsync(client::close).join();
          }
          super.sendMessage(message);
        }
      };
    }
  }
}
