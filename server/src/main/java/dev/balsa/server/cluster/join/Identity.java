package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Proposal;
import dev.balsa.server.cluster.join.JoinProto.Stored;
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
 * @param raised whether the new cluster raises its revision before it serves
 * @param joined the running cluster that has admitted it
 * @param forces whether {@code --force-new-cluster} may act
 */
public record Identity(
    long memberId,
    List<MemberInfo> founders,
    int voters,
    boolean raised,
    Optional<JoinedCluster> joined,
    boolean forces) {

  public Identity {
    founders = List.copyOf(founders);
  }

  static Identity founder(long memberId, Proposal proposal) {
    return new Identity(
        memberId,
        Reports.members(proposal.getFoundersList()),
        proposal.getVoters(),
        beginsRaised(proposal),
        Optional.empty(),
        false);
  }

  /** A crash may have cut the first entries of a founder short, so it still needs the founders. */
  static Identity returning(Stored stored, boolean forces) {
    Proposal founding = stored.getDecided() ? stored.getAccepted() : Proposal.getDefaultInstance();
    return new Identity(
        stored.getFounderId(),
        Reports.members(founding.getFoundersList()),
        founding.getVoters(),
        beginsRaised(founding),
        Optional.empty(),
        forces);
  }

  static Identity admitted(long memberId, JoinedCluster cluster) {
    return new Identity(memberId, List.of(), 0, false, Optional.of(cluster), false);
  }

  /**
   * A cluster on temporary storage may follow one that has ended with its instances, and whose
   * fencing tokens other systems still remember.
   */
  static boolean beginsRaised(Proposal founding) {
    return founding.getFoundersCount() > 0
        && founding.getFoundersList().stream().allMatch(Peer::getEphemeral)
        && founding.getParticipantsList().stream().allMatch(Peer::getRaisesRevision);
  }

  /** Returns the configuration with this identity. */
  public MemberConfig applyTo(MemberConfig given) {
    MemberConfig config = forces ? given : given.withoutForce();
    return joined.isPresent()
        ? config.joining(memberId, joined.get())
        : config.founding(memberId, founders, voters, raised);
  }
}
