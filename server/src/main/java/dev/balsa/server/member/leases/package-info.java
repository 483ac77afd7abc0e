/**
 * The expiry and renewal of leases. Leases and their keys are replicated data in the store; only
 * the leader tracks their deadlines ({@link dev.balsa.server.member.leases.LeaseExpiryTracker}), so
 * other members forward renewals to it ({@link dev.balsa.server.member.leases.LocalLeases}). The
 * log carries enough of their time for the next leader to continue ({@link
 * dev.balsa.server.member.leases.LeaseTimekeeper}). The leader also revokes the shared leases of
 * expiring keys when they are empty ({@link dev.balsa.server.member.leases.EmptyLeaseCollector}).
 */
package dev.balsa.server.member.leases;
