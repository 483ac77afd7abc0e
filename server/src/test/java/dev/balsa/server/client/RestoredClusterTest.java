package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.ClusterRestoredException;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Kv;
import dev.balsa.client.Lease;
import dev.balsa.client.MapCache;
import dev.balsa.client.Put;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watch;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client drops what it remembers when its cluster is restored from a backup. Here a second
 * cluster with the same ID and the same first writes stands for the restored one.
 */
class RestoredClusterTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final long LEASE_IN_BACKUP = 7;

  private final List<AutoCloseable> opened = new ArrayList<>();
  private volatile EmbeddedMember serving;

  @AfterEach
  void close() throws Exception {
    for (int i = opened.size() - 1; i >= 0; i--) {
      opened.get(i).close();
    }
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    opened.add(resource);
    return resource;
  }

  private EmbeddedBalsa fromBackup(EmbeddedBalsa.Builder builder) {
    EmbeddedBalsa balsa = closeLater(builder.start());
    balsa.client().kv().put("config/limit", "saved").await();
    ManagedChannel channel = balsa.member(0).channelBuilder().build();
    var unused =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE_IN_BACKUP).setTTL(600).build());
    channel.shutdownNow();
    return balsa;
  }

  private EmbeddedBalsa fromBackup() {
    return fromBackup(EmbeddedBalsa.builder());
  }

  private BalsaClient.Builder clientOf(EmbeddedMember first) {
    serving = first;
    return BalsaClient.builder().endpoints("cluster").channels(name -> serving.channelBuilder());
  }

  private BalsaClient connect() {
    return closeLater(clientOf(fromBackup().member(0)).build());
  }

  private void switchTo(EmbeddedMember next) {
    EmbeddedMember last = serving;
    serving = next;
    last.stop();
  }

  private static BlockingQueue<String> changesOf(KeyRangeCache cache) {
    BlockingQueue<String> changes = new LinkedBlockingQueue<>();
    cache.ready().toCompletableFuture().join();
    cache.listen(
        (key, before, after) ->
            changes.add(key.utf8() + after.map(kv -> "=" + kv.valueText()).orElse(" gone")));
    return changes;
  }

  private static String next(BlockingQueue<String> changes) throws InterruptedException {
    return changes.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void aCacheShowsTheRestoredValuesAndFollowsThem() throws Exception {
    BalsaClient client = connect();
    client.kv().put("config/limit", "lost").await();
    client.kv().put("config/new", "lost").await();
    KeyRangeCache cache = closeLater(KeyRangeCache.follow(client, KeyRange.prefix("config/")));
    BlockingQueue<String> changes = changesOf(cache);
    changes.clear();

    switchTo(fromBackup().member(0));

    assertEquals("config/new gone", next(changes));
    assertEquals("config/limit=saved", next(changes));
    assertEquals(2, cache.revision());
    assertFalse(cache.awaitRevision(3).toCompletableFuture().isDone());
    client.kv().put("config/limit", "later").await();
    assertEquals("config/limit=later", next(changes));
  }

  @Test
  void theCacheOfAMapShowsTheRestoredValuesAndWaitsForNoLostWrite() {
    BalsaClient client = connect();
    SharedMap<String> config = client.kv().map("config/", ValueCodec.text());
    MapCache<String> cache = closeLater(config.cache().await());
    for (String id : List.of("limit", "new", "newer")) {
      config.put(id, "lost").await();
    }
    cache.awaitOwnWrites().await();

    switchTo(fromBackup().member(0));

    Eventually.until("the restore", () -> client.restoresDetected() > 0);
    cache.awaitOwnWrites().await();
    assertEquals(Map.of("limit", "saved"), cache.snapshot());
    config.compute("limit", (id, old) -> old + " again").await();
    cache.awaitOwnWrites().await();
    assertEquals(Map.of("limit", "saved again"), cache.snapshot());
  }

  /** The read of a sync cannot tell the two histories apart; only the watch's check can. */
  @Test
  void aSyncWaitsForTheCheckOfARestoredClusterThatHasReachedTheCachesRevision() throws Exception {
    RequestTap tap = new RequestTap();
    BalsaClient client = closeLater(clientOf(fromBackup().member(0)).interceptors(tap).build());
    SharedMap<String> config = client.kv().map("config/", ValueCodec.text());
    MapCache<String> cache = closeLater(config.cache().await());
    cache.awaitRevision(config.put("limit", "lost").await()).await();
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/limit", "of the same revision").await();
    BlockingQueue<Runnable> delayed = tap.delayNextWatch();

    switchTo(restored.member(0));

    Runnable resume = delayed.take();
    var synced = cache.sync().thenApply(done -> cache.snapshot());
    resume.run();
    assertEquals(Map.of("limit", "of the same revision"), synced.toCompletableFuture().get());
  }

  @Test
  void theListenerOfAMapGetsEachRecordThatDiffersOnceAndThenFollows() throws Exception {
    SharedMap<String> config = connect().kv().map("config/", ValueCodec.text());
    EmbeddedBalsa restored = fromBackup();
    config.put("mode", "lost").await();
    restored.client().kv().put("config/mode", "of the same revision").await();
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    closeLater(config.listenSkippingUnreadable((id, now) -> heard.add(id + "=" + now.orElse(null))))
        .started()
        .await();
    config.put("new", "lost").await();
    assertEquals("new=lost", next(heard));

    switchTo(restored.member(0));

    assertEquals("new=null", next(heard));
    assertEquals("mode=of the same revision", next(heard));
    config.put("limit", "later").await();
    assertEquals("limit=later", next(heard));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 2_000})
  void anUpdateOfAMapLosesNoWriteThatHasTheRevisionOfTheValueThatItHasRead(int addedBytes) {
    String added = "+".repeat(addedBytes);
    SharedMap<String> config = connect().kv().map("config/", ValueCodec.text());
    config.put("limit", "lost").await();
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/limit", "newer").await();
    BinaryOperator<String> update =
        (id, old) -> {
          if (old.equals("lost")) {
            switchTo(restored.member(0));
          }
          return old + added;
        };

    assertEquals("newer" + added, config.compute("limit", update).await());
  }

  @Test
  void theCacheOfAMapLoadsAgainAlthoughTheHeapIsFullWhenItsWatchEnds() {
    FullHeapInOnEnd heap = new FullHeapInOnEnd();
    BalsaClient.Builder builder = clientOf(fromBackup().member(0));
    heap.applyTo(builder);
    SharedMap<String> config = closeLater(builder.build()).kv().map("config/", ValueCodec.text());
    MapCache<String> cache = closeLater(config.cache().await());
    config.put("limit", "lost").await();
    cache.awaitOwnWrites().await();

    switchTo(fromBackup().member(0));

    Eventually.equal(Map.of("limit", "saved"), cache::snapshot);
    assertFalse(heap.full.get());
  }

  @Test
  void aWatchEndsEvenIfTheRestoredClusterHasPassedItsRevision() {
    BalsaClient client = connect();
    Recorder seen = Recorder.of(client, Watch.prefix("config/"));
    client.kv().put("config/limit", "lost").await();
    seen.awaitChanges(1);
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/limit", "missed").await();
    restored.client().kv().put("config/other", "from another history").await();

    switchTo(restored.member(0));

    assertInstanceOf(ClusterRestoredException.class, seen.awaitEnd());
    assertEquals(List.of("config/limit=lost"), seen.changes());
  }

  @Test
  void aRestoreIsNoticedAlthoughTheLastRevisionThatTheClientSawIsCompacted() {
    BalsaClient client = connect();
    client.kv().put("config/limit", "lost").await();
    client.kv().get("config/limit").await();
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/other", "missed").await();
    restored.client().kv().put("config/other", "missed, too").await();
    restored.client().kv().compact(4).await();

    switchTo(restored.member(0));

    client.kv().get("config/other").await();
    Recorder seen = Recorder.of(client, Watch.prefix("config/"));
    restored.client().kv().put("config/other", "later").await();
    assertEquals(List.of("config/other=later"), seen.awaitChanges(1));
    assertEquals(1, client.restoresDetected());
  }

  @Test
  void aWatchEndsIfItLastSawTheDeletionOfAKeyThatTheRestoredClusterNeverHad() {
    BalsaClient client = connect();
    Recorder seen = Recorder.of(client, Watch.prefix("config/"));
    client.kv().put("config/new", "lost").await();
    client.kv().delete("config/new").await();
    seen.awaitChanges(2);
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/limit", "missed").await();
    restored.client().kv().put("config/other", "missed").await();

    switchTo(restored.member(0));

    assertInstanceOf(ClusterRestoredException.class, seen.awaitEnd());
  }

  @Test
  void aRestoreIsNoticedAfterAnEarlierLossOfContactThatNoStreamHasChecked() {
    BalsaClient client = connect();
    client.kv().get("config/limit").await();
    switchTo(fromBackup().member(0));
    client.kv().put(Put.of("config/new", "lost").idempotent()).await();
    client.kv().get("config/new").await();
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/other", "missed").await();
    restored.client().kv().put("config/other", "missed, too").await();

    switchTo(restored.member(0));

    client.kv().get("config/other").await();
    Recorder seen = Recorder.of(client, Watch.prefix("config/"));
    restored.client().kv().put("config/other", "later").await();
    assertEquals(List.of("config/other=later"), seen.awaitChanges(1));
    assertEquals(1, client.restoresDetected());
  }

  /** A connection to a machine that has vanished looks sound for a while. */
  @Test
  void aRestoreIsNoticedAlthoughTheClientWasNeverWithoutAConnection() {
    EmbeddedMember original = fromBackup().member(0);
    EmbeddedBalsa restored = fromBackup();
    restored.client().kv().put("config/other", "missed").await();
    restored.client().kv().put("config/other", "missed, too").await();
    BalsaClient client = closeLater(clientOf(original).build());
    client.kv().put("config/new", "lost").await();
    client.kv().get("config/new").await();

    serving = restored.member(0);
    client.setEndpoints(List.of("cluster", "restored"));
    client.maintenance().status("restored").await();
    client.setEndpoints(List.of("restored"));

    client.kv().get("config/other").await();
    Recorder seen = Recorder.of(client, Watch.prefix("config/"));
    restored.client().kv().put("config/other", "later").await();
    assertEquals(List.of("config/other=later"), seen.awaitChanges(1));
    assertEquals(1, client.restoresDetected());
  }

  /** A key beside the queue makes the client read the queue's values at a fixed revision. */
  @Test
  void aReadOfTheLeaderThatARestoreInterruptsStartsOver() {
    EmbeddedBalsa original = fromBackup();
    original.client().kv().put("election/state", "lost").await();
    Lease lease = original.client().leases().keep(LEASE_IN_BACKUP).await();
    original.client().elections().campaign("election", lease, "lost").await();
    EmbeddedMember restored = fromBackup().member(0);
    ManagedChannel afterRestore = restored.channelBuilder().build();
    closeLater(afterRestore::shutdownNow);
    AtomicInteger calls = new AtomicInteger();
    ClientInterceptor restoring =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            boolean reads = method.getFullMethodName().startsWith("etcdserverpb.KV/");
            boolean late = reads && calls.incrementAndGet() > 2;
            return (late ? afterRestore : next).newCall(method, options);
          }
        };
    BalsaClient client = closeLater(clientOf(original.member(0)).interceptors(restoring).build());

    assertEquals(Optional.empty(), client.elections().leader("election").await());
  }

  @Test
  void aWatchEndsInAClusterWithAnotherId() {
    Recorder seen = Recorder.of(connect(), Watch.prefix("config/"));

    switchTo(fromBackup(EmbeddedBalsa.builder().flag("initial-cluster-token", "new")).member(0));

    assertTrue(seen.awaitEnd().getMessage().contains("cluster ID"));
  }

  @Test
  void aLockIsLostEvenIfTheBackupHasItsLease() {
    BalsaClient client = connect();
    Lease lease = client.leases().keep(LEASE_IN_BACKUP).await();
    HeldLock lock = client.locks().acquire("job", lease).await();
    // A short lease makes the client renew soon.
    closeLater(client.leases().grant(Duration.ofSeconds(5)).await());

    switchTo(fromBackup().member(0));

    assertInstanceOf(ClusterRestoredException.class, lock.lost().await(TIMEOUT).getCause());
  }

  /** The last change that the client saw is compacted, so only the lock's key shows the restore. */
  @ParameterizedTest
  @ValueSource(strings = {"", "tenant/"})
  void aReleasedLockThatTheBackupHasIsNotKeptAlive(String namespace) {
    BalsaClient client = connect();
    BalsaClient locking = closeLater(clientOf(serving).namespace(namespace).build());
    Lease lease = client.leases().keep(LEASE_IN_BACKUP).await();
    HeldLock lock = locking.locks().acquire("job", lease).await();
    EmbeddedBalsa restored = fromBackup();
    Kv other = restored.client().kv();
    other.put(Put.of(namespace + lock.key().utf8(), "").withLease(lease)).await();
    lock.unlock().await();
    client.kv().put("config/new", "lost").await();
    client.kv().get("config/new").await();
    for (int i = 0; i < 3; i++) {
      other.put("config/other", "missed").await();
    }
    other.compact(6).await();
    closeLater(client.leases().grant(Duration.ofSeconds(5)).await()); // renewed soon

    switchTo(restored.member(0));

    assertInstanceOf(ClusterRestoredException.class, lease.lost().await(TIMEOUT).getCause());
  }

  @Test
  void operationsStartedAfterTheRestoreAreNotAffected() {
    BalsaClient client = connect();
    client.kv().put("config/limit", "lost").await();
    client.kv().put("config/limit", "lost, too").await();
    switchTo(fromBackup().member(0));

    Lease lease = client.leases().grant(Duration.ofMinutes(10)).await();
    Recorder seen = Recorder.of(client, Watch.prefix("config/").fromRevision(3));
    lease.put("config/limit", "later").await();

    assertEquals(List.of("config/limit=later"), seen.awaitChanges(1));
    assertTrue(lease.isAlive());
    assertEquals(1, client.restoresDetected());
  }

  @Test
  void aClientLogsInAgainAlthoughItsTokenIsFromTheLostPartOfTheLog() {
    EmbeddedBalsa original = secured(fromBackup(), 20);
    List<Status.Code> results = new CopyOnWriteArrayList<>();
    BalsaClient client =
        closeLater(
            clientOf(original.member(0))
                .user("root", "secret")
                .interceptors(recording(results))
                .build());
    client.kv().get("config/limit").await();

    switchTo(secured(fromBackup(), 0).member(0));

    assertEquals("saved", client.kv().get("config/limit").await().orElseThrow().valueText());
    // Only the check of the old token is refused; etcd would let a request with it wait for ever.
    assertEquals(1, Collections.frequency(results, Status.Code.UNAUTHENTICATED), results::toString);
  }

  private static ClientInterceptor recording(List<Status.Code> results) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientStreamTracer tracer =
            new ClientStreamTracer() {
              @Override
              public void streamClosed(Status status) {
                results.add(status.getCode());
              }
            };
        return next.newCall(
            method,
            options.withStreamTracerFactory(
                new ClientStreamTracer.Factory() {
                  @Override
                  public ClientStreamTracer newClientStreamTracer(
                      ClientStreamTracer.StreamInfo info, Metadata headers) {
                    return tracer;
                  }
                }));
      }
    };
  }

  private static EmbeddedBalsa secured(EmbeddedBalsa balsa, int writes) {
    BalsaClient admin = balsa.client();
    for (int i = 0; i < writes; i++) {
      admin.kv().put("config/limit", "lost").await();
    }
    admin.auth().addUser("root", "secret").await();
    admin.auth().addRole("root").await();
    admin.auth().grantRole("root", "root").await();
    admin.auth().enable().await();
    return balsa;
  }

  @Test
  void aLaggingMemberIsNotMistakenForARestoredCluster() throws Exception {
    EmbeddedBalsa balsa = closeLater(EmbeddedBalsa.builder().members(3).breakable().start());
    List<EmbeddedMember> followers = new ArrayList<>(balsa.members());
    balsa.client().kv().put("config/limit", "old").await();
    followers.remove(Eventually.present("a leader", balsa::leader));
    BalsaClient client = closeLater(clientOf(followers.get(0)).requireLeader(false).build());
    Recorder seen = Recorder.of(client, Watch.prefix("config/"));
    balsa.faults().isolate(followers.get(1));
    client.kv().put("config/limit", "new").await();
    seen.awaitChanges(1);

    switchTo(followers.get(1));
    seen.awaitDisconnect();
    var stale = client.kv().get(Get.key("config/limit").serializable()).await();
    assertTrue(stale.revision() < seen.revisions().get(0));
    balsa.faults().heal();
    client.kv().put(Put.of("config/limit", "newest").idempotent()).await();

    assertEquals("config/limit=newest", seen.awaitChanges(2).get(1));
    assertEquals(0, client.restoresDetected());
  }

  @Test
  @Tag("extended")
  @Timeout(120)
  void aJobRepeatsTheRunsSinceTheBackupAndSaysSo() throws Exception {
    BalsaClient client = connect();
    EmbeddedBalsa restored = fromBackup();
    String record = "after=2020-01-01T00:00:00Z due=2020-01-02T00:00:00Z attempts=0";
    client.kv().put("job/#job/record", record).await();
    restored.client().kv().put("job/#job/record", record).await();
    BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
    closeLater(ScheduledJob.builder(client, "job", after -> null).start(runs::add));
    JobRun first = runs.take();
    assertFalse(first.isRepeat());

    switchTo(restored.member(0));

    JobRun second = runs.take();
    assertEquals(first.due(), second.due());
    assertTrue(second.isRepeat());
  }

  @Test
  @Timeout(120)
  void aRunCannotWriteToABackupFromBeforeItBeganEvenIfThatHasItsLeader() throws Exception {
    BalsaClient client = connect();
    BalsaClient restored = fromBackup().client();
    String record = "after=2020-01-01T00:00:00Z due=2020-01-02T00:00:00Z attempts=0";
    client.kv().put("job/#job/record", record).await();
    restored.kv().put("job/#job/record", record).await();
    BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
    closeLater(ScheduledJob.builder(client, "job", after -> null).start(runs::add));
    JobRun run = runs.take();
    Bytes leader = client.elections().leader("job/#job/leader").await().orElseThrow().key();
    assertEquals(run.fence(), restored.kv().put(Put.of(leader, Bytes.of(""))).await().revision());

    assertFalse(restored.kv().commit(Txn.when(run.held())).await().succeeded());
  }
}
