package dev.balsa.server.etcdcompat.peer;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.HashKv;
import dev.balsa.programs.Eventually;
import dev.balsa.raft.Members;
import dev.balsa.server.cluster.peer.PeerTiming;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.cluster.peer.StubHost;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member detects by itself that its data differ from the other members. */
class PeerHashCheckTest {
  private static final long TIMEOUT_SECONDS = 60;

  /** A time by which a comparison is due. */
  private static final long LATER_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final SystemEnvironment environment = new SystemEnvironment("likeness-test");
  private final Host one = new Host(0xa1);
  private final Host other = new Host(0xb2);
  private final Host third = new Host(0xc3);

  @BeforeEach
  void connect() throws IOException {
    for (Host host : List.of(one, other, third)) {
      host.open(environment);
    }
    one.members = List.of(other.info());
    other.members = List.of(one.info());
    third.members = List.of(one.info());
    for (Host host : List.of(one, other, third)) {
      host.link.setMembers(Members.NONE);
    }
    Eventually.until("a connection", () -> one.link.isConnected(other.memberId()));
  }

  @AfterEach
  void close() {
    for (Host host : List.of(one, other, third)) {
      host.port.close();
      host.link.close();
    }
    environment.close();
  }

  private void compare() {
    long now = environment.clock().nanoTime();
    new PeerHashCheck(one.link, now).tick(now + LATER_NANOS);
  }

  @Test
  void leavesWithAReasonIfItsDataDiffers() throws InterruptedException {
    other.hash = new HashKv(6, 2, 8, 8);
    compare();
    String why = one.differences.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertNotNull(why);
    assertTrue(why.contains("at revision 8 member b2 has the hash 6, and this one 5"), why);
  }

  @Test
  void staysIfTheDataMatchesOrTheCompactRevisionDiffers() throws InterruptedException {
    for (HashKv theirs : List.of(new HashKv(6, 3, 8, 8), new HashKv(5, 2, 8, 9))) {
      other.hash = theirs;
      other.asked.clear();
      compare();
      assertNotNull(other.asked.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
    // A difference in an earlier answer would be reported before this one.
    other.hash = new HashKv(7, 2, 8, 8);
    compare();
    String why = one.differences.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertTrue(why.contains("has the hash 7"), why);
  }

  @Test
  void oneDivergedMemberDoesNotStopTheMajority() throws InterruptedException {
    one.members = List.of(other.info(), third.info());
    one.link.setMembers(Members.NONE);
    Eventually.until("a connection", () -> one.link.isConnected(third.memberId()));
    other.hash = new HashKv(6, 2, 8, 8);
    compare();
    for (Host asked : List.of(other, third, other)) {
      assertNotNull(asked.asked.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
    assertFirstReported(7);
  }

  @Test
  void staysIfItDiffersFromTheOnlyPeerThatResponds() throws InterruptedException {
    MemberInfo silent = new MemberInfo(0xd4, "m", List.of("http://127.0.0.1:1"), List.of(), false);
    one.members = List.of(other.info(), silent);
    one.link.setMembers(Members.NONE);
    Eventually.value("two peers", () -> one.link.peers().size(), seen -> seen >= 2);
    other.hash = new HashKv(6, 2, 8, 8);
    compare();
    for (int i = 0; i < 2; i++) {
      assertNotNull(other.asked.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
    one.members = List.of(other.info(), silent, third.info());
    one.link.setMembers(Members.NONE);
    assertFirstReported(7);
  }

  /** Lets two members have another hash, and expects that no earlier one was reported. */
  private void assertFirstReported(int hash) throws InterruptedException {
    other.hash = new HashKv(hash, 2, 8, 8);
    third.hash = new HashKv(hash, 2, 8, 8);
    String why = null;
    while (why == null) { // a connection may be lost for a moment, and then nothing is decided
      compare();
      why = one.differences.poll(1, TimeUnit.SECONDS);
    }
    assertTrue(why.contains("has the hash " + hash), why);
  }

  /** A member that only has a hash. */
  private static final class Host extends StubHost {
    final BlockingQueue<String> differences = new LinkedBlockingQueue<>();
    final BlockingQueue<Long> asked = new LinkedBlockingQueue<>();
    volatile HashKv hash = new HashKv(5, 2, 8, 8);
    EtcdLink link;
    EtcdPort port;

    Host(long id) {
      super(id, 1);
    }

    void open(SystemEnvironment environment) throws IOException {
      PeerTiming timing = PeerTiming.of(25_000_000L, 40, 20_000_000_000L);
      link = new EtcdLink(environment, timing, PeerTls.NONE, List.of());
      link.join(this, List.of());
      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      port = EtcdPort.open(List.of(any), List.of(), link);
    }

    MemberInfo info() {
      String url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
      return new MemberInfo(memberId(), "m", List.of(url), List.of(), false);
    }

    @Override
    public String version() {
      return "3.4.0";
    }

    @Override
    public void hashKv(long revision, HashReply reply) {
      HashKv answer = hash; // first, because a test changes it as soon as it was asked for
      asked.add(revision);
      reply.hash(answer);
    }

    @Override
    public void onDataMismatch(String how) {
      differences.add(how);
    }
  }
}
