/**
 * Applies log entries to the state machine.
 *
 * <p>A log entry holds one command. Its bytes are etcd's {@code InternalRaftRequest}, with the
 * client's request spliced in as it came:
 *
 * <pre>
 *   put "a" = "b", request id 7:
 *
 *   22 06 | 0a 01 61 12 01 62 | a2 06 02 | 08 07
 *   ^       ^                   ^          ^
 *   |       |                   |          ID = 7
 *   |       |                   field 100 (header), 2 bytes
 *   |       the client's PutRequest, untouched: key "a", value "b"
 *   field 4 (put), 6 bytes
 * </pre>
 *
 * <p>{@link dev.balsa.server.state.apply.CommandCodec} makes and reads such entries; {@link
 * dev.balsa.server.state.apply.Applier} executes them; {@link
 * dev.balsa.server.state.apply.MembershipApplier} does the same for membership changes by the rules
 * of {@link dev.balsa.server.state.apply.MemberRegistry}, and {@link
 * dev.balsa.server.state.apply.ClusterState} keeps the replicated state of the cluster itself. The
 * result is an {@link dev.balsa.server.state.apply.AppliedEntry}: the response for the client and
 * the events for the watchers.
 *
 * <p>The rule of the package: the outcome depends on the log alone, not on clocks, random numbers,
 * settings of this member or the iteration order of a hash table. Anything that may differ between
 * members (the size of the disk, the time, the caller) must be part of a command before it may have
 * an effect.
 */
package dev.balsa.server.state.apply;
