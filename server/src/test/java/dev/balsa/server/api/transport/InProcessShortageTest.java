package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.DirectCallOption;
import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers in the member's JVM wait in a shortage as those of a port do. */
@Timeout(180)
class InProcessShortageTest {
  private final AtomicInteger shortages = new AtomicInteger(2);

  @AutoClose
  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public EtcdError quotaError(CommandKind kind, byte[] body, long costBytes) {
          return shortages.getAndDecrement() > 0 ? EtcdError.REQUEST_TOO_MANY_REQUESTS : null;
        }
      };

  @AutoClose private final SystemEnvironment environment = new SystemEnvironment("test");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteWaitsForACompactionAndIsAppliedOnce(boolean direct) throws Exception {
    InProcessAddress address = new InProcessAddress();
    ManagedChannel channel =
        InProcessChannelBuilder.forAddress(address.transport())
            .intercept(address.newInterceptor())
            .build();
    try (InProcessPort port =
        InProcessPort.open(address, ServerFixture.services(replica), environment, true)) {
      port.serveDirectCalls();
      CallOptions options = direct ? DirectCallOption.OPTIONS : CallOptions.DEFAULT;

      var put =
          ClientCalls.futureUnaryCall(
              channel.newCall(KVGrpc.getPutMethod(), options), putOf("a", "v").build());

      assertEquals(2, put.get().getHeader().getRevision());
    } finally {
      channel.shutdownNow();
    }
  }
}
