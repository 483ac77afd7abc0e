package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WatchServiceTest {

  @AutoClose private final ServerFixture server = new ServerFixture();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(server.channel);
  private final StreamProbe<WatchResponse> probe = new StreamProbe<>();
  private final StreamObserver<WatchRequest> requests =
      WatchGrpc.newStub(server.channel).watch(probe);

  @Test
  void announcesAWatcherWithACompleteHeader() throws Exception {
    create(key("a"));
    WatchResponse created = probe.next();
    ResponseHeader header = DirectReplica.header(1);
    assertEquals(WatchResponse.newBuilder().setHeader(header).setCreated(true).build(), created);
  }

  @Test
  void ignoresARequestWithoutContent() throws Exception {
    requests.onNext(WatchRequest.getDefaultInstance());
    create(key("a"));
    assertTrue(probe.next().getCreated());
  }

  @Test
  void continuesAfterHalfClose() throws Exception {
    create(key("a"));
    probe.next();
    requests.onCompleted();
    put("a", "1");
    assertEquals(1, probe.next().getEventsCount());
    assertFalse(probe.hasEnded());
  }

  @Test
  void fragmentsLargeResponsesOnlyOnRequest() throws Exception {
    ByteString large = ByteString.copyFrom(new byte[900_000]);
    create(key("a").setRangeEnd(bytes("z")).setFragment(true).setStartRevision(2));
    probe.next();
    for (String key : List.of("b", "c", "d")) {
      kv.put(putOf(key, "").setValue(large).build());
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : List.of("b", "c", "d")) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, "1").setPrevKv(true)));
    }
    for (int i = 0; i < 3; i++) {
      probe.next();
    }
    create(key("a").setRangeEnd(bytes("z")).setFragment(true).setPrevKv(true));
    WatchResponse created = probe.next();
    kv.txn(txn.build());
    List<WatchResponse> fragments = new ArrayList<>();
    WatchResponse last;
    do {
      last = probe.next();
      if (last.getWatchId() == created.getWatchId()) {
        fragments.add(last);
      }
    } while (last.getWatchId() != created.getWatchId() || last.getFragment());
    assertEquals(2, fragments.size());
    assertEquals(3, fragments.stream().mapToInt(WatchResponse::getEventsCount).sum());
  }

  @Test
  void aRequireLeaderStreamEndsWithoutALeader() throws Exception {
    StreamProbe<WatchResponse> careful = new StreamProbe<>();
    StreamObserver<WatchRequest> stream = requiringLeader().watch(careful);
    stream.onNext(requestOf(key("a")));
    assertTrue(careful.next().getCreated());
    create(key("a"));
    probe.next();
    server.replica.leaderId = 0;
    server.api.tick();
    server.api.tick();
    assertFalse(careful.hasEnded());
    server.api.tick();
    careful.endsWith(EtcdError.NO_LEADER);
    put("a", "1");
    assertEquals(1, probe.next().getEventsCount());
  }

  @Test
  void aRequireLeaderStreamIsRejectedWithoutALeader() throws Exception {
    server.replica.leaderId = 0;
    StreamProbe<WatchResponse> careful = new StreamProbe<>();
    requiringLeader().watch(careful);
    careful.endsWith(EtcdError.NO_LEADER);
  }

  @Test
  void endsWhenTheServerStops() throws Exception {
    create(key("a"));
    probe.next();
    server.port.close();
    probe.endsWith(EtcdError.STOPPED);
  }

  @Test
  void endsWithAStatusThatClientsResumeAfterWhenTooManyRequestsWait() throws Exception {
    server.replica.full = true;
    create(key("a"));
    assertEquals(Status.Code.UNAVAILABLE, probe.status().getCode());
  }

  @Test
  void endsWhenTheClientCancels() throws Exception {
    create(key("a"));
    probe.next();
    assertEquals(1, server.api.openStreams());
    requests.onError(Status.CANCELLED.asRuntimeException());
    assertEquals(Status.Code.CANCELLED, probe.status().getCode());
    // The next call on the connection is served after the cancellation.
    kv.range(rangeOf("a").build());
    assertEquals(0, server.api.openStreams());
  }

  @Test
  void sendsASeparateResponseToEachWatcherOfAStream() throws Exception {
    int watchers = 300;
    for (int i = 0; i < watchers; i++) {
      create(key("a").setPrevKv(i % 3 == 0));
    }
    for (int i = 0; i < watchers; i++) {
      assertTrue(probe.next().getCreated());
    }
    String small = "small";
    String large = "x".repeat(3_000);
    for (String value : List.of(small, large, small, large)) {
      put("a", value);
    }
    long[] last = new long[watchers];
    Arrays.fill(last, 1);
    for (int i = 0; i < 4 * watchers; ) {
      WatchResponse response = probe.next();
      int id = (int) response.getWatchId();
      for (Event event : response.getEventsList()) {
        assertEquals(++last[id], event.getKv().getModRevision());
        assertEquals(last[id] % 2 == 0 ? small : large, event.getKv().getValue().toStringUtf8());
        assertEquals(id % 3 == 0 && last[id] > 2, event.hasPrevKv());
        i++;
      }
    }
    probe.hasNoMore();
  }

  @Test
  void aClientThatDoesNotReadGetsEverythingLater() throws Exception {
    LinkedBlockingQueue<WatchResponse> received = new LinkedBlockingQueue<>();
    Slow slow = new Slow(received);
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(server.channel).watch(slow);
    slow.outbound.request(1);
    stream.onNext(requestOf(key("a")));
    assertTrue(received.poll(20, TimeUnit.SECONDS).getCreated());
    ByteString large = ByteString.copyFrom(new byte[100_000]);
    for (int i = 0; i < 100; i++) {
      kv.put(putOf("a", "").setValue(large).build());
    }
    slow.outbound.request(Integer.MAX_VALUE);
    long revision = 1;
    while (revision < 101) {
      for (Event event : received.poll(20, TimeUnit.SECONDS).getEventsList()) {
        assertEquals(++revision, event.getKv().getModRevision());
      }
    }
  }

  /** A client that takes messages only on request. */
  private static final class Slow implements ClientResponseObserver<WatchRequest, WatchResponse> {
    private final LinkedBlockingQueue<WatchResponse> received;
    private ClientCallStreamObserver<WatchRequest> outbound;

    Slow(LinkedBlockingQueue<WatchResponse> received) {
      this.received = received;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
      outbound = stream;
      stream.disableAutoRequestWithInitial(0);
    }

    @Override
    public void onNext(WatchResponse message) {
      received.add(message);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  private WatchGrpc.WatchStub requiringLeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return WatchGrpc.newStub(server.channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private void create(WatchCreateRequest.Builder create) {
    requests.onNext(requestOf(create));
  }

  private void put(String key, String value) {
    kv.put(putOf(key, value).build());
  }

  private static WatchRequest requestOf(WatchCreateRequest.Builder create) {
    return WatchRequest.newBuilder().setCreateRequest(create).build();
  }

  private static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(bytes(key));
  }
}
