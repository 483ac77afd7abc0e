package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.CampaignResponse;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaderKey;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.LockResponse;
import dev.balsa.api.Permission;
import dev.balsa.api.ProclaimRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Calls that wait for a lock or an election longer than their token or their lease lasts. */
class LongWaitTest {

  private static final long TOKEN_LIFE_NANOS = Duration.ofMinutes(6).toNanos();

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  @AutoClose private final ServerFixture server = new ServerFixture();
  private final TestUsers people = new TestUsers(server.channel);

  private static ListenableFuture<LockResponse> lock(Channel user) {
    return LockGrpc.newFutureStub(user).lock(LockRequest.newBuilder().setName(bytes("l")).build());
  }

  private static ListenableFuture<CampaignResponse> campaign(Channel user) {
    return ElectionGrpc.newFutureStub(user)
        .campaign(CampaignRequest.newBuilder().setName(bytes("l")).setValue(bytes("v")).build());
  }

  private static void unlock(Channel user, ByteString key) {
    var unused =
        LockGrpc.newBlockingStub(user).unlock(UnlockRequest.newBuilder().setKey(key).build());
  }

  private static List<KeyValue> keys(Channel user) {
    RangeRequest all =
        RangeRequest.newBuilder().setKey(bytes("l/")).setRangeEnd(bytes("l0")).build();
    return KVGrpc.newBlockingStub(user).range(all).getKvsList();
  }

  private static List<KeyValue> awaitKeys(Channel user, int count) {
    return Eventually.value(count + " keys", () -> keys(user), found -> found.size() == count);
  }

  private Channel member(String name) {
    return people.add(name, Permission.Type.READWRITE, "l/", bytes("l0"));
  }

  @Test
  void aLockIsGrantedToACallThatWaitedLongerThanItsTokenLasts() throws Exception {
    people.enable();
    ByteString held = lock(people.as("root")).get().getKey();
    ListenableFuture<LockResponse> waits = lock(member("eve"));
    awaitKeys(people.as("root"), 2);
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    unlock(people.as("root"), held);
    assertTrue(waits.get().getKey().startsWith(bytes("l/")));
  }

  @Test
  void anElectionIsWonByACallThatWaitedLongerThanItsTokenLasts() throws Exception {
    people.enable();
    ByteString held = campaign(people.as("root")).get().getLeader().getKey();
    ListenableFuture<CampaignResponse> waits = campaign(member("eve"));
    awaitKeys(people.as("root"), 2);
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    unlock(people.as("root"), held);
    assertTrue(waits.get().getLeader().getKey().startsWith(bytes("l/")));
  }

  @Test
  void aClientThatGoesAwayAfterItsTokenExpiredLeavesNoKeyBehind() throws Exception {
    people.enable();
    ByteString held = lock(people.as("root")).get().getKey();
    List<Future<?>> waiting = List.of(lock(member("eve")), campaign(member("ann")));
    awaitKeys(people.as("root"), 3);
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    waiting.forEach(call -> call.cancel(true));
    assertEquals(held, awaitKeys(people.as("root"), 1).get(0).getKey());
  }

