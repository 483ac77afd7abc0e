/**
 * Membership changes before they enter the log: the requests ({@link
 * dev.balsa.server.member.membership.MemberChange}), the checks that protect the quorum ({@link
 * dev.balsa.server.member.membership.MembershipPolicy}), and their log entries ({@link
 * dev.balsa.server.member.membership.MembershipEntries}).
 *
 * <p>In a cluster that manages its own membership, the leader's {@link
 * dev.balsa.server.member.membership.ProgressTracker} makes an {@link
 * dev.balsa.server.member.membership.ClusterObservation}, from which {@link
 * dev.balsa.server.member.membership.VoterPolicy}, a pure function, derives the next {@link
 * dev.balsa.server.member.membership.Step}.
 */
package dev.balsa.server.member.membership;
