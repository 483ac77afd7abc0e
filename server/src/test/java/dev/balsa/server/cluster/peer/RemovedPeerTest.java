package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.programs.Eventually;
import dev.balsa.raft.Members;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member keeps nothing of one that has left. */
class RemovedPeerTest {
  private static final PeerTiming TIMING = PeerTiming.of(20_000_000L, 50, 5_000_000_000L);
  private static final long A = 0xa;
  private static final long B = 0xb;

  private final Metrics metrics = new Metrics();
  private final StubHost a = new StubHost(A, 1);
  private final StubHost b = new StubHost(B, 1);

  private static PeerTransport transport(Metrics of, Environment environment, StubHost host) {
    var transport = new PeerTransport(of.network, environment, TIMING, done -> done.accept(true));
    transport.join(host);
    return transport;
  }

  private static PeerPort listen(PeerTransport transport) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return PeerPort.open(List.of(address), List.of(), transport);
  }

  private static List<MemberInfo> only(long id, PeerPort port) {
    String url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
    return List.of(new MemberInfo(id, "other", List.of(url), List.of(), false));
  }

  private List<String> seriesAboutB() {
    return Collections.list(metrics.registry().metricFamilySamples()).stream()
        .flatMap(family -> family.samples.stream())
        .filter(sample -> sample.labelValues.contains("b"))
        .map(sample -> sample.name)
        .toList();
  }

  @Test
  void itsMetricsAndFindingsGoWithIt() throws Exception {
    try (Environment environment = new SystemEnvironment("test");
        PeerTransport ofA = transport(metrics, environment, a);
        PeerTransport ofB = transport(new Metrics(), environment, b);
        PeerPort portOfA = listen(ofA);
        PeerPort portOfB = listen(ofB)) {
      a.members = only(B, portOfB);
      b.members = only(A, portOfA);
      a.health().report(B, Condition.DAMAGED, "a file");
      ofA.setMembers(Members.ofVoters(A, B));
      ofB.setMembers(Members.ofVoters(A, B));
      Eventually.until(
          "both are connected",
          () -> {
            ofA.tick();
            ofB.tick();
            return ofA.isConnected(B) && ofB.isConnected(A);
          });
      assertFalse(seriesAboutB().isEmpty());

      a.members = List.of();
      ofA.setMembers(Members.ofVoters(A));
      assertEquals(List.of(), seriesAboutB());
      assertEquals(List.of(), a.health().toReport(id -> true).getFindingsList());
    }
  }
}
