package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Report;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members that an empty member knows of, whatever DNS says now. They keep a partial answer from
 * DNS from hiding a member with data, and bring members with different answers to the same list.
 */
final class KnownPeers {

  private static final int MAX_HINTS = 256;

  /**
   * @param hasData whether it has data that outlive its process
   */
  private record Known(Peer peer, boolean hasData, long seenNanos) {}

  private final long forgetNanos;

  /** Members that have to answer before a cluster is founded, by their first URL. */
  private final Map<String, Known> required = new TreeMap<>();

  /** URLs for the next survey; nothing depends on an answer. */
  private final Set<String> hints = new TreeSet<>();

  KnownPeers(long forgetNanos) {
    this.forgetNanos = forgetNanos;
  }

  /** Notes a member that has to answer from now on. */
  void require(Peer peer, boolean hasData, long now) {
    required.values().removeIf(known -> isReplaced(known, peer, hasData));
    required.put(peer.getUrls(0), new Known(peer, hasData && !peer.getEphemeral(), now));
  }

  /** Whether a member is the known one, or has taken its place. */
  private static boolean isReplaced(Known known, Peer peer, boolean hasData) {
    boolean sameName = known.peer().getName().equals(peer.getName());
    boolean sameUrl = !Collections.disjoint(known.peer().getUrlsList(), peer.getUrlsList());
    return sameName || sameUrl || (!hasData && known.peer().getId() == peer.getId());
  }

  void hint(Peer peer) {
    if (hints.size() < MAX_HINTS) {
      hints.addAll(peer.getUrlsList());
    }
  }

  /** Returns the URLs for a survey, and forgets the hints among them. */
  Set<String> takeUrls() {
    Set<String> urls = new TreeSet<>(hints);
    hints.clear();
    required.values().forEach(known -> urls.addAll(known.peer().getUrlsList()));
    return urls;
  }

  /** Takes in the reports of a survey, and describes the members that are missing from it. */
  List<String> missingFrom(List<Report> reports, long now) {
    for (Report report : reports) {
      if (report.getHasData() || report.getListed()) {
        require(report.getSelf(), report.getHasData(), now);
      }
      report.getAccepted().getParticipantsList().forEach(this::hint);
      report.getMembersList().forEach(this::hint);
    }
    required.values().removeIf(known -> !known.hasData() && now - known.seenNanos() > forgetNanos);
    return required.values().stream()
        .filter(
            known ->
                reports.stream()
                    .noneMatch(report -> isReplaced(known, report.getSelf(), report.getHasData())))
        .map(
            known ->
                Reports.describe(known.peer())
                    + (known.hasData()
                        ? " (it had data; if they are lost for good, restart this member)"
                        : " (it answered earlier)"))
        .toList();
  }
}
