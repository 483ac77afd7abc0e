/**
 * etcd's peer protocol, with which a Balsa member takes part in a cluster of etcd members: HTTP/1.1
 * with endless responses as streams.
 *
 * <p>The receiver of a stream opens the connection. So there are four streams between two members,
 * and single requests while one of them is missing:
 *
 * <pre>
 *   A                                             B
 *   GET /raft/stream/msgapp/A    ------------&gt;    entries of the log
 *   GET /raft/stream/message/A   ------------&gt;    everything else
 *   entries of the log           &lt;------------    GET /raft/stream/msgapp/B
 *   everything else              &lt;------------    GET /raft/stream/message/B
 *   POST /raft                   ------------&gt;    one message, while no stream is open
 * </pre>
 *
 * <p>{@link dev.balsa.server.etcdcompat.peer.EtcdLink} sends messages, {@link
 * dev.balsa.server.etcdcompat.peer.EtcdPort} receives them, and {@link
 * dev.balsa.server.etcdcompat.peer.EtcdLookup} queries the cluster before this member joins. {@code
 * StreamFrames} and {@code RaftMessageCodec} define the format.
 *
 * <p>etcd trusts its peers: a message that it cannot handle crashes its process, and a committed
 * entry that it cannot handle crashes all members, again at each start. This package and {@link
 * dev.balsa.server.state.apply.ApplyRules} therefore ensure three things: nothing is sent that etcd
 * does not know; only removed members get a rejection that etcd takes as its own removal; and a
 * Balsa member whose data differ leaves the cluster ({@code PeerHashCheck}) before an etcd member
 * has to.
 *
 * <p>When the move from etcd is finished, {@link dev.balsa.server.etcdcompat.peer.SwitchingLink}
 * changes over to Balsa's protocol.
 *
 * <p>Everything runs on one thread, which also runs consensus; nothing may block there.
 */
package dev.balsa.server.etcdcompat.peer;
