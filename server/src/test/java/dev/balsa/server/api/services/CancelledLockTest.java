package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.CampaignRequest;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server deletes the key of a cancelled call, but never one that a later call relies on. */
@Timeout(60)
class CancelledLockTest {
  private record HeldDelete(Runnable apply, CommandReply reply) {}

  private final BlockingQueue<HeldDelete> deletes = new LinkedBlockingQueue<>();
  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
          if (caller.equals(Caller.SERVER)) {
            deletes.add(new HeldDelete(() -> super.propose(kind, body, caller, reply), reply));
          } else {
            super.propose(kind, body, caller, reply);
          }
        }
      };
  @AutoClose private final ServerFixture server = new ServerFixture(replica, ApiSettings.DEFAULT);

  @BeforeEach
  void oneLeaseHoldsTheLockAndAnotherCancelsItsWait() throws Exception {
    grant(1);
    grant(2);
    lock(1).get();
    Future<?> waits = lock(2);
    awaitKeys(2);
    waits.cancel(true);
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUEST_TOO_MANY_REQUESTS", "NO_LEADER", "TIMEOUT"})
  void theKeyIsDeletedHoweverLongTheTroubleLasts(EtcdError error) throws Exception {
    for (int i = 0; i < 30; i++) {
      deletes.take().reply.done(new CommandOutcome.Failed(error));
      server.api.tick();
    }
    deletes.take().apply.run();
    awaitKeys(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateDeleteSparesWhatTheSameLeaseHasAcquiredSince(boolean campaigns) throws Exception {
    HeldDelete late = deletes.take();
    LockGrpc.newFutureStub(server.channel)
        .unlock(UnlockRequest.newBuilder().setKey(bytes("l/1")).build())
        .get();
    (campaigns ? campaign(2) : lock(2)).get();

    late.apply.run();
    grant(3); // is applied after the delete

    assertEquals(1, keys());
  }

  private void grant(long lease) throws Exception {
    LeaseGrpc.newFutureStub(server.channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build())
        .get();
  }

  private Future<?> lock(long lease) {
    return LockGrpc.newFutureStub(server.channel)
        .lock(LockRequest.newBuilder().setName(bytes("l")).setLease(lease).build());
  }

  private Future<?> campaign(long lease) {
    return ElectionGrpc.newFutureStub(server.channel)
        .campaign(CampaignRequest.newBuilder().setName(bytes("l")).setLease(lease).build());
  }

  private long keys() {
    RangeRequest all =
        RangeRequest.newBuilder().setKey(bytes("l/")).setRangeEnd(bytes("l0")).build();
    return KVGrpc.newBlockingStub(server.channel).range(all).getCount();
  }

  private void awaitKeys(long count) {
    Eventually.equal(count, this::keys);
  }
}
