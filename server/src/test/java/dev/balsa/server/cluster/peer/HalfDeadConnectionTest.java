package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.cluster.Relay;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.MemberInfo;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections on which packets are lost without an error. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class HalfDeadConnectionTest {

  private static final long A = PeerTransportTest.A;
  private static final long B = PeerTransportTest.B;
  private static final int ELECTION_TICKS = 20;
  private static final long TICK_MILLIS = 25;

  /** Election timeouts until a silent connection is given up. */
  private static final int TIMEOUT = 5;

  /** The factor by which a busy machine may exceed the limit. */
  private static final int LENIENCE = 4;

  private final StubHost a = new StubHost(A, 1);
  private final StubHost b = new StubHost(B, 1);
  @AutoClose private final PeerTransport from = transport(a, ELECTION_TICKS);
  @AutoClose private final PeerTransport to = transport(b, ELECTION_TICKS);
  private PeerPort port;
  @AutoClose private Relay wire;
  private final CountDownLatch pace = new CountDownLatch(1);
  private long number;

  private static PeerTransport transport(StubHost host, int electionTicks) {
    PeerTiming timing = PeerTiming.of(TICK_MILLIS * 1_000_000, electionTicks, 5_000_000_000L);
    PeerTransport transport =
        new PeerTransport(
            new Metrics().network,
            new SystemEnvironment("test"),
            timing,
            whenDone -> whenDone.accept(true));
    transport.join(host);
    return transport;
  }

  /** Before the transports are closed, whose threads close its connections. */
  @AfterEach
  void closePort() {
    port.close();
  }

  @BeforeEach
  void connect() throws Exception {
    port =
        PeerPort.open(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)), List.of(), to);
    wire = new Relay(port.addresses().get(0).getPort());
    String url = "http://127.0.0.1:" + wire.port();
    a.members = List.of(new MemberInfo(B, "b", List.of(url), List.of(), false));
    from.setMembers(Members.ofVoters(A, B));
    while (!from.isConnected(B)) {
      pass();
    }
    a.unreachable.clear();
  }

  /** Lets a tick pass. */
  private void pass() throws InterruptedException {
    from.tick();
    assertFalse(pace.await(TICK_MILLIS, TimeUnit.MILLISECONDS));
  }

  private Message message(MessageType type, List<Entry> entries) {
    return new Message(type, A, B, 1, 0, 0, entries, 0, false, 0, ++number, null);
  }

  private int ticksUntilGivenUp() throws InterruptedException {
    int ticks = 0;
    while (a.unreachable.isEmpty()) {
      pass();
      ticks++;
    }
    return ticks;
  }

  @Test
  void closesABlackholedConnectionAfterFiveElectionTimeouts() throws Exception {
    wire.hold();
    int ticks = ticksUntilGivenUp(); // the last answer may still have been in flight
    assertTrue(ticks <= 2 * TIMEOUT * ELECTION_TICKS, "ticks " + ticks);
    assertFalse(from.isConnected(B));
  }

  @Test
  void aMemberThatAnswersThreeElectionTimeoutsLateKeepsItsConnectionAndEveryMessage()
      throws Exception {
    wire.hold();
    from.send(List.of(message(MessageType.HEARTBEAT, List.of())));
    for (int i = 0; i < 3 * ELECTION_TICKS; i++) {
      pass();
    }
    wire.restore();
    assertEquals(number, b.received.take().context());
    assertEquals(0, a.unreachable.size());
    assertTrue(from.isConnected(B));
  }

  @Test
  @Tag("extended")
  void anIdleConnectionStaysOpen() throws Exception {
    for (int i = 0; i < 2 * TIMEOUT * ELECTION_TICKS; i++) {
      pass();
    }
    assertEquals(0, a.unreachable.size());
    assertTrue(from.isConnected(B));
  }

  @Test
  @Tag("extended")
  void afterTheNetworkHasHealedMessagesComeThroughAboutAnElectionTimeoutLater() throws Exception {
    wire.hold();
    ticksUntilGivenUp();
    for (int i = 0; i < 2 * TIMEOUT * ELECTION_TICKS; i++) { // several failed attempts
      pass();
    }
    b.received.clear();
    wire.restore();
    int ticks = 0;
    while (b.received.isEmpty() || !from.isConnected(B)) {
      from.send(List.of(message(MessageType.HEARTBEAT, List.of())));
      pass();
      ticks++;
    }
    assertTrue(ticks <= LENIENCE * ELECTION_TICKS, "ticks " + ticks);
  }

  @Test
  @Tag("extended")
  void afterAFirewallHasForgottenBothConnectionsEntriesDoNotWaitForTheirOwnLongTimeout()
      throws Exception {
    wire.forgetConnections();
    List<Entry> entry = List.of(new Entry(1, 1, EntryType.NORMAL, new byte[1]));
    int ticks = 0;
    while (b.received.isEmpty()) {
      from.send(List.of(message(MessageType.APPEND, entry)));
      pass();
      ticks++;
    }
    assertTrue(ticks <= 3 * TIMEOUT * ELECTION_TICKS, "ticks " + ticks);
  }

  @Test
  void aHandshakeThatTakesSeveralElectionTimeoutsSucceedsInTheEnd() throws Exception {
    int shortTicks = ELECTION_TICKS / 4;
    wire.delayOpening(Duration.ofMillis(shortTicks * TICK_MILLIS * 3));
    try (PeerTransport hasty = transport(a, shortTicks)) {
      hasty.setMembers(Members.ofVoters(A, B));
      while (!hasty.isConnected(B)) {
        hasty.tick();
        assertFalse(pace.await(TICK_MILLIS, TimeUnit.MILLISECONDS));
      }
    }
  }

  @Test
  void messagesFromAnOldConnectionNeverFollowNewerOnes() throws Exception {
    wire.hold();
    from.send(List.of(message(MessageType.HEARTBEAT, List.of())));
    ticksUntilGivenUp();
    wire.restore();
    while (!from.isConnected(B)) {
      pass();
    }
    long before = number;
    b.received.clear();
    for (int i = 0; i < 20; i++) {
      from.send(List.of(message(MessageType.HEARTBEAT, List.of())));
      pass();
    }
    for (Message next = b.received.poll(); next != null; next = b.received.poll()) {
      assertTrue(next.context() > before, "message " + next.context() + " after " + before);
      before = next.context();
    }
  }

  @Test
  void returnsProposalsThatOverflowADeadConnectionAndBoundsMemory() throws Exception {
    wire.hold();
    Entry large = new Entry(0, 0, EntryType.NORMAL, new byte[1 << 20]);
    int sent = 0;
    while (a.undelivered.isEmpty() && sent < 1_000) { // more than the bound in bytes
      from.send(List.of(message(MessageType.PROPOSE, List.of(large))));
      sent++;
    }
    assertTrue(sent < 1_000);
    int refused = a.undelivered.size();
    ticksUntilGivenUp();
    while (a.undelivered.size() == refused) { // messages queued in this member are also returned
      pass();
    }
    assertTrue(a.undelivered.size() <= sent);
  }
}
