package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that end before a service has answered them are in the audit log, too. */
class AuditedPortTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final AuditLog log =
      new AuditLog(
          new AuditFilter(List.of("all"), List.of(), List.of()),
          false,
          SystemEnvironment.SYSTEM_CLOCK,
          Channels.newChannel(out));
  private final DirectReplica replica = new DirectReplica();
  private final Metrics metrics = new Metrics();
  private final ClientPort port =
      ClientPort.open(
          ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
          new ApiServices(
              replica.api(),
              ApiSettings.DEFAULT,
              metrics,
              SystemEnvironment.SYSTEM_CLOCK,
              new CallObservers(null, log)),
          new HttpPages(replica.api(), ApiSettings.DEFAULT, metrics));
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress(port.addresses().get(0)).usePlaintext().build();

  AuditedPortTest() throws Exception {}

  @AfterEach
  void close() {
    channel.shutdownNow();
    port.close();
    replica.close();
    log.close();
  }

  /** Method and result of each line. */
  private List<String> logged() {
    port.close();
    log.close();
    return out.toString(StandardCharsets.UTF_8)
        .lines()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .map(AuditedPortTest::summary)
        .toList();
  }

  private static String summary(JsonObject line) {
    return line.get("method").getAsString() + " " + line.get("result").getAsString();
  }

  @Test
  void aGatewayRequestWhoseTimeoutExpires() throws Exception {
    String lock = "POST /v3/lock/lock HTTP/1.1\r\nHost: x\r\nContent-Length: 15\r\n";
    String name = "\r\n{\"name\":\"bA==\"}";
    try (HttpClientProbe probe = new HttpClientProbe(port.addresses().get(0))) {
      probe.send(lock + name);
      assertEquals(200, probe.read().status());
      probe.send(lock + "Grpc-Timeout: 1m\r\n" + name);
      assertEquals(504, probe.read().status());
    }
    assertEquals(List.of("Lock OK", "Lock DeadlineExceeded"), logged());
  }

  @Test
  void aRequestThatIsTooLarge() {
    PutRequest large =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[9 << 20])).build();
    assertThrows(StatusRuntimeException.class, () -> KVGrpc.newBlockingStub(channel).put(large));
    assertEquals(List.of("Put ResourceExhausted"), logged());
  }

  @Test
  void aCallOfAMethodThatDoesNotExist() throws Exception {
    MethodDescriptor<PutRequest, ?> unknown =
        KVGrpc.getPutMethod().toBuilder().setFullMethodName("etcdserverpb.KV/\"Push").build();
    PutRequest put = PutRequest.getDefaultInstance();
    assertThrows(
        StatusRuntimeException.class,
        () -> ClientCalls.blockingUnaryCall(channel, unknown, CallOptions.DEFAULT, put));
    assertEquals(404, HttpClientProbe.get(port.addresses().get(0), "/v3/kv/push").status());
    assertEquals(List.of("etcdserverpb.KV/\"Push Unimplemented", "/v3/kv/push NotFound"), logged());
  }

  @Test
  void aHealthCheck() {
    var unused = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    assertEquals(List.of("HealthCheck OK"), logged());
  }
}
