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
 *
 * <p>After a slow or stalled leader has handed over, or the others had to replace it, it does not
 * lead for a minute, unless no healthy member can. That time doubles with each repetition, up to 32
 * minutes. A leader priority does not make an observer a voter, and has no effect during a move
 * from etcd. The leader promotes only members that have {@code --balsa-join}.
 *
 * <ul>
 *   <li>The IDs of observers begin with {@code a0b5e7}, and a promoted observer keeps its ID.
 *       Observers count towards {@code --max-learners} only during an unfinished move from etcd.
 *   <li>An observer that stays away for {@code --balsa-observer-timeout} is removed. To bring it
 *       back, move its data away and add it again.
 *   <li>{@code balsactl endpoint health --cluster} needs only the voters, but {@code etcdctl} fails
 *       if an observer is down.
 * </ul>
 */
package dev.balsa.server.member.membership;
