/**
 * The expiry and renewal of leases. Leases and their keys are replicated data in the store; only
 * the leader tracks their deadlines ({@link dev.balsa.server.member.leases.LeaseExpiryTracker}), so
 * other members forward renewals to it ({@link dev.balsa.server.member.leases.LocalLeases}). The
 * log carries enough of their time for the next leader to continue ({@link
 * dev.balsa.server.member.leases.LeaseTimekeeper}). The leader also revokes the shared leases of
 * expiring keys when they are empty ({@link dev.balsa.server.member.leases.EmptyLeaseCollector}).
 *
 * <p>The leader records a lease in the log once it has gone four seconds without a renewal, and
 * commits its next renewal before it answers. Such renewals share entries; more frequent ones stay
 * in memory. Only the time that is in the log survives a crash of all voters.
 *
 * <p>While commits take more than two seconds, the leader records no further lease. A lease that is
 * recorded already waits for one commit at its next renewal, because a crash would forget the
 * renewal and keep the record. It is then renewed in memory.
 */
package dev.balsa.server.member.leases;
