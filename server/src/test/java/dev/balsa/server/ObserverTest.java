package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static dev.balsa.server.api.services.Calls.withRetries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.Event;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.ObserverMethods;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchProgressRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.server.api.services.StreamProbe;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Non-voting members that serve clients, with real ports, threads and files: member 0 votes, the
 * others observe.
 */
class ObserverTest extends ServerCluster {

  private static final int OBSERVER = 1;
  private static final int SECOND_OBSERVER = 2;

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(ClusterSettings.OBSERVER, true)
        .set(ClientTlsSettings.AUTO_TLS, true)
        .set(
            MemberSettings.LISTEN_CLIENT_URLS,
            List.of(URI.create("http://127.0.0.1:0"), URI.create("https://127.0.0.1:0")))
        .set(MemberSettings.SNAPSHOT_COUNT, 10L)
        .set(MemberSettings.SNAPSHOT_CATCHUP_ENTRIES, 1L);
  }

  private long addObserver(int i) throws Exception {
    MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl(i)).build();
    long id =
        withRetries(
                () ->
                    ClientCalls.blockingUnaryCall(
                        channel(0),
                        ObserverMethods.getMemberAddMethod(),
                        CallOptions.DEFAULT,
                        request))
            .getMember()
            .getID();
    start(i, i == OBSERVER ? config(i, "existing", 0, 1) : config(i, "existing", 0, 1, 2));
    assertTrue(status(i).getIsLearner());
    return id;
  }

  @Test
  void anObserverServesWhatAVoterServesAndCanBecomeOne() throws Exception {
    start(0, config(0, "new", 0));
    long id = addObserver(OBSERVER);
    for (int round = 0; round < 20; round++) {
      put(0, "k", "v" + round);
      assertEquals("v" + round, get(OBSERVER, "k"), "an observer's reads are linearizable");
    }
    long written = put(OBSERVER, "w", "forwarded");
    assertEquals("forwarded", get(0, "w"));
    ManagedChannel secured = overTls(OBSERVER);
    try {
      watchesBeginAtAnyRevision(secured, written);
      largeMessagesComeInFragments(secured);
    } finally {
      secured.shutdownNow();
    }
    leasesLocksAndElectionsAreTheLeaders();
    pagesAndJsonAreThere();
    anotherObserverCatchesUpWithItsSnapshot();
    Channel root = permissionsHold();
    var unused =
        withRetries(
            () ->
                ClusterGrpc.newBlockingStub(root)
                    .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build()));
    assertTrue(KVGrpc.newBlockingStub(root).put(putOf("w", "voted").build()).hasHeader());
    assertFalse(
        MaintenanceGrpc.newBlockingStub(root)
            .status(StatusRequest.getDefaultInstance())
            .getIsLearner());
  }

  private void watchesBeginAtAnyRevision(Channel there, long last) throws Exception {
    StreamProbe<WatchResponse> watch = new StreamProbe<>();
    StreamObserver<WatchRequest> requests = WatchGrpc.newStub(there).watch(watch);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setRangeEnd(ByteString.copyFromUtf8("x"))
                    .setStartRevision(2)
                    .setFragment(true))
            .build());
    assertTrue(watch.next().getCreated());
    List<Long> seen = new ArrayList<>();
    while (seen.isEmpty() || seen.get(seen.size() - 1) < last) {
      for (Event event : watch.next().getEventsList()) {
        seen.add(event.getKv().getModRevision());
      }
    }
    List<Long> all = new ArrayList<>();
    for (long revision = 2; revision <= last; revision++) {
      all.add(revision);
    }
    assertEquals(all, seen);
    requests.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
    WatchResponse progress = watch.next();
    assertEquals(0, progress.getEventsCount());
    assertEquals(last, progress.getHeader().getRevision());
    requests.onCompleted();
  }

  private void largeMessagesComeInFragments(Channel there) throws Exception {
    StreamProbe<WatchResponse> watch = new StreamProbe<>();
    StreamObserver<WatchRequest> requests = WatchGrpc.newStub(there).watch(watch);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes("large"))
                    .setRangeEnd(bytes("largf"))
                    .setFragment(true)
                    .setPrevKv(true))
            .build());
    assertTrue(watch.next().getCreated());
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 3; i++) {
      PutRequest.Builder put =
          putOf("large" + i, "").setValue(ByteString.copyFrom(new byte[450_000]));
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    for (int i = 0; i < 2; i++) { // the second time, each event has the previous value, too
      assertTrue(KVGrpc.newBlockingStub(there).txn(txn.build()).getSucceeded());
    }
    assertEquals(3, watch.next().getEventsCount());
    WatchResponse fragment = watch.next();
    assertTrue(fragment.getFragment());
    int events = fragment.getEventsCount();
    while (fragment.getFragment()) {
      fragment = watch.next();
      events += fragment.getEventsCount();
    }
    assertEquals(3, events);
    requests.onCompleted();
  }

  private void leasesLocksAndElectionsAreTheLeaders() throws Exception {
    Channel there = channel(OBSERVER);
    long lease =
        LeaseGrpc.newBlockingStub(there)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
            .getID();
    StreamProbe<LeaseKeepAliveResponse> renewed = new StreamProbe<>();
    StreamObserver<LeaseKeepAliveRequest> renewals =
        LeaseGrpc.newStub(there).leaseKeepAlive(renewed);
    renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    assertEquals(60, renewed.next().getTTL());
    renewals.onCompleted();
    assertEquals(
        60,
        LeaseGrpc.newBlockingStub(there)
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
            .getGrantedTTL());
    ByteString locked =
        LockGrpc.newBlockingStub(there)
            .lock(LockRequest.newBuilder().setName(bytes("lock")).setLease(lease).build())
            .getKey();
    ByteString elected =
        ElectionGrpc.newBlockingStub(there)
            .campaign(
                CampaignRequest.newBuilder().setName(bytes("election")).setLease(lease).build())
            .getLeader()
            .getKey();
    for (ByteString key : List.of(locked, elected)) {
      assertEquals(
          1,
          KVGrpc.newBlockingStub(channel(0)).range(rangeOf(key.toStringUtf8()).build()).getCount());
    }
  }

  private void pagesAndJsonAreThere() throws Exception {
    String endpoint = server(OBSERVER).endpoint();
    assertEquals(200, HttpCalls.get(endpoint + "/readyz").statusCode());
    assertEquals(200, HttpCalls.get(endpoint + "/health").statusCode());
    String json = HttpCalls.post(endpoint + "/v3/kv/range", "{\"key\":\"dw==\"}", "").body();
    assertTrue(json.contains("\"count\":\"1\""), json);
    String console = HttpCalls.get(endpoint + "/console/").body();
    assertTrue(console.contains("<title>Balsa</title>"), console);
    String tree = HttpCalls.post(endpoint + "/balsa/tree", "{\"contains\":\"dw==\"}", "").body();
    assertTrue(tree.contains("\"key\":\"dw==\""), tree);
  }

  private void anotherObserverCatchesUpWithItsSnapshot() throws Exception {
    long id = addObserver(SECOND_OBSERVER);
    assertEquals("forwarded", get(SECOND_OBSERVER, "w"));
    assertTrue(hasSentItsStore(OBSERVER, id));
    assertFalse(hasSentItsStore(0, id));
  }

  private boolean hasSentItsStore(int from, long to) throws Exception {
    return HttpCalls.get(server(from).endpoint() + "/metrics")
        .body()
        .contains("etcd_network_snapshot_send_success{To=\"" + Long.toHexString(to) + "\"");
  }

  /** Returns root's connection. */
  private Channel permissionsHold() {
    TestUsers people = new TestUsers(channel(OBSERVER));
    Channel root = people.enable();
    people.add("alice", Permission.Type.READWRITE, "a", ByteString.EMPTY);
    KVGrpc.KVBlockingStub hers = KVGrpc.newBlockingStub(people.as("alice"));
    assertTrue(hers.put(putOf("a", "1").build()).hasHeader());
    assertEquals(1, hers.range(rangeOf("a").build()).getCount());
    fails(EtcdError.PERMISSION_DENIED, () -> hers.range(rangeOf("b").build()));
    fails(EtcdError.PERMISSION_DENIED, () -> hers.put(putOf("b", "").build()));
    fails(
        EtcdError.USER_EMPTY,
        () -> KVGrpc.newBlockingStub(channel(OBSERVER)).range(rangeOf("a").build()));
    return root;
  }
}
