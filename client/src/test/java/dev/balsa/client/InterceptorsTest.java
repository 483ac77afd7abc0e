package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class InterceptorsTest {

  private record Named(String name, Queue<String> seen) implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      seen.add(name + " " + method.getFullMethodName());
      return next.newCall(method, options);
    }
  }

  @Test
  void interceptorsSeeEveryCallInOrder() throws Exception {
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    ScriptedServer server = new ScriptedServer(3_600);
    try (BalsaClient client =
        BalsaClient.builder()
            .endpoints(server.endpoint())
            .interceptors(new Named("first", seen), new Named("second", seen))
            .build()) {
      assertEquals(Optional.empty(), client.kv().get("key").await());
    } finally {
      server.close();
    }
    assertEquals(
        List.of("first etcdserverpb.KV/Range", "second etcdserverpb.KV/Range"), List.copyOf(seen));
  }
}
