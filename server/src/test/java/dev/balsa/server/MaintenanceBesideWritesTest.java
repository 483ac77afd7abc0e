package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.DefragmentResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.store.MemoryStoreLocation;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.WalConfig;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessSocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A storage engine that frees space as slowly as the test wants: no request waits for it. */
class MaintenanceBesideWritesTest {

  private static final String ENTRANCE = "upkeep-beside-writes";
  private static final int TIMEOUT_SECONDS = 60;
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /** More than there are background threads. */
  private static final int DEFRAGMENTATIONS = 2 + Runtime.getRuntime().availableProcessors();

  private static final Set<String> SLOW = Set.of("defragment", "giveBack");

  private final MemoryBackend backend = new MemoryBackend();
  private final AtomicInteger begun = new AtomicInteger();
  private final CountDownLatch defragmenting = new CountDownLatch(1);
  private final CountDownLatch givingBack = new CountDownLatch(1);
  private final CountDownLatch goOn = new CountDownLatch(1);

  /** Makes the methods that free space block until the test continues. */
  private Object hold(String method) throws InterruptedException {
    if (method.equals("stopMerging")) {
      goOn.countDown();
    }
    if (SLOW.contains(method)) {
      begun.incrementAndGet();
      (method.equals("defragment") ? defragmenting : givingBack).countDown();
      assertTrue(goOn.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
    return null;
  }

  private StoreLocation home() {
    Backend slow = StandIn.of(Backend.class, backend, (method, arguments) -> hold(method));
    Store store = Store.open(slow, StoreConfig.DEFAULT);
    return StandIn.of(
        StoreLocation.class,
        new MemoryStoreLocation(backend),
        (method, arguments) -> {
          if (method.equals("close")) {
            store.close();
          }
          return method.equals("open") ? store : null;
        });
  }

  private BalsaServer start(Path directory) throws IOException {
    BalsaConfig config =
        BalsaConfig.builder().set(MemberSettings.DATA_DIR, directory.toString()).build();
    ServerPlatform platform =
        new ServerPlatform(
            new SystemEnvironment(config.name()),
            home(),
            WalConfig.DEFAULT.withSegmentBytes(1 << 20),
            Optional.empty(),
            Optional.of(new InProcessSocketAddress(ENTRANCE)),
            false,
            Optional.empty());
    return BalsaServer.start(config, platform);
  }

  @Test
  void aServerThatIsClosedDoesNotWaitUntilItsStoreIsDefragmented(@TempDir Path directory)
      throws Exception {
    ManagedChannel channel = InProcessChannelBuilder.forName(ENTRANCE).build();
    try {
      try (BalsaServer server = start(directory)) {
        put(channel, 1);
        var unused =
            MaintenanceGrpc.newFutureStub(channel)
                .defragment(DefragmentRequest.getDefaultInstance());
        assertTrue(defragmenting.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        assertFalse(server.hasEnded());
      }
      assertEquals(0, goOn.getCount(), "the merge was told to end");
    } finally {
      goOn.countDown();
      channel.shutdownNow();
    }
  }

  @Test
  void putsAndReadsAreServedDuringDefragmentationAndSpaceIsReclaimed(@TempDir Path directory)
      throws Exception {
    ManagedChannel channel = InProcessChannelBuilder.forName(ENTRANCE).build();
    try (BalsaServer server = start(directory)) {
      put(channel, 1);
      List<ListenableFuture<DefragmentResponse>> defragmented = new ArrayList<>();
      for (int i = 0; i < DEFRAGMENTATIONS; i++) {
        defragmented.add(
            MaintenanceGrpc.newFutureStub(channel)
                .defragment(DefragmentRequest.getDefaultInstance()));
      }
      assertTrue(defragmenting.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      for (int i = 2; i <= 200; i++) {
        put(channel, i);
      }
      var unused =
          KVGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .compact(CompactionRequest.newBuilder().setRevision(150).setPhysical(true).build());
      put(channel, 201);
      assertEquals(1, begun.get(), "one at a time");
      assertFalse(defragmented.get(0).isDone(), "it waits, and nobody waits for it");
      goOn.countDown();
      for (ListenableFuture<DefragmentResponse> each : defragmented) {
        assertFalse(each.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).hasHeader());
      }
      assertTrue(givingBack.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      assertFalse(server.hasEnded());
    } finally {
      goOn.countDown();
      channel.shutdownNow();
    }
  }

  /** Puts a key, then reads it alone and as part of a range, which is read in the background. */
  private static void put(ManagedChannel channel, int number) {
    ByteString key = ByteString.copyFromUtf8("key");
    ByteString value = ByteString.copyFromUtf8(Integer.toString(number));
    KVGrpc.KVBlockingStub kv =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    var unused = kv.put(PutRequest.newBuilder().setKey(key).setValue(value).build());
    var found = kv.range(RangeRequest.newBuilder().setKey(key).build());
    assertEquals(value, found.getKvs(0).getValue());
    var listed = kv.range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    assertEquals(found.getKvsList(), listed.getKvsList());
  }
}
