/**
 * The running member: the key-value store on a {@link dev.balsa.raft.node.RaftNode}, and the
 * interfaces that its services use ({@link dev.balsa.server.member.MemberApi}).
 *
 * <p>{@link dev.balsa.server.member.Member} puts the parts together and stops them. The node drives
 * consensus, the log and the threads; this package supplies what it runs with:
 *
 * <ul>
 *   <li>{@link dev.balsa.server.member.KvStateMachine} applies entries to the store, notifies
 *       watchers and expires leases.
 *   <li>{@link dev.balsa.server.member.KvEntryCodec} keeps entries in etcd's format.
 *   <li>{@link dev.balsa.server.member.PeerLink} is the transport, and carries queries between
 *       members.
 *   <li>{@link dev.balsa.server.member.HistoryGuard} keeps two foundings of a cluster with the same
 *       IDs apart.
 *   <li>{@link dev.balsa.server.member.MemberListener} logs changes of leader, and drives the
 *       periodic tasks.
 * </ul>
 *
 * <p>Each interface of {@link dev.balsa.server.member.MemberApi} has one implementation, named
 * {@code Local...}. Other members reach this one through {@link dev.balsa.server.member.PeerHost}.
 * The subpackages {@code damage}, {@code health}, {@code heap}, {@code leases}, {@code membership}
 * and {@code tasks} are used by this package and do not use it. The others, {@code hashes}, {@code
 * space} and {@code upgrade}, are periodic tasks on top of it; {@code maintenance} has the list of
 * all tasks, which bootstrap passes in.
 */
package dev.balsa.server.member;
