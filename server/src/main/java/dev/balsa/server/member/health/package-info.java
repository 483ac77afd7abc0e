/**
 * The health of members, as the status, the probes, the metrics and the policies all see it.
 *
 * <p>Each part of a member writes what it finds on the member's {@link
 * dev.balsa.server.member.health.HealthBoard}. Members exchange their boards in peer calls, never
 * through the log, so health is known without a quorum. {@link
 * dev.balsa.server.member.health.ClusterHealth} merges them into one {@link
 * dev.balsa.server.member.health.MemberHealth} for each member.
 *
 * <p>Healthy time is subtracted from a voter's lost time: a voter that is lost for 20 s, healthy
 * for 5 s and lost for another 15 s has reached the default voter timeout of 30 s. With an election
 * timeout above 30 s, the voter timeout defaults to the election timeout. A leader counts as slow
 * only if its writes also take longer than the round trip to the faster voter.
 */
package dev.balsa.server.member.health;
