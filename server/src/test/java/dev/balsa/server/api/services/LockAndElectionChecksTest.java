package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.fails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.CampaignRequest;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaderKey;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.ProclaimRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.ResignRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Writes of elections and locks are checked like those of clients. */
class LockAndElectionChecksTest {

  private static final LeaderKey NO_KEY = LeaderKey.newBuilder().setName(bytes("job")).build();

  @AutoClose private final ServerFixture server = new ServerFixture();
  private final ElectionGrpc.ElectionBlockingStub elections =
      ElectionGrpc.newBlockingStub(server.channel);
  private final LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(server.channel);

  /** Expects etcd's text without its code, as in etcd's lock and election services. */
  private static void refuses(EtcdError expected, Executable call) {
    fails(Status.Code.UNKNOWN, expected.text(), call);
  }

  private long revision() {
    RangeRequest any = RangeRequest.newBuilder().setKey(bytes("a")).build();
    return KVGrpc.newBlockingStub(server.channel).range(any).getHeader().getRevision();
  }

  @Test
  void aLeaderWithoutAKeyStoresNothing() {
    refuses(
        EtcdError.EMPTY_KEY,
        () ->
            elections.proclaim(
                ProclaimRequest.newBuilder().setLeader(NO_KEY).setValue(bytes("v1")).build()));
    refuses(
        EtcdError.EMPTY_KEY,
        () -> elections.resign(ResignRequest.newBuilder().setLeader(NO_KEY).build()));
    refuses(EtcdError.EMPTY_KEY, () -> locks.unlock(UnlockRequest.getDefaultInstance()));
    assertEquals(1, revision());
  }

  @Test
  void rejectsLocksAndCampaignsOverQuota() {
    server.replica.hasRoom = false;
    refuses(
        EtcdError.NO_SPACE,
        () ->
            elections.campaign(
                CampaignRequest.newBuilder().setName(bytes("job")).setLease(5).build()));
    refuses(
        EtcdError.NO_SPACE,
        () -> locks.lock(LockRequest.newBuilder().setName(bytes("job")).build()));
    assertEquals(1, revision());
  }
}
