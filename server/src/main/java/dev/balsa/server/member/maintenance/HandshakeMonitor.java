package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.MemberParts;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.HandshakeProbe;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.health.PeerHandshakes;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * Raises an alarm while a new connection to a peer would be refused, as during a half-finished
 * change of the authority. Open connections keep working, so the outage would come with the next
 * restart or network failure.
 */
final class HandshakeMonitor implements PeriodicTask {
  private static final Log LOG = Log.of(HandshakeMonitor.class);
  private static final String KIND = "peer-handshake";

  private final MemberParts member;
  private final PeerHandshakes handshakes;
  private final boolean bySecret;
  private String shown = "";

  /**
   * @param bySecret whether TLS comes from the join secret, and so covers all URLs
   */
  HandshakeMonitor(MemberParts member, HandshakeProbe probe, boolean bySecret) {
    this.bySecret = bySecret;
    this.member = member;
    this.handshakes = new PeerHandshakes(probe);
  }

  @Override
  public void run(TaskRun run) {
    long ownId = member.api().cluster().memberId();
    List<MemberInfo> members = member.api().cluster().members();
    Map<Long, HealthReport> reports = member.health().reports(Map.of());
    HealthReport own = reports.get(ownId);
    List<PeerHandshakes.Peer> peers = new ArrayList<>();
    for (MemberInfo other : members) {
      HealthReport report = reports.get(other.id());
      // An expired certificate has its own alarm, which names the cause better.
      boolean explained =
          ClusterHealth.hasExpired(own) || (report != null && ClusterHealth.hasExpired(report));
      if (other.id() != ownId && usesTls(other) && !explained) {
        peers.add(
            new PeerHandshakes.Peer(
                other.id(),
                other.peerUrls().stream().map(URI::create).toList(),
                member.peers().isDialled(other.id()),
                report == null ? OptionalInt.empty() : OptionalInt.of(report.getTlsReloads())));
      }
    }
    handshakes.poll(peers, own.getTlsReloads(), run.nowNanos());
    show(members, handshakes.refused());
  }

  private boolean usesTls(MemberInfo other) {
    return !other.peerUrls().isEmpty()
        && other.peerUrls().stream()
            .allMatch(url -> bySecret || url.startsWith("https:") || url.startsWith("unixs:"));
  }

  private void show(List<MemberInfo> members, Map<Long, String> refused) {
    HealthBoard board = member.api().cluster().health();
    board.setRefusedPeers(refused.keySet());
    if (refused.isEmpty()) {
      board.clear(KIND);
      shown = "";
      return;
    }
    String names =
        members.stream()
            .filter(each -> refused.containsKey(each.id()))
            .map(each -> each.name().isEmpty() ? each.label() : each.name())
            .collect(Collectors.joining(", "));
    String text =
        "member %s cannot open a new connection to %s (%s): correct %s before you restart any member"
            .formatted(
                member.config().name(),
                names,
                refused.values().iterator().next(),
                bySecret ? "their files" : "the peer certificates or authorities");
    board.alarm(KIND, text);
    if (!names.equals(shown)) {
      LOG.warn(text);
    }
    shown = names;
  }
}
