package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Proposal;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;

/** Converts and validates what members report. */
final class Reports {

  private Reports() {}

  static List<MemberInfo> members(List<Peer> peers) {
    return peers.stream().map(Reports::member).toList();
  }

  static MemberInfo member(Peer peer) {
    return new MemberInfo(peer.getId(), peer.getName(), peer.getUrlsList(), List.of(), false);
  }

  /** The ID of the cluster that a proposal founds; random, as the IDs of the founders are. */
  static long clusterId(Proposal proposal) {
    return MemberIds.clusterId(proposal.getFoundersList().stream().map(Peer::getId).toList());
  }

  static boolean isFounder(long id, Proposal proposal) {
    return proposal.getFoundersList().stream().anyMatch(founder -> founder.getId() == id);
  }

  /** A member as messages name it. */
  static String describe(Peer peer) {
    return peer.getName() + " at " + String.join(" ", peer.getUrlsList());
  }

  /**
   * Checks the sender's URLs, which may end up in the log of the cluster.
   *
   * @throws IllegalArgumentException if it has none, or one that cannot be dialled
   */
  static void validate(Report report) {
    if (report.getSelf().getUrlsCount() == 0) {
      throw new IllegalArgumentException("no peer URL");
    }
    report.getSelf().getUrlsList().forEach(UrlList::parseOne);
  }
}
