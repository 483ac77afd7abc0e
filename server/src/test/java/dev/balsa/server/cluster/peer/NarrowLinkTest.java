package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transfers over a link where they may take longer than every timeout between members. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class NarrowLinkTest {
  private static final long A = PeerTransportTest.A;
  private static final long B = PeerTransportTest.B;
  private static final long TICK_MILLIS = 25;
  private static final int BYTES = 200_000;

  private final BlockingQueue<Boolean> snapshotResults = new LinkedBlockingQueue<>();

  private final AtomicLong readBytes = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final AtomicLong mostOnTheWay = new AtomicLong();
  private volatile boolean refuses;

  private final StubHost a =
      new StubHost(A, 1) {
        @Override
        public void snapshotEnded(long memberId, boolean ok) {
          snapshotResults.add(ok);
        }
      };

  private final StubHost b =
      new StubHost(B, 1) {
        @Override
        public StoreLocation.Incoming receiveSnapshot(Message message, long sizeBytes)
            throws IOException {
          if (refuses) {
            throw new IOException("another snapshot is being received or installed");
          }
          return new Discarded();
        }
      };

  private final SystemEnvironment environment = new SystemEnvironment("test");
  private final Metrics metrics = new Metrics();
  private final PeerTransport from = transport(a);
  private final PeerTransport to = transport(b);
  private PeerPort port;
  private Relay wire;

  private PeerTransport transport(StubHost host) {
    PeerTiming timing = PeerTiming.of(TICK_MILLIS * 1_000_000, 40, 5_000_000_000L);
    PeerTransport transport =
        new PeerTransport(metrics.network, environment, timing, done -> done.accept(true));
    transport.join(host);
    return transport;
  }

  @BeforeEach
  void connect() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    port = PeerPort.open(List.of(address), List.of(), to);
    wire = new Relay(port.addresses().get(0).getPort());
    wire.limit(1 << 30); // makes the relay pass small pieces
    String url = "http://" + wire.endpoint();
    a.members = List.of(new MemberInfo(B, "b", List.of(url), List.of(), false));
    from.setMembers(Members.ofVoters(A, B));
    Eventually.until(
        "a connection",
        () -> {
          from.tick();
          return from.isConnected(B);
        });
    a.unreachable.clear();
  }

  @AfterEach
  void close() {
    wire.close();
    port.close();
    from.close();
    to.close();
    environment.close();
  }

  /** Lets ticks pass until the queue has an element, or the sender has given up a connection. */
  private <T> T await(BlockingQueue<T> queue) throws InterruptedException {
    while (true) {
      from.tick();
      to.tick();
      assertTrue(a.unreachable.isEmpty(), "the sender has closed a connection");
      T next = queue.poll(TICK_MILLIS, TimeUnit.MILLISECONDS);
      if (next != null) {
        return next;
      }
    }
  }

  @Test
  @Tag("extended")
  void aLargeEntryArrivesAlthoughPingsWaitBehindIt() throws InterruptedException {
    wire.throttleRequests(BYTES / 20);
    List<Entry> large = List.of(new Entry(1, 1, EntryType.NORMAL, new byte[BYTES]));
    from.send(List.of(new Message(MessageType.APPEND, A, B, 1, 0, 0, large, 0, false, 0, 7, null)));
    assertEquals(7, await(b.received).context());
  }

  @Test
  @Tag("extended")
  void aLargeEntryArrivesAlthoughTheOtherStreamLosesItsPackets() throws InterruptedException {
    wire.throttleRequests(BYTES / 20);
    List<Entry> large = List.of(new Entry(1, 1, EntryType.NORMAL, new byte[BYTES]));
    from.send(List.of(new Message(MessageType.APPEND, A, B, 1, 0, 0, large, 0, false, 0, 7, null)));
    wire.forgetAllBelow(BYTES / 20); // either stream may have connected first
    while (a.unreachable.poll(TICK_MILLIS, TimeUnit.MILLISECONDS) == null) {
      from.tick();
    }
    a.unreachable.clear();
    assertEquals(7, await(b.received).context());
  }

  @Test
  @Tag("extended")
  void copiesOfAnEntryThatIsOnItsWayDoNotHoldUpTheNextOne() throws InterruptedException {
    wire.hold();
    for (int copy = 1; copy <= 20; copy++) {
      List<Entry> large = List.of(new Entry(1, 1, EntryType.NORMAL, new byte[2 << 20]));
      from.send(
          List.of(new Message(MessageType.APPEND, A, B, 1, 0, 0, large, 0, false, 0, copy, null)));
    }
    List<Entry> next = List.of(new Entry(1, 2, EntryType.NORMAL, new byte[1]));
    from.send(List.of(new Message(MessageType.APPEND, A, B, 1, 1, 1, next, 0, false, 0, 99, null)));
    wire.restore();
    assertEquals(1, await(b.received).context());
    assertEquals(99, await(b.received).context());
    assertEquals(2 << 20, metrics.network.peerSentBytes.labels(Long.toHexString(B)).get(), 1_000);
  }

  @Test
  @Tag("extended")
  void aSnapshotArrivesAlthoughOneOfItsPartsTakesMoreThanHalfAMinute() throws InterruptedException {
    wire.throttleRequests(BYTES / 35);
    assertTrue(sendSnapshot(BYTES));
  }

  @Test
  void aSnapshotThatIsRefusedPutsNoDataOnTheLink() throws InterruptedException {
    refuses = true;
    assertFalse(sendSnapshot(1));
    assertEquals(0, readBytes.get());
  }

  @Test
  void aSnapshotDoesNotQueueUpBeforeTheLink() throws InterruptedException {
    assertTrue(sendSnapshot(1));
    assertEquals(BYTES, writtenBytes.get());
    // Even on a fast link, the window grows only by what has arrived.
    assertTrue(mostOnTheWay.get() < BYTES * 3 / 4, mostOnTheWay + " bytes were on the way");
  }

  private boolean sendSnapshot(int minPartBytes) throws InterruptedException {
    var mark = new SnapshotMetadata(9, 1, Members.ofVoters(A, B));
    from.sendSnapshot(
        new Message(MessageType.SNAPSHOT, A, B, 1, 0, 0, List.of(), 0, false, 0, 0, mark),
        new Zeros(mark, minPartBytes));
    return await(snapshotResults);
  }

  private final class Zeros implements StoreLocation.Outgoing {
    private final SnapshotMetadata mark;
    private final int minPartBytes;

    Zeros(SnapshotMetadata mark, int minPartBytes) {
      this.mark = mark;
      this.minPartBytes = minPartBytes;
    }

    @Override
    public SnapshotMetadata mark() {
      return mark;
    }

    @Override
    public long sizeBytes() {
      return BYTES;
    }

    @Override
    public byte[] next(int maxBytes) {
      int bytes = (int) Math.min(Math.max(minPartBytes, maxBytes), BYTES - readBytes.get());
      mostOnTheWay.accumulateAndGet(readBytes.addAndGet(bytes) - writtenBytes.get(), Math::max);
      return bytes == 0 ? null : new byte[bytes];
    }

    @Override
    public void close() {}
  }

  private final class Discarded implements StoreLocation.Incoming {
    @Override
    public void write(byte[] data) {
      writtenBytes.addAndGet(data.length);
    }

    @Override
    public PreparedStore finish() {
      return null;
    }

    @Override
    public void abort(String reason) {}

    @Override
    public void close() {}
  }
}
