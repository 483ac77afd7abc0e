package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.Metadata;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which releases a cluster refuses. */
class OutdatedPeersTest {

  private static final AutopilotState SELF_MANAGING =
      new AutopilotState(true, 3, false, new TreeMap<>(), AutopilotState.Swap.NONE, Set.of());

  /** The handshake of this release, without the headers that an older one lacks. */
  private static Metadata without(String... headers) {
    Metadata all = new PeerHandshake(PeerHandshake.PROTOCOL, 1, 2, 3, List.of()).toMetadata();
    for (String header : headers) {
      all.discardAll(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER));
    }
    return all;
  }

  private static ClusterSnapshot cluster(int format, AutopilotState autopilot) {
    return new ClusterSnapshot(
        List.of(), List.of(), List.of(), null, Downgrade.NONE, false, autopilot, format);
  }

  @Test
  void thePreviousReleaseIsAcceptedUntilTheUpgradeIsFinished() {
    Metadata previous = without("balsa-format");
    assertNull(OutdatedPeers.reason(previous, cluster(ClusterFormat.FIRST, SELF_MANAGING)));
    ClusterSnapshot finished = cluster(ClusterFormat.LATEST, AutopilotState.OFF);
    assertTrue(OutdatedPeers.reason(previous, finished).contains("too old"));
    assertNull(OutdatedPeers.reason(without(), finished));
  }

  @Test
  void aReleaseWithoutSelfManagementIsAcceptedOnlyAmongFixedMembers() {
    Metadata early = without("balsa-format", "balsa-history");
    assertNull(OutdatedPeers.reason(early, cluster(ClusterFormat.FIRST, AutopilotState.OFF)));
    String reason = OutdatedPeers.reason(early, cluster(ClusterFormat.FIRST, SELF_MANAGING));
    assertTrue(reason.contains("too old"), reason);
  }

  @Test
  void anOldProcessWithTheIdOfAConnectedMemberDoesNotDiscreditIt() {
    StubHost host = new StubHost(3, 1);
    host.members = List.of(new MemberInfo(2, "b", List.of(), List.of(), false));
    InboundStreams streams = new InboundStreams();
    OutdatedPeers outdated = new OutdatedPeers(streams);
    streams.opened(2, true);
    outdated.refused(host, 2, "too old");
    assertFalse(outdated.contains(2));
    streams.ended(2, true);
    outdated.refused(host, 2, "too old");
    assertTrue(outdated.contains(2));
    outdated.accepted(host, 2);
    assertFalse(outdated.contains(2));
  }
}
