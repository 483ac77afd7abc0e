package dev.balsa.jepsen.flip;

import com.google.protobuf.MessageLite;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthRoleListRequest;
import dev.balsa.api.AuthUserGetRequest;
import dev.balsa.api.AuthUserListRequest;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseLeasesRequest;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberListRequest;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/** Everything that a client can see of a small store, on one line. */
final class SmallContents {

  static final long TIMEOUT_MILLIS = 60_000;

  private final Channel channel;
  private final CRC32C crc = new CRC32C();

  private SmallContents(Channel channel) {
    this.channel = channel;
  }

  /**
   * Reads everything: keys at every revision, the hash of the history, leases with their keys,
   * users, roles, members, alarms.
   *
   * @throws io.grpc.StatusRuntimeException if the server does not answer
   */
  static String read(Channel channel) {
    SmallContents contents = new SmallContents(channel);
    String keys = contents.keys();
    contents.leases();
    contents.others();
    return keys + ", digest " + Long.toHexString(contents.crc.getValue());
  }

  private <Q, A> A send(MethodDescriptor<Q, A> method, Q request) {
    CallOptions callOptions =
        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    return ClientCalls.blockingUnaryCall(channel, method, callOptions, request);
  }

  private void add(MessageLite.Builder message) {
    crc.update(message.build().toByteArray());
  }

  private String keys() {
    HashKVResponse hash =
        send(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance());
    long last = hash.getHeader().getRevision();
    int count = 0;
    for (long revision = Math.max(1, hash.getCompactRevision()); revision <= last; revision++) {
      Request all = new Request.Range("\0", "\0", revision, 0, false, false, false);
      var found = (RecordedReply.Range) ApiRequestConverter.send(channel, all, TIMEOUT_MILLIS);
      crc.update(found.kvs().toString().getBytes(StandardCharsets.UTF_8));
      count = found.kvs().size();
    }
    return String.format(
        "revision %d, compacted %d, %d keys, hash %08x",
        last, hash.getCompactRevision(), count, hash.getHash());
  }

  private void leases() {
    send(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(lease -> lease.getID())
        .sorted()
        .map(id -> LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build())
        .map(request -> send(LeaseGrpc.getLeaseTimeToLiveMethod(), request))
        .forEach(found -> add(found.toBuilder().clearHeader().clearTTL()));
  }

  private void others() {
    send(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
        .getUsersList()
        .stream()
        .map(user -> AuthUserGetRequest.newBuilder().setName(user).build())
        .forEach(user -> add(send(AuthGrpc.getUserGetMethod(), user).toBuilder().clearHeader()));
    send(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
        .getRolesList()
        .stream()
        .map(role -> AuthRoleGetRequest.newBuilder().setRole(role).build())
        .forEach(role -> add(send(AuthGrpc.getRoleGetMethod(), role).toBuilder().clearHeader()));
    add(
        send(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()).toBuilder()
            .clearHeader());
    add(
        send(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()).toBuilder()
            .clearHeader());
  }
}
