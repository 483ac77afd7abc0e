/**
 * Compares the members' data by their hashes: the leader periodically, and each member at its start
 * or when it is suspected. {@code DamagePolicy} decides what follows from a difference.
 */
package dev.balsa.server.member.hashes;
