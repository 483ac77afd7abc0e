package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.client.engine.connection.Endpoint;
import dev.balsa.client.engine.restore.RestoreDetector;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a lease has regained none of the keys that the client has deleted from queues, as it
 * would in a restore. Renewing it would otherwise keep locks that have no owner.
 */
record ReturnedKeys(RestoreDetector restores, Endpoint server, Lease lease) {

  /** The result is as for {@link RestoreDetector#verify}. */
  CompletableFuture<Void> verify() {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease.id()).setKeys(true).build();
    return lease
        .queueKeys()
        .deleted()
        .thenCompose(
            deleted ->
                deleted.isEmpty() || lease.hasEnded()
                    ? CompletableFuture.completedFuture(null)
                    : restores
                        .read(server, LeaseGrpc.getLeaseTimeToLiveMethod(), request)
                        .thenCompose(found -> confirmDeleted(deleted, found)));
  }

  /** Names are used again, so only its revision tells a key that has returned from a new one. */
  private CompletableFuture<Void> confirmDeleted(
      Map<Bytes, Long> deleted, LeaseTimeToLiveResponse attached) {
    CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);
    for (ByteString key : attached == null ? List.<ByteString>of() : attached.getKeysList()) {
      Long createdUpTo = deleted.get(Bytes.from(key));
      if (createdUpTo != null) {
        RangeRequest request = RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build();
        checked =
            checked
                .thenCompose(done -> restores.read(server, KVGrpc.getRangeMethod(), request))
                .thenAccept(now -> judge(createdUpTo, now));
      }
    }
    return checked;
  }

  private void judge(long createdUpTo, RangeResponse now) {
    if (now != null && now.getKvsCount() > 0 && now.getKvs(0).getCreateRevision() <= createdUpTo) {
      restores.report(
          lease.epoch(),
          "key " + KeyRedaction.of(now.getKvs(0).getKey()) + " is back after its deletion");
    }
  }
}
