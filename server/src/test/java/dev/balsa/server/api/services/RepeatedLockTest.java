package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.Permission;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.recipe.CleanUpRetries;
import dev.balsa.server.api.recipe.GrantedKeys;
import dev.balsa.server.api.recipe.QueueAcquisition;
import dev.balsa.server.api.recipe.QueueAcquisition.Place;
import dev.balsa.server.api.recipe.ReplicaCalls;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.watch.WatchSink;
import io.grpc.Channel;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two calls with one lease share a key, in whichever order they arrive and end. */
@Timeout(60)
class RepeatedLockTest {
  private final Semaphore waiters = new Semaphore(0);
  private final Semaphore refusals = new Semaphore(0);
  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public WatchSession openWatch(WatchSink sink, Runnable overloaded) {
          waiters.release();
          return super.openWatch(sink, overloaded);
        }

        @Override
        public EtcdError quotaError(CommandKind kind, byte[] body, long costBytes) {
          EtcdError error = super.quotaError(kind, body, costBytes);
          refusals.release(error == null ? 0 : 1);
          return error;
        }
      };
  @AutoClose private final ServerFixture server = new ServerFixture(replica, ApiSettings.DEFAULT);
  private final TestUsers people = new TestUsers(server.channel);
  private final Channel root = people.enable();
  private final GrantedKeys granted = new GrantedKeys();
  private Credentials eve;
  private QueueAcquisition holder;

  @BeforeEach
  void theFirstLeaseHoldsTheLock() {
    people.add("eve", Permission.Type.READWRITE, "l/", bytes("l0"));
    eve = new Credentials(people.logIn("eve"), null);
    grant(1);
    grant(2);
    holder = enter(newCall(), 1);
  }

  @Test
  void aCancelledCallThatItsRetryHasOvertakenDoesNotReleaseTheLock() {
    enter(newCall(), 2);
    enterCancelled(1);
    assertEquals(List.of("l/1", "l/2"), keys());
  }

  @Test
  void aRetryThatIsCancelledAtOnceGivesUpThePlaceInTheQueue() {
    QueueAcquisition first = enter(newCall(), 2);
    enterCancelled(2);
    first.leave();
    assertEquals(List.of("l/1"), keys());
  }

  @Test
  void theRetryOfADeletedUserLeavesNoKeyBehind() {
    List<QueueAcquisition> calls = List.of(enter(newCall(), 2), enter(newCall(), 2));
    var unused =
        people.admin().userDelete(AuthUserDeleteRequest.newBuilder().setName("eve").build());
    calls.forEach(QueueAcquisition::leave);
    assertEquals(List.of("l/1"), keys());
  }

  @Test
  void aHolderLocksAgainWithoutANewRevisionAndKeepsTheLockIfItCancels() {
    holder.granted();
    long revision = replica.view().revision();
    enter(newCall(), 1);
    enterCancelled(1);
    assertEquals(List.of("l/1"), keys());
    assertEquals(revision, replica.view().revision());
  }

  @Test
  void aFormerHolderTakesANewPlaceAndCanGiveItUp() {
    holder.granted();
    new ReplicaCalls(replica.api(), eve).delete(bytes("l/1")).join();
    QueueAcquisition next = enter(newCall(), 1);
    assertEquals(List.of("l/1"), keys());
    next.leave();
    assertEquals(List.of(), keys());
  }

  @Test
  void anOvertakenCallThatHasWaitedDoesNotReleaseTheLockOfItsRetry() throws InterruptedException {
    CompletableFuture<Place> retry = lock(newCall(), 2);
    QueueAcquisition overtaken = newCall();
    CompletableFuture<Place> unanswered = queueUp(overtaken, 2);
    waiters.acquire(2);
    holder.leave();
    retry.join();
    unanswered.join();

    overtaken.leave();

    assertEquals(List.of("l/2"), keys());
  }

  @Test
  void aCallWhosePlaceWasGivenUpWaitsAtTheLaterPlaceOfItsLease() throws InterruptedException {
    grant(3);
    CompletableFuture<Place> first = lock(newCall(), 2);
    waiters.acquire();
    enterCancelled(2);
    QueueAcquisition rival = enter(newCall(), 3);
    enter(newCall(), 2);
    long laterPlace = replica.view().revision();

    holder.leave();
    waiters.acquire();
    assertFalse(first.isDone());
    rival.leave();

    assertEquals(laterPlace, first.join().createRevision());
    assertEquals(List.of("l/2"), keys());
  }

  @Test
  void aCancelledCallGivesUpAPlaceThatALostMemberHasWrittenSince() {
    QueueAcquisition first = enter(newCall(), 2);
    enter(newCall(), 2);
    first.leave();
    assertEquals(List.of("l/1"), keys());
  }

  @Test
  void aRetryQueuesAgainWhenItsOriginalIsCancelled() throws InterruptedException {
    QueueAcquisition original = enter(newCall(), 2);
    CompletableFuture<Place> retry = lock(newCall(), 2);
    waiters.acquire(2);

    original.leave();
    waiters.acquire(2);
    assertEquals(List.of("l/1", "l/2"), keys());
    holder.leave();

    assertEquals(2, retry.join().leaseId());
  }

  @Test
  void aRetryWhoseLeaseIsRevokedIsToldThatItsSessionHasExpired() {
    enter(newCall(), 2);
    CompletableFuture<Place> retry = lock(newCall(), 2);
    var unused =
        LeaseGrpc.newBlockingStub(root)
            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(2).build());

    assertEquals(
        EtcdError.SESSION_EXPIRED.text(),
        Status.fromThrowable(assertThrows(CompletionException.class, retry::join))
            .getDescription());
  }

  @Test
  void aCallThatHasToWriteItsKeyAgainOutlastsAFullStore() {
    QueueAcquisition call = newCall();
    CompletableFuture<Place> waits = lock(call, 2);
    enter(newCall(), 2);
    replica.hasRoom = false;
    holder.leave();
    Eventually.until(
        "two refusals",
        () -> {
          call.tick(0);
          return refusals.tryAcquire(2) || waits.isDone();
        });

    replica.hasRoom = true;
    Eventually.until(
        "the call ends",
        () -> {
          call.tick(0);
          return waits.isDone();
        });

    assertEquals(2, waits.join().leaseId());
  }

  private static CompletableFuture<Place> queueUp(QueueAcquisition call, long lease) {
    return call.whenFirst(call.enter(lease, () -> ByteString.EMPTY, /* keepsValue= */ true).join());
  }

  private static CompletableFuture<Place> lock(QueueAcquisition call, long lease) {
    return queueUp(call, lease)
        .thenCompose(place -> call.verifyExists(place, EtcdError.SESSION_EXPIRED));
  }

  private QueueAcquisition newCall() {
    return new QueueAcquisition(
        new ReplicaCalls(replica.api(), eve), new CleanUpRetries(), granted, bytes("l"));
  }

  private static QueueAcquisition enter(QueueAcquisition call, long lease) {
    call.enter(lease, () -> ByteString.EMPTY, /* keepsValue= */ true).join();
    return call;
  }

  private void enterCancelled(long lease) {
    QueueAcquisition call = newCall();
    call.leave();
    assertThrows(CompletionException.class, () -> enter(call, lease));
  }

  private void grant(long lease) {
    var unused =
        LeaseGrpc.newBlockingStub(root)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
  }

  private List<String> keys() {
    grant(0); // is applied after the deletes
    return KVGrpc.newBlockingStub(root)
        .range(rangeOf("l/").setRangeEnd(bytes("l0")).build())
        .getKvsList()
        .stream()
        .map(kv -> kv.getKey().toStringUtf8())
        .toList();
  }
}
