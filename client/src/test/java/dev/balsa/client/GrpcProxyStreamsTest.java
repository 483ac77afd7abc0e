package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Streams through a server that behaves like etcd's gRPC proxy, in virtual time. */
class GrpcProxyStreamsTest {

  private final FakeCluster cluster = new FakeCluster();
  private final BalsaClient client = cluster.client(FakeCluster.URLS[0]).build();
  private final List<String> seen = new ArrayList<>();

  /** The key of each watch at the proxy. */
  private final Map<Long, ByteString> watches = new TreeMap<>();

  private final List<Long> starts = new ArrayList<>();
  private FakeCall<?, ?> stream;
  private long nextId;

  @BeforeEach
  void connect() {
    cluster.scriptedStreams = true;
    cluster.time.pass(1_510);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private Watcher watch(String key) {
    return client
        .watches()
        .listen(
            Watch.key(key),
            batch -> seen.add(key + " got " + batch.events().get(0).kv().keyText()));
  }

  /** Numbers the watches from 0, and answers those that have arrived together in reverse order. */
  private void proxy(long millis) {
    for (long end = cluster.time.now() + millis; cluster.time.now() < end; cluster.time.pass(5)) {
      if (stream != cluster.call("Watch")) {
        stream = cluster.call("Watch");
        watches.clear();
        nextId = 0;
      }
      List<Object> answers = new ArrayList<>();
      for (Object each : stream.takeRequests()) {
        WatchRequest request = (WatchRequest) each;
        assertFalse(request.hasProgressRequest(), "older proxies crash on a progress request");
        if (request.hasCreateRequest()) {
          answers.add(0, create(request.getCreateRequest()));
        } else if (watches.remove(request.getCancelRequest().getWatchId()) != null) {
          answers.add(
              stream.about(request.getCancelRequest().getWatchId()).setCanceled(true).build());
        }
      }
      answers.forEach(stream::respond);
    }
  }

  private Object create(WatchCreateRequest request) {
    if (request.getKey().toStringUtf8().equals("secret")) {
      return stream
          .about(-1)
          .setCreated(true)
          .setCanceled(true)
          .setCancelReason("etcdserver: permission denied")
          .build();
    }
    starts.add(request.getStartRevision());
    watches.put(nextId, request.getKey());
    return stream.about(nextId++).setCreated(true).build();
  }

  private List<String> changeAllKeys() {
    long revision = ++cluster.revision;
    watches.forEach(
        (id, key) -> {
          KeyValue.Builder kv = KeyValue.newBuilder().setKey(key).setModRevision(revision);
          stream.respond(stream.about(id).addEvents(Event.newBuilder().setKv(kv)).build());
        });
    proxy(20);
    return seen;
  }

  @Test
  void eachWatchGetsItsOwnEvents() {
    List.of("a", "b", "c").forEach(this::watch);
    proxy(100);
    assertEquals(List.of("a got a", "b got b", "c got c"), changeAllKeys());
  }

  @Test
  void aWatchAsksForTheRestOfItsBacklogBecauseTheProxyMayDropIt() {
    cluster.revision = 5_000;
    client.watches().listen(Watch.key("a").fromRevision(2), batch -> {});
    proxy(100);
    KeyValue.Builder kv = KeyValue.newBuilder().setKey(watches.get(0L)).setModRevision(1_001);
    stream.respond(stream.about(0).addEvents(Event.newBuilder().setKv(kv)).build());
    proxy(100);
    assertEquals(List.of(2L, 1_002L), starts);
    changeAllKeys();
    assertEquals(List.of(2L, 1_002L), starts);
  }

  @Test
  void aRefusalEndsTheWatchThatItIsFor() {
    watch("a");
    Watcher secret = watch("secret");
    proxy(100);
    assertTrue(secret.ended().isDone());
    assertThrows(NotAllowedException.class, secret.ended()::await);
    assertEquals(List.of("a got a"), changeAllKeys());
  }

  @Test
  void closedWatchesAndChecksLeaveNothingAtTheProxy() {
    watch("a");
    Watcher started = watch("b");
    proxy(100);
    FakeCall<?, ?> first = stream;
    started.close();
    watch("unanswered").close();
    proxy(20_000);
    assertEquals(first, stream);
    assertEquals(List.of(ByteString.copyFromUtf8("a")), List.copyOf(watches.values()));
    assertEquals(List.of("a got a"), changeAllKeys());
  }

  @Test
  void renewalsCountInWhateverOrderTheyAreAnswered() {
    var grants =
        List.of(
            client.leases().grant(Duration.ofSeconds(5)),
            client.leases().grant(Duration.ofSeconds(5)));
    for (int i = 0; i < 100; i++) {
      cluster.time.pass(200);
      for (FakeCall<?, ?> each : List.copyOf(cluster.calls)) {
        List<?> asked = each.is("LeaseKeepAlive") ? each.takeRequests() : List.of();
        for (int last = asked.size() - 1; last >= 0; last--) {
          long id = ((LeaseKeepAliveRequest) asked.get(last)).getID();
          each.respond(LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(5).build());
        }
      }
    }
    assertTrue(grants.stream().allMatch(each -> each.await().isAlive()));
  }
}
