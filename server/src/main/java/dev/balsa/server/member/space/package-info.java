/**
 * The periodic tasks that keep room for writes, in the store's quota and in the heap. Every member
 * measures and reports ({@link dev.balsa.server.member.space.SpaceMonitor}); only the leader
 * compacts, as {@link dev.balsa.server.member.space.CompactionPolicy} decides.
 */
package dev.balsa.server.member.space;
