package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.putOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.SnapshotResponse;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.bolt.BoltCursor;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.ShortageStatus;
import dev.balsa.server.api.transport.ServerFixture;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code Maintenance.Snapshot}: what the client receives, and that nothing stays pinned. */
class SnapshotTest {

  private static final int SHA_BYTES = 32;
  private static final long TIMEOUT_NANOS = 20_000_000_000L;

  @TempDir Path directory;

  @AutoClose private final ServerFixture server = new ServerFixture();
  private final MaintenanceGrpc.MaintenanceBlockingStub maintenance =
      MaintenanceGrpc.newBlockingStub(server.channel);
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(server.channel);

  private void put(String key, int valueBytes) {
    kv.put(putOf(key, "\0".repeat(valueBytes)).build());
  }

  private static SortedMap<String, byte[]> records(BoltFile file, String bucket)
      throws IOException {
    SortedMap<String, byte[]> records = new TreeMap<>();
    BoltCursor cursor = file.cursor(bucket, null);
    while (cursor.next()) {
      records.put(new String(cursor.key(), StandardCharsets.ISO_8859_1), cursor.value());
    }
    return records;
  }

  private static byte[] lastOf(SortedMap<String, byte[]> records) {
    return records.get(records.lastKey());
  }

  @Test
  void theFileComesInBlobsAndThenItsChecksum() throws Exception {
    for (int i = 0; i < 40; i++) {
      put("key" + i, i * 1_000);
    }
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    List<SnapshotResponse> all = new ArrayList<>();
    maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(all::add);
    long total = all.get(0).getRemainingBytes() + all.get(0).getBlob().size();
    for (SnapshotResponse response : all.subList(0, all.size() - 1)) {
      received.writeBytes(response.getBlob().toByteArray());
      assertEquals(total - received.size(), response.getRemainingBytes());
      assertEquals("3.7.0", response.getVersion());
      assertTrue(response.getBlob().size() <= 32 << 10);
    }
    SnapshotResponse last = all.get(all.size() - 1);
    assertEquals(SHA_BYTES, last.getBlob().size());
    assertEquals(0, last.getRemainingBytes());
    assertArrayEquals(
        MessageDigest.getInstance("SHA-256").digest(received.toByteArray()),
        last.getBlob().toByteArray());

    Path path = directory.resolve("snapshot.db");
    Files.write(path, received.toByteArray());
    try (BoltFile file = BoltFile.open(path)) {
      file.check(pages -> {});
      assertEquals(
          List.of(
              "alarm",
              "auth",
              "authRoles",
              "authUsers",
              "cluster",
              "key",
              "lease",
              "members",
              "members_removed",
              "meta"),
          file.buckets());
      assertEquals(40, records(file, "key").size());
      KeyValue newest = KeyValue.parse(lastOf(records(file, "key")));
      assertEquals(39_000, newest.valueLength());
      assertEquals(41, newest.modRevision());
      SortedMap<String, byte[]> meta = records(file, "meta");
      assertEquals(
          List.of("confState", "consistent_index", "storageVersion", "term"),
          List.copyOf(meta.keySet()));
      assertEquals("3.7.0", new String(meta.get("storageVersion"), UTF_8));
    }
  }

  @Test
  @Tag("extended") // the server lets five seconds pass
  void aSnapshotThatIsHeldUpIsNotSilentAndStaysIntact() throws Exception {
    put("key", 100_000);
    CompletableFuture<Void> heard = new CompletableFuture<>();
    server.replica.execute(heard::join);
    server.replica.execute(heard::join); // both background threads are busy
    Iterator<SnapshotResponse> responses =
        maintenance
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .snapshot(SnapshotRequest.getDefaultInstance());
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try {
      SnapshotResponse first = responses.next();
      assertTrue(first.getRemainingBytes() > 0);
      assertEquals(1, first.getBlob().size());
      first.getBlob().writeTo(received);
    } finally {
      heard.complete(null);
    }
    responses.forEachRemaining(next -> received.writeBytes(next.getBlob().toByteArray()));
    ByteArrayOutputStream undisturbed = new ByteArrayOutputStream();
    maintenance
        .snapshot(SnapshotRequest.getDefaultInstance())
        .forEachRemaining(next -> undisturbed.writeBytes(next.getBlob().toByteArray()));
    assertArrayEquals(undisturbed.toByteArray(), received.toByteArray());
  }

