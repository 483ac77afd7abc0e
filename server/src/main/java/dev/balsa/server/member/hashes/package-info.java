/**
 * Compares the members' data by their hashes: the leader periodically, and each member at its start
 * or when it is suspected. {@code DamagePolicy} decides what follows from a difference.
 *
 * <p>A comparison confirms a member's data if they have the hash of an independent majority, or if
 * all members agree and there is no CORRUPT alarm. An etcd member is never independent. During a
 * tie, the leader keeps up to a gigabyte of log, so that members that fall behind need no snapshot.
 *
 * <p>A member is independent if it has applied the whole log itself, or if a later comparison has
 * confirmed its copy. With {@code --balsa-join}, a member that still differs from an independent
 * majority after 30 s gets a CORRUPT alarm. During a tie, a member refuses the leader's snapshot if
 * that would overwrite the last copy of its own version of the data.
 */
package dev.balsa.server.member.hashes;
