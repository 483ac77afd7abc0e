/**
 * Compares the members' data by their hashes: the leader periodically, and each member at its start
 * or when it is suspected. {@code DamagePolicy} decides what follows from a difference.
 *
 * <p>A comparison confirms a member's data if they have the hash of an independent majority, or if
 * all members agree and there is no CORRUPT alarm. An etcd member is never independent. During a
 * tie, the leader keeps up to a gigabyte of log, so that members that fall behind need no snapshot.
 */
package dev.balsa.server.member.hashes;
