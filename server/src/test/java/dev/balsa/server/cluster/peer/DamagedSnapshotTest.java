package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.programs.Eventually;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Store snapshots that arrive damaged or not at all, over a real port. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
final class DamagedSnapshotTest {

  private static final long A = PeerTransportTest.A;
  private static final long B = PeerTransportTest.B;
  private static final byte[] COPY =
      "all that there is".getBytes(java.nio.charset.StandardCharsets.UTF_8);
  private static final Message ANNOUNCED =
      new Message(
          MessageType.SNAPSHOT,
          A,
          B,
          1,
          0,
          0,
          List.of(),
          0,
          false,
          0,
          0,
          new SnapshotMetadata(9, 1, Members.ofVoters(A, B)));

  private final Receiving b = new Receiving();
  private final SystemEnvironment machine = new SystemEnvironment("test");
  private final AtomicLong aheadNanos = new AtomicLong();

  /** The environment, with a clock that can be set forward. */
  private final Environment environment =
      StandIn.of(
          Environment.class, machine, (method, none) -> method.equals("clock") ? clock() : null);

  private final PeerTransport to =
      new PeerTransport(
          new Metrics().network,
          environment,
          PeerTiming.of(20_000_000L, 50, 5_000_000_000L),
          whenDone -> whenDone.accept(true));
  private PeerPort port;
  private ManagedChannel channel;

  /** A member that keeps the snapshots that it receives. */
  private static final class Receiving extends StubHost {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private volatile String aborted;
    private volatile boolean finished;
    private volatile boolean breaks;

    private Receiving() {
      super(B, 1);
    }

    @Override
    public StoreLocation.Incoming receiveSnapshot(Message message, long sizeBytes) {
      written.reset();
      aborted = null;
      return new StoreLocation.Incoming() {
        @Override
        public void write(byte[] data) {
          if (breaks) {
            throw new IllegalStateException("broken on purpose");
          }
          written.writeBytes(data);
        }

        @Override
        public PreparedStore finish() {
          finished = true;
          return null;
        }

        @Override
        public void abort(String reason) {
          aborted = reason;
        }

        @Override
        public void close() {
          // nothing is open
        }
      };
    }
  }

  @BeforeEach
  void open() throws Exception {
    to.join(b);
    port =
        PeerPort.open(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)), List.of(), to);
    PeerEventLoops loops = to.loops();
    channel =
        loops.open(
            URI.create("http://127.0.0.1:" + port.addresses().get(0).getPort()),
            loops.copies(),
            10_000);
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    port.close();
    to.close();
    environment.close();
  }

  private Clock clock() {
    return StandIn.of(
        Clock.class,
        machine.clock(),
        (method, none) ->
            method.equals("nanoTime") ? machine.clock().nanoTime() + aheadNanos.get() : null);
  }

  /** Sends parts unchanged; completes with the status of the call. */
  private CompletableFuture<Status> send(PeerMethods.SnapshotPart... parts) {
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<PeerMethods.SnapshotPart, Pong> call =
        channel.newCall(PeerMethods.SNAPSHOT, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        PeerHandshake.from(new StubHost(A, 1), B).toMetadata());
    call.request(Integer.MAX_VALUE);
    for (PeerMethods.SnapshotPart part : parts) {
      call.sendMessage(part);
    }
    return end;
  }

  private static PeerMethods.SnapshotPart last(byte[] copy) {
    CRC32C checksum = new CRC32C();
    checksum.update(copy);
    return PeerMethods.SnapshotPart.last(checksum);
  }

  private void assertRefused(String reason, PeerMethods.SnapshotPart... parts) {
    Status end = send(parts).join();
    assertEquals(Status.Code.ABORTED, end.getCode());
    assertEquals(reason, end.getDescription());
    assertEquals(reason, b.aborted);
    assertFalse(b.finished);
  }

  @Test
  void rejectsACorruptedSnapshotAndAcceptsTheNext() {
    PeerMethods.SnapshotPart first = PeerMethods.SnapshotPart.first(ANNOUNCED, COPY.length);
    PeerMethods.SnapshotPart good = PeerMethods.SnapshotPart.of(COPY);
    assertRefused(
        "snapshot chunk was corrupted in transit after byte 0",
        first,
        new PeerMethods.SnapshotPart(null, 0, COPY, good.checksum() + 1, false));
    assertRefused(
        "snapshot is incomplete or corrupt: expected 17 bytes, received 0",
        first,
        last(COPY)); // a part is missing
    byte[] other = COPY.clone();
    other[3]++;
    assertRefused(
        "snapshot is incomplete or corrupt: expected 17 bytes, received 17",
        first,
        PeerMethods.SnapshotPart.of(other),
        last(COPY));
    b.breaks = true;
    assertRefused("broken on purpose", first, good, last(COPY));
    b.breaks = false;
    assertEquals(Status.Code.OK, send(first, good, last(COPY)).join().getCode());
    assertTrue(b.finished);
    assertArrayEquals(COPY, b.written.toByteArray());
  }

  @Test
  void abortsAStalledSnapshot() throws Exception {
    CompletableFuture<Status> end =
        send(
            PeerMethods.SnapshotPart.first(ANNOUNCED, COPY.length),
            PeerMethods.SnapshotPart.of(COPY));
    Eventually.value("the whole copy", () -> b.written.size(), seen -> seen >= COPY.length);
    aheadNanos.set(31_000_000_000L);
    Eventually.until(
        "the transfer ends",
        () -> {
          to.tick();
          return end.isDone();
        });
    assertEquals("no data received for 30 s", end.join().getDescription());
    assertEquals("no data received for 30 s", b.aborted);
  }
}
