/**
 * Membership changes before they enter the log: the requests ({@link
 * dev.balsa.server.member.membership.MemberChange}), the checks that protect the quorum ({@link
 * dev.balsa.server.member.membership.MembershipPolicy}), and their log entries ({@link
 * dev.balsa.server.member.membership.MembershipEntries}).
 *
 * <p>The leader's {@link dev.balsa.server.member.membership.HealthAssessor} makes a {@link
 * dev.balsa.server.member.membership.ClusterObservation}. Two pure functions decide on it: {@link
 * dev.balsa.server.member.membership.LeaderPolicy} who should lead, and in a cluster that manages
 * its own membership {@link dev.balsa.server.member.membership.VoterPolicy} the next {@link
 * dev.balsa.server.member.membership.Step}.
 */
package dev.balsa.server.member.membership;
