package dev.balsa.raft;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;

/** Handles proposals that another member has forwarded. */
final class ForwardedProposals {

  private ForwardedProposals() {}

  /**
   * Proposes forwarded entries and returns the rejected ones to their sender, with the reason. The
   * sender then knows that this copy is in no log and, because a message does not arrive twice,
   * never will be. It can safely propose the entries again. A proposal that names a term is
   * accepted only in that term.
   */
  static void take(Message message, MemberRole role, MemberState member) {
    boolean leads =
        role.name() == RaftRole.LEADER
            && (message.logTerm() == 0 || message.logTerm() == member.term());
    EnumMap<ProposalResult, List<Entry>> refused = new EnumMap<>(ProposalResult.class);
    for (Entry each : message.entries()) {
      ProposalResult result =
          leads ? role.propose(each.type(), each.data()) : ProposalResult.NO_LEADER;
      if (result != ProposalResult.ACCEPTED) {
        refused.computeIfAbsent(result, why -> new ArrayList<>()).add(each);
      }
    }
    refused.forEach(
        (why, entries) -> member.outbox.send(Message.proposeRefused(message, why, entries)));
  }
}
