package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.HashKv;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 1, unit = TimeUnit.MINUTES)
class PeerTransportTest {

  private static final long CLUSTER = 0xc1;
  private static final PeerTiming TIMING = PeerTiming.of(20_000_000L, 50, 5_000_000_000L);
  static final long A = 0xa;
  static final long B = 0xb;

  private final List<AutoCloseable> open = new ArrayList<>();

  private final StubHost a = new StubHost(A, CLUSTER);
  private final StubHost b = new StubHost(B, CLUSTER);
  private final PeerTransport from = join(a);
  private final PeerTransport to = join(b);

  private PeerTransport join(StubHost host) {
    return join(host, TIMING);
  }

  private PeerTransport join(StubHost host, PeerTiming timing) {
    PeerTransport transport = withoutMember(timing);
    transport.join(host);
    return transport;
  }

  private PeerTransport withoutMember(PeerTiming timing) {
    Environment environment = new SystemEnvironment("test");
    open.add(environment);
    PeerTransport transport =
        new PeerTransport(
            new Metrics().network, environment, timing, whenDone -> whenDone.accept(true));
    open.add(0, transport);
    return transport;
  }

  private PeerPort listen(PeerTransport transport, int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    PeerPort opened = PeerPort.open(List.of(address), List.of(), transport);
    open.add(0, opened);
    return opened;
  }

  private static String url(PeerPort port) {
    return "http://127.0.0.1:" + port.addresses().get(0).getPort();
  }

  private static void introduce(StubHost host, PeerTransport transport, PeerPort port) {
    introduce(host, transport, port.addresses().get(0).getPort());
  }

  private static void introduce(StubHost host, PeerTransport transport, int port) {
    String url = "http://127.0.0.1:" + port;
    host.members = List.of(new MemberInfo(B, "b", List.of(url), List.of(), false));
    transport.setMembers(Members.ofVoters(A, B));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private static Message message(MessageType type, long number, List<Entry> entries) {
    return new Message(type, A, B, 1, 0, 0, entries, 0, false, 0, number, null);
  }

  private static Message heartbeat(long number) {
    return message(MessageType.HEARTBEAT, number, List.of());
  }

  /** Sends messages until one arrives, as consensus does. */
  private static Message knock(PeerTransport from, StubHost to) throws InterruptedException {
    Message arrived = null;
    while (arrived == null) {
      from.tick();
      from.send(List.of(heartbeat(0)));
      arrived = to.received.poll(20, TimeUnit.MILLISECONDS);
    }
    return arrived;
  }

  @Test
  void deliversMessagesInOrderOnBothStreams() throws Exception {
    introduce(a, from, listen(to, 0));
    knock(from, b);
    while (!from.isConnected(B)) {
      from.tick();
      assertEquals(MessageType.HEARTBEAT, knock(from, b).type());
    }
    List<Message> appends = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      Entry entry = new Entry(1, i, EntryType.NORMAL, new byte[100_000 * (i % 4)]);
      appends.add(message(MessageType.APPEND, i, List.of(entry)));
    }
    from.send(appends);
    List<Message> arrived = new ArrayList<>();
    while (arrived.size() < appends.size()) {
      Message next = b.received.take();
      if (next.type() == MessageType.APPEND) {
        arrived.add(next);
      }
    }
    assertEquals(appends, arrived);
  }

  @Test
  void rejectsAForeignPeerBeforeItsFirstMessage() throws Exception {
    StubHost stranger = new StubHost(A, CLUSTER + 1);
    PeerTransport strangers = join(stranger);
    introduce(stranger, strangers, listen(to, 0));
    assertEquals(B, stranger.unreachable.take());
    for (int i = 0; i < 20; i++) {
      strangers.tick();
      strangers.send(List.of(heartbeat(i)));
    }
    assertEquals(B, stranger.unreachable.take());
    assertTrue(b.received.isEmpty());
    assertFalse(strangers.isConnected(B));
    assertEquals(
        "this member belongs to cluster %x; the peer is member %x of cluster %x"
            .formatted(CLUSTER + 1, B, CLUSTER),
        strangers.refusal(B));
  }

