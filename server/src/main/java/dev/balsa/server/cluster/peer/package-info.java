/**
 * Transport between members: gRPC on the peer port, with Balsa's own protocol.
 *
 * <p>{@link dev.balsa.server.cluster.peer.PeerTransport} sends, {@link
 * dev.balsa.server.cluster.peer.PeerPort} receives.
 *
 * <pre>
 *   service balsa.Peer
 *     Messages    stream of messages -> pongs       small and urgent: heartbeats, votes, answers
 *     Entries     stream of messages -> pongs       messages with entries, in order
 *     Snapshot    stream of parts -> signs of life  a snapshot of the store for a member that lags
 *     KeepAlive   etcdserverpb.LeaseKeepAlive...    renews a lease for a client of a follower
 *     TimeToLive  etcdserverpb.LeaseTimeToLive...   remaining TTL of a lease
 *     HashKV      etcdserverpb.HashKV...            hash of the member's store
 *     Version     etcdserverpb.Status...            its status, release and health; or health alone
 *
 *     SendSnapshot  the leader's SNAPSHOT message -> that of the snapshot which this member has sent
 *                 in its place
 *
 *     Members     the member list; open to every caller, so that a member can join
 *     Join        members with --balsa-join find each other; open to every caller, see cluster.join
 *     Promote     promotes a learner, for a client of another member
 *
 *     Reverse     stream of bytes -> bytes          a connection in the opposite direction
 *
 *   with every call    balsa-protocol  "1"
 *                      balsa-cluster   cluster id, hexadecimal
 *                      balsa-from      member id of the caller
 *                      balsa-to        member id of the callee
 *                      balsa-process   distinguishes processes with the same data; streams only
 *                      balsa-urls      the caller's peer URLs, for members that do not know it yet
 *                      balsa-urls-bin  the same in UTF-8, only if they are not ASCII
 *                      balsa-proof     HMAC of the IDs and URLs, if the caller has a join secret
 *                      balsa-history   the caller's history ID, hexadecimal
 *                      balsa-format    the newest cluster format that the caller supports
 *   with a rejection   balsa-removed   the caller was removed from the cluster
 *                      balsa-duplicate another process with the caller's ID is alive
 *
 * </pre>
 *
 * <p>{@link dev.balsa.api.WireExtension} lists what Balsa adds to etcd's messages.
 *
 * <p>With a join secret, all of this runs inside TLS ({@link
 * dev.balsa.server.cluster.peer.PeerEncryption}), and "every caller" is one that has the secret.
 * Members with certificates of their own prove the secret in each call instead.
 *
 * <p>HTTP/1.1 clients get etcd's pages there: {@code /members}, {@code /version}.
 *
 * <p>If the leader's process ends, followers need not wait for the election timeout: when the
 * connection to it breaks and the next attempt fails at once, consensus is notified ({@link
 * dev.balsa.server.member.PeerHost#gone}).
 *
 * <p>Each pair of members has four connections: one for each stream in each direction, so that a
 * large entry never delays a heartbeat. Where only one of them can dial the other, because of a
 * firewall or a wrong address, that one opens connections for the other direction, too: {@link
 * dev.balsa.server.cluster.peer.ReverseConnections}. Releases without this feature answer
 * UNIMPLEMENTED, and cannot send to such a member. A caller that belongs to another cluster, uses
 * another protocol version or addresses another member is rejected before its first message, and
 * both sides log this once.
 *
 * <p>Messages are encoded as protobuf, by hand-written code, which copies the data of entries
 * straight into one array of the message's size:
 *
 * <pre>
 *   1 type      varint    raft.MessageType's number
 *   2 from      fixed64   3 to        fixed64
 *   4 term      varint    5 log_term  varint    6 index  varint    7 commit  varint
 *   8 reject    bool      9 reject_hint varint
 *  10 context   fixed64
 *  11 snapshot  message   1 index, 2 term, 3 voters, 4 learners, 5 outgoing voters, 6 next learners
 *                         (each repeated fixed64), 7 auto_leave of the joint configuration (bool)
 *  12 entries   message   1 type, 2 term, 3 index (varints), 4 data (bytes)
 * </pre>
 *
 * <p>An empty message is a ping, and is answered. Entries get the same answer every few seconds
 * while their bytes arrive. After five election timeouts of silence a stream is closed together
 * with its connection, because the operating system may take minutes to notice lost packets. A
 * stream also ends when its sender opens a newer one.
 *
 * <p>A snapshot of a store ({@code Snapshot}, a stream of parts both ways over a connection of its
 * own) is also a stream of protobuf messages; the first has fields 1 and 2, the last 4 and 5, the
 * others 3 and 4:
 *
 * <pre>
 *   1 message   message    the leader's SNAPSHOT message, with index, term and voters
 *   2 size      varint     bytes of the whole snapshot
 *   3 data      bytes      the next bytes, 256 KiB at most; package store describes them
 *   4 checksum  fixed32    CRC-32C of data; in the last part that of the whole snapshot
 *   5 last      bool       the snapshot is complete
 *
 *   sender      reads the next part when the transport and its SnapshotWindow have room
 *   receiver    asks for the next part when the disk has taken one: at most four in memory
 *               confirms each but the last with one byte, which the header balsa-confirms announces
 *               sends an empty message now and then while it receives or processes data
 *               ends the call with OK when the snapshot is durable and checked, else with the reason
 *   both        give up when nothing has moved for 30 seconds; the next attempt starts anew
 * </pre>
 *
 * <p>All message streams share one thread with consensus ({@link
 * dev.balsa.server.member.PeerLink#start}): the answer to a message is sent without waking another
 * thread.
 *
 * <p>Nothing here blocks, and all queues are bounded: a full queue drops new messages, and
 * consensus is notified that the member is unreachable.
 */
package dev.balsa.server.cluster.peer;