  @Test
  void aKeyIsDeletedEvenIfTheLeaderIsLostMeanwhile() throws Exception {
    AtomicInteger lost = new AtomicInteger(1);
    DirectReplica changingLeaders =
        new DirectReplica() {
          @Override
          public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
            if (caller.equals(Caller.SERVER) && lost.getAndDecrement() > 0) {
              reply.done(new CommandOutcome.Failed(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL));
            } else {
              super.propose(kind, body, caller, reply);
            }
          }
        };
    try (ServerFixture fixture = new ServerFixture(changingLeaders, ApiSettings.DEFAULT)) {
      ByteString held = lock(fixture.channel).get().getKey();
      Future<?> waits = lock(fixture.channel);
      awaitKeys(fixture.channel, 2);
      waits.cancel(true);
      assertEquals(held, awaitKeys(fixture.channel, 1).get(0).getKey());
    }
  }

  @Test
  void aUserWhoMayNoLongerReadTheLockDoesNotGetItAndLeavesNoKeyBehind() throws Exception {
    people.enable();
    ByteString held = lock(people.as("root")).get().getKey();
    ListenableFuture<LockResponse> waits = lock(member("eve"));
    awaitKeys(people.as("root"), 2);
    var unused =
        people
            .admin()
            .roleRevokePermission(
                AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole("eve")
                    .setKey(bytes("l/"))
                    .setRangeEnd(bytes("l0"))
                    .build());
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    unlock(people.as("root"), held);
    assertRefused("etcdserver: permission denied", waits);
    awaitKeys(people.as("root"), 0);
  }

  @Test
  void aTokenThatAPasswordChangeRevokedDoesNotGetTheLock() throws Exception {
    people.enable();
    ByteString held = lock(people.as("root")).get().getKey();
    ListenableFuture<LockResponse> waits = lock(member("eve"));
    awaitKeys(people.as("root"), 2);
    var unused =
        people
            .admin()
            .userChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName("eve").setPassword("x").build());
    unlock(people.as("root"), held);
    assertRefused("etcdserver: invalid auth token", waits);
    awaitKeys(people.as("root"), 0);
  }

  private static void assertRefused(String text, Future<?> call) {
    ExecutionException refused = assertThrows(ExecutionException.class, call::get);
    assertTrue(refused.getCause().getMessage().endsWith(text), refused.getCause()::getMessage);
  }

  @Test
  void aStreamStaysUsableAfterItsTokenExpired() throws Exception {
    people.enable();
    Channel eve = member("eve");
    BlockingQueue<WatchResponse> watched = new LinkedBlockingQueue<>();
    BlockingQueue<LeaseKeepAliveResponse> renewed = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> watches = WatchGrpc.newStub(eve).watch(into(watched));
    StreamObserver<LeaseKeepAliveRequest> renewals =
        LeaseGrpc.newStub(eve).leaseKeepAlive(into(renewed));
    for (long age : List.of(0L, TOKEN_LIFE_NANOS)) {
      server.replica.tokensAgedNanos = age;
      watches.onNext(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("l/a")))
              .build());
      assertEquals("", next(watched).getCancelReason());
      renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(7).build());
      assertEquals(7, next(renewed).getID());
    }
    watches.onCompleted();
    renewals.onCompleted();
  }

  @Test
  void aStreamThatKeepsALeaseAliveKeepsItsTokenValid() throws Exception {
    people.enable();
    Channel eve = member("eve");
    long lease =
        LeaseGrpc.newBlockingStub(eve)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build())
            .getID();
    BlockingQueue<LeaseKeepAliveResponse> renewed = new LinkedBlockingQueue<>();
    StreamObserver<LeaseKeepAliveRequest> renewals =
        LeaseGrpc.newStub(eve).leaseKeepAlive(into(renewed));
    renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    assertEquals(3600, next(renewed).getTTL());
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS / 2;
    server.api.tick();
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    assertEquals(List.of(), keys(eve));
    renewals.onCompleted();
  }

  private static <T> T next(BlockingQueue<T> answers) throws InterruptedException {
    T answer = answers.poll(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    return Objects.requireNonNull(answer, "the stream has failed");
  }

  /** Collects the responses of a stream; if it fails, the test gets no response. */
  private static <T> StreamObserver<T> into(BlockingQueue<T> answers) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T answer) {
        answers.add(answer);
      }

      @Override
      public void onError(Throwable t) {}

      @Override
      public void onCompleted() {}
    };
  }

  @Test
  void aCallWhoseLeaseIsRevokedWhileItWaitsDoesNotGetTheLock() throws Exception {
    ByteString held = lock(server.channel).get().getKey();
    ListenableFuture<LockResponse> waits = lock(server.channel);
    for (KeyValue kv : awaitKeys(server.channel, 2)) {
      if (!kv.getKey().equals(held)) {
        var unused =
            LeaseGrpc.newBlockingStub(server.channel)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(kv.getLease()).build());
      }
    }
    unlock(server.channel, held);
    ExecutionException refused = assertThrows(ExecutionException.class, waits::get);
    assertEquals("UNKNOWN: mutex: session is expired", refused.getCause().getMessage());
  }

  @Test
  void aWaitingCallFailsWhenTheServerStops() throws Exception {
    ListenableFuture<LockResponse> waits;
    try (ServerFixture stopping = new ServerFixture()) {
      lock(stopping.channel).get();
      waits = lock(stopping.channel);
      awaitKeys(stopping.channel, 2);
      stopping.port.close();
      ExecutionException refused = assertThrows(ExecutionException.class, waits::get);
      assertEquals("UNAVAILABLE: etcdserver: server stopped", refused.getCause().getMessage());
    }
  }

  @Test
  void aLeaderKeepsItsLeaseIfTheRequestOmitsIt() throws Exception {
    LeaderKey leader = campaign(server.channel).get().getLeader();
    var unused =
        ElectionGrpc.newBlockingStub(server.channel)
            .proclaim(
                ProclaimRequest.newBuilder()
                    .setLeader(leader.toBuilder().clearLease())
                    .setValue(bytes("new"))
                    .build());
    KeyValue proclaimed = keys(server.channel).get(0);
    assertEquals(bytes("new"), proclaimed.getValue());
    assertEquals(leader.getLease(), proclaimed.getLease());
  }

  @Test
  void theServerRenewsTheLeaseThatItMadeForACallWhileTheCallWaits() throws Exception {
    ByteString held = lock(server.channel).get().getKey();
    ListenableFuture<LockResponse> next = lock(server.channel);
    awaitKeys(server.channel, 2);
    ListenableFuture<CampaignResponse> last = campaign(server.channel);
    Set<Long> waiting = new HashSet<>();
    awaitKeys(server.channel, 3).stream()
        .filter(kv -> !kv.getKey().equals(held))
        .forEach(kv -> waiting.add(kv.getLease()));
    server.api.tick();
    assertEquals(waiting, Set.copyOf(server.replica.renewedLeases));

    server.replica.renewedLeases.clear();
    unlock(server.channel, held);
    String owner = next.get().getKey().toStringUtf8();
    long lease = Long.parseLong(owner.substring(2), 16);
    assertEquals(List.of(lease), server.replica.renewedLeases, "its new owner has the full time");
    assertFalse(last.isDone());
  }
}
