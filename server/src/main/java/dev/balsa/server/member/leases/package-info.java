/**
 * The expiry and renewal of leases. Leases and their keys are replicated data in the store; only
 * the leader tracks their deadlines ({@link dev.balsa.server.member.leases.LeaseExpiryTracker}), so
 * other members forward renewals to it ({@link dev.balsa.server.member.leases.LocalLeases}). The
 * log carries enough of their time for the next leader to continue ({@link
 * dev.balsa.server.member.leases.LeaseTimekeeper}). The leader also revokes the shared leases of
 * expiring keys when they are empty ({@link dev.balsa.server.member.leases.EmptyLeaseCollector}),
 * and counts an outage against their time ({@link dev.balsa.server.member.leases.LeaseDates}).
 *
 * <p>The leader records a lease in the log once it has gone four seconds without a renewal, and
 * commits its next renewal before it answers. Such renewals share entries; more frequent ones stay
 * in memory. Only the time that is in the log survives a crash of all voters.
 *
 * <p>While commits take more than two seconds, the leader records no further lease. A lease that is
 * recorded already waits for one commit at its next renewal, because a crash would forget the
 * renewal and keep the record. It is then renewed in memory.
 *
 * <p>The renewal of a recorded lease waits up to 25 ms longer than its commit. While a lease is
 * recorded, the leader writes about one log entry a second.
 *
 * <p>On a slow disk, that commit can outlast a client's timeout. With a TTL of 15 s, etcd's Go
 * client renews after 5 s, and gives the lease up 10 s later. A commit can take two syncs, so syncs
 * of more than 5 s can cost that lease. In that case, raise the TTL, or set {@code
 * --feature-gates=LeaseCheckpoint=false}. Raising {@code --election-timeout} also helps, because
 * every TTL is at least one and a half election timeouts.
 *
 * <p>During a change of leader, a request about a lease waits up to an election timeout. A member
 * that is cut off from its peers refuses it.
 *
 * <p>A million leases delay writes by 50 ms at a change of leader. 100,000 idle leases take 0.2 s
 * of CPU time in ten seconds. If each is renewed once in that time, they take 1.6 to 2.4 s, and 240
 * KB of log (one member, two busy cores).
 */
package dev.balsa.server.member.leases;
