package dev.balsa.jepsen.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** A call through the JSON gateway. */
final class GatewayExchange implements Exchange {
  private static final String PATHS =
      """
      KV/Range kv/range
      KV/Put kv/put
      KV/DeleteRange kv/deleterange
      KV/Txn kv/txn
      KV/Compact kv/compaction
      Watch/Watch watch
      Lease/LeaseGrant lease/grant
      Lease/LeaseRevoke lease/revoke kv/lease/revoke
      Lease/LeaseKeepAlive lease/keepalive
      Lease/LeaseTimeToLive lease/timetolive kv/lease/timetolive
      Lease/LeaseLeases lease/leases kv/lease/leases
      Cluster/MemberAdd cluster/member/add
      Cluster/MemberRemove cluster/member/remove
      Cluster/MemberUpdate cluster/member/update
      Cluster/MemberList cluster/member/list
      Cluster/MemberPromote cluster/member/promote
      Observers/MemberAdd cluster/observer/add
      Autopilot/ClusterStatus cluster/status
      Autopilot/SetVoters cluster/voters
      Autopilot/ShrinkTo cluster/shrink-to
      Autopilot/PauseAutopilot cluster/pause
      Autopilot/ResumeAutopilot cluster/resume
      Autopilot/FinishUpgrade cluster/finish-upgrade
      Maintenance/Alarm maintenance/alarm
      Maintenance/Status maintenance/status
      Maintenance/Defragment maintenance/defragment
      Maintenance/Hash maintenance/hash
      Maintenance/HashKV maintenance/hashkv
      Maintenance/Snapshot maintenance/snapshot
      Maintenance/MoveLeader maintenance/transfer-leadership
      Maintenance/Downgrade maintenance/downgrade
      Auth/AuthEnable auth/enable
      Auth/AuthDisable auth/disable
      Auth/AuthStatus auth/status
      Auth/Authenticate auth/authenticate
      Auth/UserAdd auth/user/add
      Auth/UserGet auth/user/get
      Auth/UserList auth/user/list
      Auth/UserDelete auth/user/delete
      Auth/UserChangePassword auth/user/changepw
      Auth/UserGrantRole auth/user/grant
      Auth/UserRevokeRole auth/user/revoke
      Auth/RoleAdd auth/role/add
      Auth/RoleGet auth/role/get
      Auth/RoleList auth/role/list
      Auth/RoleDelete auth/role/delete
      Auth/RoleGrantPermission auth/role/grant
      Auth/RoleRevokePermission auth/role/revoke
      Lock/Lock lock/lock
      Lock/Unlock lock/unlock
      Election/Campaign election/campaign
      Election/Proclaim election/proclaim
      Election/Leader election/leader
      Election/Observe election/observe
      Election/Resign election/resign
      """;

  private final Call call;
  private final CompletableFuture<HttpResponse<InputStream>> response;
  private JsonReader body;
  private Status status;

  GatewayExchange(Call call, CompletableFuture<HttpResponse<InputStream>> response) {
    this.call = call;
    this.response = response;
  }

  /** The paths of a method; none if the gateway does not offer it. */
  static List<String> pathsOf(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    String start = name.substring(name.lastIndexOf('.') + 1) + " ";
    return PATHS
        .lines()
        .filter(line -> line.startsWith(start))
        .flatMap(line -> Stream.of(line.split(" ")).skip(1))
        .map(path -> "/v3/" + path)
        .toList();
  }

  @Override
  public Optional<Message> next() throws InterruptedException {
    try {
      return status == null ? read() : Optional.empty();
    } catch (MalformedJsonException e) {
      throw new Violation("malformed JSON: " + e.getMessage());
    } catch (IOException | ExecutionException e) {
      status = Status.UNAVAILABLE.withDescription("connection: " + e);
      return Optional.empty();
    }
  }

  private Optional<Message> read() throws IOException, ExecutionException, InterruptedException {
    if (body == null) {
      body = new JsonReader(new InputStreamReader(response.get().body(), StandardCharsets.UTF_8));
      body.setStrictness(Strictness.LENIENT); // a stream is a sequence of objects
    }
    if (response.get().statusCode() != 200) {
      return fail(JsonParser.parseReader(body).getAsJsonObject());
    } else if (call.method().getType().serverSendsOneMessage()) {
      Message message = Json.read(body, call.emptyResponse().newBuilderForType());
      status = Status.OK;
      return Optional.of(message);
    } else if (body.peek() == JsonToken.END_DOCUMENT) {
      status = Status.OK;
      return Optional.empty();
    }
    body.beginObject();
    if (body.nextName().equals("error")) {
      return fail(JsonParser.parseReader(body).getAsJsonObject());
    }
    Message message = Json.read(body, call.emptyResponse().newBuilderForType());
    body.endObject();
    return Optional.of(message);
  }

  private Optional<Message> fail(JsonObject json) {
    status = statusOf(json.has("error") ? json.getAsJsonObject("error") : json);
    return Optional.empty();
  }

  static Status statusOf(JsonObject error) {
    return Status.fromCodeValue(error.get("code").getAsInt())
        .withDescription(error.has("message") ? error.get("message").getAsString() : "");
  }

  @Override
  public Status status() {
    return status;
  }

  @Override
  public void close() {
    cancel(response);
  }

  static void cancel(CompletableFuture<HttpResponse<InputStream>> response) {
    if (!response.cancel(true) && !response.isCompletedExceptionally()) {
      try {
        response.join().body().close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
