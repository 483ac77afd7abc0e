package dev.balsa.server.api.recipe;

import static dev.balsa.server.api.recipe.LockModel.nameOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaderKey;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.ResignRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.recipe.LockModel.Phase;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Channel;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Sends the requests of the {@link LockModel}'s clients to etcd, and awaits the effects of each.
 */
final class EtcdLockCalls {
  private static final ByteString NAME = ByteString.copyFromUtf8("l");
  private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total";

  private record OpenCall(Future<?> response, long place) {}

  private final Channel channel;
  private final int port;
  private final boolean campaigns;
  private final Map<String, OpenCall> open = new TreeMap<>();
  private final Map<String, Phase> phases = new TreeMap<>();

  EtcdLockCalls(Channel channel, int port, boolean campaigns) {
    this.channel = channel;
    this.port = port;
    this.campaigns = campaigns;
  }

  /** Returns the state after the events, and leaves etcd empty. */
  LockModel.Visible replay(List<String> events) throws InterruptedException {
    var leases = LeaseGrpc.newBlockingStub(channel);
    for (long id = 1; id <= 2; id++) {
      var unused = leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build());
    }
    phases.clear();
    for (String event : events) {
      run(event);
      settle();
    }
    var result =
        new LockModel.Visible(
            new TreeMap<>(phases), queue().stream().map(KeyValue::getLease).toList());
    for (long id = 1; id <= 2; id++) {
      var unused = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }
    settle();
    return result;
  }

  private void run(String event) {
    String name = event.substring(0, 1);
    if (event.endsWith("calls")) {
      long before = committedIndex();
      Future<?> response = call(leaseOf(name));
      Eventually.until("the call's write", () -> committedIndex() > before);
      open.put(name, new OpenCall(response, placeOf(leaseOf(name))));
      phases.put(name, Phase.OPEN);
    } else if (event.endsWith("is cancelled")) {
      long before = committedIndex();
      open.remove(name).response().cancel(true);
      Eventually.until("the call's delete", () -> committedIndex() > before);
      phases.put(name, Phase.CANCELLED);
    } else if (event.equals(LockModel.WRITE)) {
      var unused =
          KVGrpc.newBlockingStub(channel)
              .put(PutRequest.newBuilder().setKey(nameOf(1)).setLease(1).build());
    } else {
      release(event, event.startsWith("lease 1") ? 1 : 2);
    }
  }

  private Future<?> call(long lease) {
    return campaigns
        ? ElectionGrpc.newFutureStub(channel)
            .campaign(CampaignRequest.newBuilder().setName(NAME).setLease(lease).build())
        : LockGrpc.newFutureStub(channel)
            .lock(LockRequest.newBuilder().setName(NAME).setLease(lease).build());
  }

  private void release(String event, long lease) {
    LeaderKey.Builder key =
        LeaderKey.newBuilder().setName(NAME).setKey(nameOf(lease)).setLease(lease);
    Object unused =
        switch (event) {
          case LockModel.DELETE -> KVGrpc.newBlockingStub(channel).txn(LockModel.RANGE_DELETE);
          case LockModel.RESIGN ->
              ElectionGrpc.newBlockingStub(channel)
                  .resign(ResignRequest.newBuilder().setLeader(key.setRev(placeOf(lease))).build());
          default ->
              LockGrpc.newBlockingStub(channel)
                  .unlock(UnlockRequest.newBuilder().setKey(nameOf(lease)).build());
        };
    phases.replaceAll(
        (name, phase) -> leaseOf(name) == lease && phase == Phase.HOLDS ? Phase.UNLOCKED : phase);
  }

  /** A call ends when no key is older than its place. Each of the others has one watcher. */
  private void settle() throws InterruptedException {
    List<KeyValue> queue = queue();
    for (String name : List.copyOf(open.keySet())) {
      if (queue.isEmpty() || queue.get(0).getCreateRevision() >= open.get(name).place()) {
        boolean isFirst = !queue.isEmpty() && queue.get(0).getLease() == leaseOf(name);
        // etcd also elects a candidate whose key is gone, which would make it a second leader.
        phases.put(name, succeeds(open.remove(name)) && isFirst ? Phase.HOLDS : Phase.FAILED);
      }
    }
    Eventually.equal((long) open.size(), this::watchers);
  }

  private static boolean succeeds(OpenCall call) throws InterruptedException {
    try {
      call.response().get();
      return true;
    } catch (ExecutionException e) {
      assertEquals(EtcdError.SESSION_EXPIRED.text(), Status.fromThrowable(e).getDescription());
      return false;
    }
  }

  private static long leaseOf(String call) {
    return call.equals("C") ? 2 : 1;
  }

  private long placeOf(long lease) {
    return queue().stream()
        .filter(key -> key.getLease() == lease)
        .findAny()
        .orElseThrow()
        .getCreateRevision();
  }

  private List<KeyValue> queue() {
    RangeRequest.Builder all = RangeRequest.newBuilder().setKey(nameOf(1)).setRangeEnd(nameOf(3));
    return KVGrpc.newBlockingStub(channel)
        .range(all.setSortTarget(RangeRequest.SortTarget.CREATE).build())
        .getKvsList();
  }

  private long committedIndex() {
    return MaintenanceGrpc.newBlockingStub(channel)
        .status(StatusRequest.getDefaultInstance())
        .getRaftIndex();
  }

  private long watchers() throws IOException {
    try (InputStream page = URI.create(Ports.url(port) + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(WATCHERS + " "))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(WATCHERS.length())))
          .findAny()
          .orElseThrow();
    }
  }
}
