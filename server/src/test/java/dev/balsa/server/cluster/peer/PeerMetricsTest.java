package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.programs.Ports;
import dev.balsa.raft.Members;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerMetricsTest {
  private final Metrics metrics = new Metrics();

  @Test
  void aRemovedMemberLeavesNoSeriesBehind() {
    PeerTiming timing = PeerTiming.of(20_000_000L, 50, 5_000_000_000L);
    StubHost host = new StubHost(0xa, 1);
    try (Environment environment = new SystemEnvironment("test");
        PeerTransport transport =
            new PeerTransport(
                metrics.network, environment, timing, opened -> opened.accept(true))) {
      transport.join(host);
      host.members =
          List.of(new MemberInfo(0xb, "b", List.of(Ports.url(Ports.free())), List.of(), false));
      transport.setMembers(Members.ofVoters(0xaL, 0xbL));
      assertNotEquals(0, seriesOf("b"));

      host.members = List.of();
      host.removedIds = List.of(0xbL);
      transport.setMembers(Members.ofVoters(0xaL));
      assertEquals(0, seriesOf("b"));
    }
  }

  private long seriesOf(String member) {
    return Collections.list(metrics.registry().metricFamilySamples()).stream()
        .flatMap(family -> family.samples.stream())
        .filter(sample -> sample.labelValues.contains(member))
        .count();
  }
}