  @Test
  void usesReverseConnectionsUntilThePeerCanBeDialled() throws Exception {
    PeerTiming quick = PeerTiming.of(20_000_000L, 10, 5_000_000_000L);
    PeerTransport from = join(a, quick);
    PeerTransport to = join(b, quick);
    PeerPort portOfA = listen(from, 0);
    Relay firewall = new Relay(listen(to, 0).addresses().get(0).getPort());
    open.add(0, firewall);
    firewall.cut();
    introduce(a, from, firewall.port());
    assertReachedOverItsOwnConnections(from, to, portOfA);
    firewall.restore();
    while (!to.inboundStreams().isDialledBy(A) || !from.isConnected(B)) {
      knock(from, b);
    }
  }

  @Test
  void reachesAPeerWhoseAddressPointsToAnotherMember() throws Exception {
    PeerTiming quick = PeerTiming.of(20_000_000L, 10, 5_000_000_000L);
    PeerTransport from = join(a, quick);
    PeerTransport to = join(b, quick);
    PeerPort portOfA = listen(from, 0);
    listen(to, 0);
    introduce(a, from, portOfA); // as if both members advertised the same address
    assertReachedOverItsOwnConnections(from, to, portOfA);
  }

  private void assertReachedOverItsOwnConnections(
      PeerTransport from, PeerTransport to, PeerPort portOfA) throws InterruptedException {
    b.members = List.of(new MemberInfo(A, "a", List.of(url(portOfA)), List.of(), false));
    to.setMembers(Members.ofVoters(A, B));
    while (!from.isConnected(B)) {
      to.tick();
      from.tick();
      b.received.poll(20, TimeUnit.MILLISECONDS);
    }
    assertEquals(MessageType.HEARTBEAT, knock(from, b).type());
    assertTrue(to.canReceiveFrom(A));
    assertFalse(to.inboundStreams().isDialledBy(A));
  }

  @Test
  void aSecondProcessWithTheSameDataIsRefusedAndNamedOnceWhileTheFirstIsThere() throws Exception {
    PeerPort port = listen(to, 0);
    introduce(a, from, port);
    awaitConnected(from, b);
    StubHost copy = new StubHost(A, CLUSTER);
    PeerTransport second = join(copy);
    try (LogTap log = new LogTap("dev.balsa.server.cluster.peer")) {
      introduce(copy, second, port);
      while (second.refusal(B).isEmpty()) {
        second.tick();
        knock(from, b);
      }
      for (int again = 0; again < 100; again++) {
        second.tick();
        knock(from, b);
      }
      List<String> lines =
          log.lines.stream()
              .filter(line -> line.matches(".*(a second|another) process.*"))
              .toList();
      assertEquals(2, lines.size(), () -> "one line on each side: " + String.join("\n", lines));
    }
    assertTrue(
        second.refusal(B).startsWith("another process with the same member ID"), second.refusal(B));
    assertTrue(from.isConnected(B));
    from.close();
    while (!second.isConnected(B)) {
      knock(second, b);
    }
  }

  @Test
  void reportsABrokenConnectionAndReconnects() throws Exception {
    PeerPort port = listen(to, 0);
    introduce(a, from, port);
    knock(from, b);
    port.close();
    assertEquals(B, a.unreachable.take());
    b.received.clear();
    listen(to, portOf(a));
    assertEquals(MessageType.HEARTBEAT, knock(from, b).type());
  }

  @Test
  void reportsOnceThatAPeerStoppedListening() throws Exception {
    PeerPort port = listen(to, 0);
    introduce(a, from, port);
    while (!from.isConnected(B)) {
      knock(from, b);
    }
    a.unreachable.clear();
    port.close();
    assertEquals(B, a.unreachable.take()); // both streams, before any tick: no timeout
    assertEquals(B, a.unreachable.take());
    assertEquals(B, tickUntilReportedGone(from, a));
    tryInVain();
    assertTrue(a.gone.isEmpty());
  }

