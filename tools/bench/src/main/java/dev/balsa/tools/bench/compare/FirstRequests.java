package dev.balsa.tools.bench.compare;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.tools.bench.load.ProcessUsage;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures the server's processor time for the first request of each kind after a start. */
final class FirstRequests {
  private static final String ROOT = "root";

  /** Background work that a request causes counts as well. */
  private static final int SETTLE_MILLIS = 100;

  private final long pid;
  private final Map<String, Double> seconds = new LinkedHashMap<>();

  private FirstRequests(long pid) {
    this.pid = pid;
  }

  private interface Request {
    void send() throws IOException;
  }

  /** Sends the requests; returns the server's processor time in seconds by request name. */
  static Map<String, Double> make(String endpoint, long pid)
      throws IOException, InterruptedException {
    FirstRequests requests = new FirstRequests(pid);
    ManagedChannel channel = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
    try {
      requests.make(endpoint, channel);
    } finally {
      channel.shutdownNow();
    }
    return requests.seconds;
  }

  private void make(String endpoint, ManagedChannel channel)
      throws IOException, InterruptedException {
    ByteString key = ByteString.copyFromUtf8("cold");
    PutRequest put = PutRequest.newBuilder().setKey(key).setValue(key).build();
    measure("first put", () -> KVGrpc.newBlockingStub(channel).put(put));
    String json = "{\"key\":\"YQ==\",\"value\":\"Yg==\"}";
    measure("first request to the JSON gateway", () -> web(endpoint + "/v3/kv/put", json));
    measure("first /metrics", () -> web(endpoint + "/metrics", null));
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    measure(
        "first user add",
        () ->
            auth.userAdd(AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(ROOT).build()));
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT).build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    measure(
        "first login",
        () ->
            auth.authenticate(
                AuthenticateRequest.newBuilder().setName(ROOT).setPassword(ROOT).build()));
  }

  private void measure(String name, Request request) throws IOException, InterruptedException {
    ProcessUsage before = ProcessUsage.now(List.of(pid));
    request.send();
    TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
    seconds.put(name, ProcessUsage.now(List.of(pid)).since(before).serverCpuSeconds());
  }

  private static void web(String address, String json) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://" + address).toURL().openConnection();
    if (json != null) {
      connection.setDoOutput(true);
      connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
    }
    connection.getInputStream().readAllBytes();
  }
}
