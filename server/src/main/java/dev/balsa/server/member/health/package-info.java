/**
 * The health of members, as the status, the probes, the metrics and the policies all see it.
 *
 * <p>Each part of a member writes what it finds on the member's {@link
 * dev.balsa.server.member.health.HealthBoard}. Members exchange their boards in peer calls, never
 * through the log, so health is known without a quorum. {@link
 * dev.balsa.server.member.health.ClusterHealth} merges them into one {@link
 * dev.balsa.server.member.health.MemberHealth} for each member.
 */
package dev.balsa.server.member.health;