  /** Makes four failed attempts to reach the other member. */
  private void tryInVain() throws InterruptedException {
    for (int attempts = 0; attempts < 4; attempts++) {
      a.unreachable.clear();
      while (a.unreachable.poll(20, TimeUnit.MILLISECONDS) == null) {
        from.tick();
      }
    }
  }

  private static long tickUntilReportedGone(PeerTransport from, StubHost to)
      throws InterruptedException {
    Long gone = null;
    while (gone == null) {
      from.tick();
      gone = to.gone.poll(20, TimeUnit.MILLISECONDS);
    }
    return gone;
  }

  @Test
  void doesNotReportAPeerAsGoneIfItNeverConnectedOrReconnectedAtOnce() throws Exception {
    PeerPort port = listen(to, 0);
    int unusedPort = port.addresses().get(0).getPort();
    port.close(); // before the first connection, which introduce() opens
    introduce(a, from, unusedPort);
    tryInVain();
    assertTrue(a.gone.isEmpty());
    PeerPort second = listen(to, portOf(a));
    while (!from.isConnected(B)) {
      knock(from, b);
    }
    second.close();
    listen(to, portOf(a)); // no attempt since: the backoff is counted in ticks
    b.received.clear();
    knock(from, b);
    assertTrue(a.gone.isEmpty());
  }

  @Test
  void reportsAPeerAsGoneIfAProcessThatIsStillStartingHasItsPort() throws Exception {
    PeerPort port = listen(to, 0);
    introduce(a, from, port);
    while (!from.isConnected(B)) {
      knock(from, b);
    }
    port.close();
    listen(withoutMember(TIMING), portOf(a)); // no attempt since: the backoff is counted in ticks
    tryInVain();
    tryInVain();
    assertEquals(B, a.gone.poll());
  }

  @Test
  void aMemberThatMovesIsFollowedToItsNewAddress() throws Exception {
    PeerPort old = listen(to, 0);
    introduce(a, from, old);
    knock(from, b);
    old.close();
    PeerPort moved = listen(to, 0);
    introduce(a, from, moved);
    b.received.clear();
    assertEquals(MessageType.HEARTBEAT, knock(from, b).type());
    assertEquals(moved.addresses().get(0).getPort(), portOf(a));
    awaitConnected(from, b);
    assertEquals(1, known(from));
    assertEquals(1, active(from));
    a.members = List.of();
    from.setMembers(Members.ofVoters(A));
    assertEquals(0, known(from));
    assertEquals(0, active(from));
  }

  private static void awaitConnected(PeerTransport from, StubHost to) throws InterruptedException {
    while (!from.isConnected(B) || active(from) == 0) {
      knock(from, to);
    }
  }

  private static double known(PeerTransport at) {
    return at.metrics().knownPeers.labels("a", "b").get();
  }

  private static double active(PeerTransport at) {
    return at.metrics().activePeers.labels("a", "b").get();
  }

  @Test
  void countsAPeerOnceIfItConnectedBeforeItsMembershipWasKnown() throws Exception {
    PeerPort port = listen(to, 0);
    String url = url(port);
    from.learn(new PeerHandshake(PeerHandshake.PROTOCOL, CLUSTER, B, A, List.of(url)));
    awaitConnected(from, b);
    assertEquals(0, known(from));
    assertEquals(1, active(from));
    introduce(a, from, port);
    assertEquals(1, known(from));
    awaitConnected(from, b);
    assertEquals(1, active(from));
  }

  @Test
  void aCallerStaysConnectedWhenTheLogSaysThatItIsAMember() throws Exception {
    PeerPort port = listen(to, 0);
    String url = url(port);
    from.learn(new PeerHandshake(PeerHandshake.PROTOCOL, CLUSTER, B, A, List.of(url)));
    awaitConnected(from, b);
    introduce(a, from, port);
    assertTrue(from.isConnected(B));
  }

