/**
 * The expiry and renewal of leases. Leases and their keys are replicated data in the store; only
 * the leader tracks their deadlines ({@link dev.balsa.server.member.leases.LeaseExpiryTracker}), so
 * other members forward renewals to it ({@link dev.balsa.server.member.leases.LocalLeases}).
 */
package dev.balsa.server.member.leases;