  @Test
  void excludesLaterWrites() throws Exception {
    put("before", 1);
    // Much more than the transport buffers, so that the server has not read everything yet.
    for (int i = 0; i < 40; i++) {
      put("large" + i, 1_000_000);
    }
    Iterator<SnapshotResponse> responses =
        maintenance.snapshot(SnapshotRequest.getDefaultInstance());
    Path path = directory.resolve("snapshot.db");
    Files.write(path, responses.next().getBlob().toByteArray());
    put("after", 1);
    put("before", 2);
    while (responses.hasNext()) {
      Files.write(
          path, responses.next().getBlob().toByteArray(), java.nio.file.StandardOpenOption.APPEND);
    }
    try (BoltFile file = BoltFile.open(path)) {
      assertEquals(41, records(file, "key").size());
    }
    awaitNoPins();
  }

  @Test
  @Tag("extended")
  void aThrottledSnapshotIsComplete() throws Exception {
    for (int i = 0; i < 40; i++) {
      put("large" + i, 1_000_000);
    }
    AtomicBoolean done = new AtomicBoolean();
    Thread others =
        new Thread(
            () -> {
              while (!done.get()) {
                put("other", 1);
              }
            },
            "others");
    others.start();
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try {
      maintenance
          .snapshot(SnapshotRequest.getDefaultInstance())
          .forEachRemaining(next -> received.writeBytes(next.getBlob().toByteArray()));
    } finally {
      done.set(true);
      others.join();
    }
    byte[] file = Arrays.copyOf(received.toByteArray(), received.size() - SHA_BYTES);
    assertArrayEquals(
        MessageDigest.getInstance("SHA-256").digest(file),
        Arrays.copyOfRange(received.toByteArray(), file.length, received.size()));
    awaitNoPins();
  }

  @Test
  void aClientThatGoesAwayLeavesNothingBehind() throws Exception {
    for (int i = 0; i < 40; i++) {
      put("large" + i, 1_000_000);
    }
    Context.CancellableContext context = Context.current().withCancellation();
    context.run(
        () -> {
          maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next();
          assertEquals(1, server.replica.openPins.get());
        });
    context.cancel(null);
    awaitNoPins();
  }

  @Test
  void aLearnerServesSnapshots() {
    server.replica.learner = true;
    List<SnapshotResponse> all = new ArrayList<>();
    maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(all::add);
    assertEquals(0, all.get(all.size() - 1).getRemainingBytes());
  }

  @Test
  void reportsAFullBackgroundPoolAndReleasesTheSnapshot() throws Exception {
    put("a", 1);
    server.replica.full = true;
    Calls.fails(
        Status.Code.UNAVAILABLE,
        ShortageStatus.TRY_AGAIN.getDescription(),
        () -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next());
    awaitNoPins();
  }

  @Test
  void aFullHeapEndsTheCallAndReleasesTheSnapshot() {
    server.replica.pinReadFailure = new OutOfMemoryError("planted");
    Iterator<SnapshotResponse> responses =
        maintenance
            .withDeadlineAfter(TIMEOUT_NANOS, TimeUnit.NANOSECONDS)
            .snapshot(SnapshotRequest.getDefaultInstance());
    StatusRuntimeException failure =
        assertThrows(StatusRuntimeException.class, () -> responses.forEachRemaining(next -> {}));
    assertEquals(Status.Code.INTERNAL, failure.getStatus().getCode());
    awaitNoPins();
  }

  private void awaitNoPins() {
    Eventually.equal(0, server.replica.openPins::get);
  }
}
