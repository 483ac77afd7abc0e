package dev.balsa.server.cluster.peer;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.ReleaseReport;
import dev.balsa.server.member.damage.Remedy;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import io.grpc.Metadata;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recognizes and remembers members whose release is too old for the cluster. Such a member accepts
 * connections, but follows other rules or would stop at the next entry that it does not know, so it
 * must not count as connected. Thread-safe.
 */
final class OutdatedPeers {

  /** The header with the newest {@link ClusterFormat} that the caller supports. */
  static final Metadata.Key<String> FORMAT_KEY =
      Metadata.Key.of("balsa-format", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The format that 0.3.0, the oldest accepted release, supports. So does 0.2.0, whose headers are
   * the same: only its status tells.
   */
  private static final int OLDEST_ACCEPTED = 4;

  static final String TOO_OLD =
      "its release is too old to share a cluster with a current one; " + Remedy.UPGRADE.words();

  private final Set<Long> outdated = ConcurrentHashMap.newKeySet();

  /** The process of each member whose status has named a release that is too old. */
  private final Map<Long, String> processes = new ConcurrentHashMap<>();

  private final InboundStreams streams;

  OutdatedPeers(InboundStreams streams) {
    this.streams = streams;
  }

  /** Why the release of a caller is too old for a cluster; null if it is not. */
  String reason(PeerHandshake caller, Metadata headers, ClusterSnapshot cluster) {
    String text = headers.get(FORMAT_KEY);
    boolean isStated = text != null && text.matches("[0-9]{1,9}");
    int supported = isStated ? Integer.parseInt(text) : ClusterFormat.FIRST;
    if (supported < OLDEST_ACCEPTED || hasNamedOldRelease(caller)) {
      return TOO_OLD;
    } else if (supported < cluster.format()) {
      return "its release is too old: it supports cluster format %d, and the cluster uses %d; upgrade it"
          .formatted(supported, cluster.format());
    }
    return null;
  }

  /** Checks the status of a member that has a stream open. */
  synchronized void check(PeerHost host, PeerHandshake caller, StatusResponse status) {
    if (ReleaseReport.of(status).getName().startsWith("0.2.")) {
      processes.put(caller.from(), caller.process());
      note(host, caller.from(), TOO_OLD);
    }
  }

  /** Whether the status of the caller's process has named a release that is too old. */
  boolean hasNamedOldRelease(PeerHandshake caller) {
    return !processes.isEmpty() && caller.process().equals(processes.get(caller.from()));
  }

  /**
   * Notes a refused caller. While the member has a stream open, the caller is some other process,
   * and says nothing about it.
   */
  synchronized void refused(PeerHost host, long memberId, String reason) {
    if (!streams.hasOpenStream(memberId)) {
      note(host, memberId, reason);
    }
  }

  private void note(PeerHost host, long memberId, String reason) {
    boolean isMember = host.cluster().members().stream().anyMatch(each -> each.id() == memberId);
    if (isMember && memberId != host.memberId()) {
      outdated.add(memberId);
      host.health().report(memberId, Condition.TOO_OLD, reason);
    }
  }

  /** Notes that a member has opened a stream with headers that are new enough. */
  synchronized void accepted(PeerHost host, long memberId) {
    if (outdated.remove(memberId)) {
      host.health().clear(memberId, Condition.TOO_OLD);
    }
  }

  void forget(long memberId) {
    outdated.remove(memberId);
    processes.remove(memberId);
  }

  boolean contains(long memberId) {
    return !outdated.isEmpty() && outdated.contains(memberId);
  }
}
