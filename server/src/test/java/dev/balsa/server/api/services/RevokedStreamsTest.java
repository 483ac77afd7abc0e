package dev.balsa.server.api.services;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams other than watches end with their credential or their permission. */
class RevokedStreamsTest {

  enum Change {
    NEW_PASSWORD,
    DELETED_USER,
    REVOKED_ROLE
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int WINDOW_BYTES = 64 << 10;

  @AutoClose
  private final EmbeddedBalsa balsa =
      EmbeddedBalsa.builder().listen().flag("bcrypt-cost", "4").start();

  @AutoClose("shutdownNow")
  private final ManagedChannel channel =
      NettyChannelBuilder.forTarget(URI.create(balsa.endpoints().get(0)).getAuthority())
          .usePlaintext()
          .flowControlWindow(WINDOW_BYTES)
          .build();

  private final TestUsers users = new TestUsers(channel);
  private Channel root;
  private Channel ann;

  @BeforeEach
  void addAnn() {
    root = users.enable();
    users.add("ann");
    users.grant("ann", "root");
    ann = users.as("ann");
  }

  private void make(Change change) {
    var unused =
        switch (change) {
          case NEW_PASSWORD ->
              users
                  .admin()
                  .userChangePassword(
                      AuthUserChangePasswordRequest.newBuilder()
                          .setName("ann")
                          .setPassword("new")
                          .build());
          case DELETED_USER ->
              users.admin().userDelete(AuthUserDeleteRequest.newBuilder().setName("ann").build());
          case REVOKED_ROLE ->
              users
                  .admin()
                  .userRevokeRole(
                      AuthUserRevokeRoleRequest.newBuilder()
                          .setName("ann")
                          .setRole("root")
                          .build());
        };
  }

  private void put(String key, int bytes) {
    ByteString value = ByteString.copyFrom(new byte[bytes]);
    var unused =
        KVGrpc.newBlockingStub(root)
            .put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(value).build());
  }

  private static void assertEnds(Iterator<?> stream) {
    var end = assertThrows(StatusRuntimeException.class, () -> stream.forEachRemaining(_ -> {}));
    assertNotEquals(Status.Code.DEADLINE_EXCEEDED, end.getStatus().getCode());
  }

  @ParameterizedTest
  @EnumSource
  void aSlowReaderGetsTheRestOfNeitherARangeNorASnapshot(Change change) {
    for (int i = 0; i < 30; i++) {
      put("k" + i, 100_000);
    }
    RangeRequest all =
        RangeRequest.newBuilder().setKey(copyFromUtf8("k")).setRangeEnd(copyFromUtf8("l")).build();
    Iterator<?> range = KVGrpc.newBlockingStub(ann).rangeStream(all);
    Iterator<?> snapshot =
        MaintenanceGrpc.newBlockingStub(ann).snapshot(SnapshotRequest.getDefaultInstance());
    range.next();
    snapshot.next();
    make(change);
    assertEnds(range);
    assertEnds(snapshot);
  }

  @ParameterizedTest
  @EnumSource
  void anObservationEndsWhetherOrNotItsElectionHasALeader(Change change) {
    put("led/1", 1);
    Iterator<?> led = observe("led");
    Iterator<?> vacant = observe("vacant");
    Eventually.until(
        "both wait",
        () ->
            balsa
                .member(0)
                .monitor()
                .scrapeWithoutJvm()
                .matches("(?s).*mvcc_watcher_total 2(\\.0)?\n.*"));
    make(change);
    assertEnds(led);
    assertEnds(vacant);
  }

  private Iterator<?> observe(String election) {
    return ElectionGrpc.newBlockingStub(ann)
        .withDeadlineAfter(TIMEOUT)
        .observe(LeaderRequest.newBuilder().setName(copyFromUtf8(election)).build());
  }

  @Test
  void aNewPasswordEndsTheRenewalsOfALease() throws Exception {
    long lease =
        LeaseGrpc.newBlockingStub(ann)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
            .getID();
    var renewals =
        ClientCalls.blockingBidiStreamingCall(
            ann, LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    renewals.write(renewal);
    renewals.read();
    make(Change.NEW_PASSWORD);
    renewals.write(renewal);
    assertThrows(StatusException.class, renewals::read);
  }
}
