package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Proposal;
import dev.balsa.server.member.JoinedCluster;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Optional;

/**
 * Who a member is. If it has a log, the log decides.
 *
 * @param founders the first members, if this is one of them; else empty
 * @param voters the number of voters that the founders agreed on
 * @param joined the running cluster that has admitted it
 */
public record Identity(
    long memberId, List<MemberInfo> founders, int voters, Optional<JoinedCluster> joined) {

  public Identity {
    founders = List.copyOf(founders);
  }

  static Identity founder(long memberId, Proposal proposal) {
    return new Identity(
        memberId,
        Reports.members(proposal.getFoundersList()),
        proposal.getVoters(),
        Optional.empty());
  }

  static Identity admitted(long memberId, JoinedCluster cluster) {
    return new Identity(memberId, List.of(), 0, Optional.of(cluster));
  }

  /** Returns the configuration with this identity. */
  public MemberConfig applyTo(MemberConfig config) {
    return joined.isPresent()
        ? config.joining(memberId, joined.get())
        : config.founding(memberId, founders, voters);
  }
}