  @Test
  void aPromotionWithALostResponseHasAnUnknownOutcome() throws Exception {
    CountDownLatch requested = new CountDownLatch(1);
    StubHost leader =
        new StubHost(B, CLUSTER) {
          @Override
          public void promote(long learnerId, CommandReply reply) {
            requested.countDown(); // and never reports the result
          }
        };
    PeerPort port = listen(join(leader), 0);
    Relay wire = new Relay(port.addresses().get(0).getPort());
    open.add(0, wire);
    introduce(a, from, wire.port());
    BlockingQueue<CommandOutcome> outcomes = new LinkedBlockingQueue<>();
    from.promote(B, 7, outcomes::add);
    requested.await();
    wire.close();
    assertEquals(new CommandOutcome.Failed(EtcdError.TIMEOUT), outcomes.take());
  }

  @Test
  void rejectsAPromotionThatCannotBeForwarded() throws Exception {
    BlockingQueue<CommandOutcome> outcomes = new LinkedBlockingQueue<>();
    from.promote(B, 7, outcomes::add);
    assertEquals(new CommandOutcome.Failed(EtcdError.NO_LEADER), outcomes.take());
    a.members = List.of(new MemberInfo(B, "b", List.of(), List.of(), false));
    from.setMembers(Members.ofVoters(A, B));
    from.promote(B, 7, outcomes::add);
    assertEquals(new CommandOutcome.Failed(EtcdError.NO_LEADER), outcomes.take());
  }

  private static int portOf(StubHost a) {
    return java.net.URI.create(a.members.get(0).peerUrls().get(0)).getPort();
  }

  @Test
  void leaseRequestsReturnTheLeadersResponseOrError() throws Exception {
    introduce(a, from, listen(to, 0));
    BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
    LeaseReply reply =
        new LeaseReply() {
          @Override
          public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
            answers.add(revision + "/" + ttl);
          }

          @Override
          public void failed(EtcdError error) {
            answers.add(error);
          }
        };
    from.keepAlive(B, 7, reply);
    assertEquals("5/60", answers.take());
    from.timeToLive(B, 7, true, reply);
    assertEquals(EtcdError.NO_LEADER, answers.take());
    from.keepAlive(0xdead, 7, reply);
    assertEquals(EtcdError.NO_LEADER, answers.take());
  }

  @Test
  void aMemberReturnsItsHashOrAnError() throws Exception {
    introduce(a, from, listen(to, 0));
    BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
    HashReply reply =
        new HashReply() {
          @Override
          public void hash(HashKv hash) {
            answers.add(hash);
          }

          @Override
          public void failed(EtcdError error) {
            answers.add(error);
          }
        };
    from.hashKv(B, 42, reply);
    assertEquals(new HashKv(-7, -1, 42, 100), answers.take());
    from.hashKv(B, 101, reply);
    assertEquals(EtcdError.FUTURE_REV, answers.take());
    from.hashKv(B + 1, 1, reply);
    assertEquals(EtcdError.MEMBER_NOT_FOUND, answers.take());
  }

  @Test
  void failsOverToTheNextAddress() throws Exception {
    PeerPort port = listen(to, 0);
    String good = url(port);
    List<String> urls = List.of("http://127.0.0.1:1", good);
    a.members = List.of(new MemberInfo(B, "b", urls, List.of(), false));
    from.setMembers(Members.ofVoters(A, B));
    assertEquals(MessageType.HEARTBEAT, knock(from, b).type());
  }

  @Test
  void canRespondToAnUnknownMemberOfTheSameCluster() throws Exception {
    PeerPort portOfA = listen(from, 0);
    PeerPort portOfB = listen(to, 0);
    String urlOfA = url(portOfA);
    String urlOfB = url(portOfB);
    a.members =
        List.of(
            new MemberInfo(A, "a", List.of(urlOfA), List.of(), false),
            new MemberInfo(B, "b", List.of(urlOfB), List.of(), false));
    from.setMembers(Members.ofVoters(A, B));
    knock(from, b); // b has an empty log and knows no members
    Message answer =
        new Message(MessageType.HEARTBEAT_REPLY, B, A, 1, 0, 0, List.of(), 0, false, 0, 9, null);
    Message arrived = null;
    while (arrived == null) {
      to.tick();
      to.send(List.of(answer));
      arrived = a.received.poll(20, TimeUnit.MILLISECONDS);
    }
    assertEquals(9, arrived.context());
  }
}
