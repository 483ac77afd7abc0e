package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.api.gateway.Gateway;
import dev.balsa.server.api.gateway.GatewayReply;
import dev.balsa.server.api.services.DirectReplica;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A gateway request whose connection's thread meets an error. */
class GatewayErrorTest {
  @Test
  void aResponseThatCannotBeWrittenEndsItsCall() throws Exception {
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    try (DirectReplica replica = new DirectReplica()) {
      Gateway gateway = new Gateway(ServerFixture.services(replica));
      FullHeapReply reply = new FullHeapReply(loop, new CompletableFuture<>());
      loop.execute(
          () -> gateway.open("POST", "/v3/kv/range", Map.of(), "{\"key\":\"YQ==\"}", reply));
      assertEquals("aborted", reply.outcome.get(20, TimeUnit.SECONDS));
    } finally {
      loop.shutdownNow();
    }
  }

  private record FullHeapReply(ScheduledExecutorService executor, CompletableFuture<String> outcome)
      implements GatewayReply {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void answer(int httpStatus, String json) {
      throw new OutOfMemoryError("Java heap space");
    }

    @Override
    public void line(int httpStatus, String json) {
      outcome.complete(json);
    }

    @Override
    public void part(byte[] json, boolean last, boolean isLine, Runnable sent) {
      outcome.complete("a part");
    }

    @Override
    public void end() {
      outcome.complete("ended");
    }

    @Override
    public void abort() {
      outcome.complete("aborted");
    }
  }
}
