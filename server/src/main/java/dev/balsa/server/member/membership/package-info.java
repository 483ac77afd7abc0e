/**
 * Membership changes before they enter the log: the requests ({@link
 * dev.balsa.server.member.membership.MemberChange}), the checks that protect the quorum ({@link
 * dev.balsa.server.member.membership.MembershipPolicy}), and their log entries ({@link
 * dev.balsa.server.member.membership.MembershipEntries}).
 */
package dev.balsa.server.member.membership;
