/**
 * Converts the data directory of a stopped etcd to Balsa's format, and back.
 *
 * <pre>
 *   etcd's                                  Balsa's                               by
 *   -------------------------------------   -----------------------------------   ------------------
 *   member/snap/db         the store        member/store                          ImportedStore
 *   member/snap/T-I.snap   members, to 3.5  in the store                          EtcdMembers
 *   member/wal             the log          member/wal: the store's index,        LogReplacement
 *                                           and the entries after it
 * </pre>
 *
 * <p>{@link dev.balsa.server.etcdcompat.takeover.EtcdTakeover} only reads etcd's files until the
 * new store and the new log are complete and durable. Then one rename replaces {@code
 * member/snap/db} by {@link dev.balsa.server.storage.store.EtcdStub}: before it the directory is
 * etcd's, after it Balsa's.
 *
 * <pre>
 *   step                                       a crash right after it leaves
 *   ----------------------------------------   ------------------------------------------------
 *   1 the store is made in member/incoming-X   etcd's directory: the next start begins again
 *   2 it becomes member/store                  the same
 *   3 the log is made in wal/balsa-log         the same
 *   4 the stub replaces snap/db                Balsa's: the next start continues with step 5
 *   5 the new log replaces the old one         Balsa's
 *   6 the stub replaces the directory snap     Balsa's
 * </pre>
 *
 * <p>Entries that etcd's store has not applied are not applied here. They are in the new log with
 * the same term, vote and commit index, and Raft handles them as it does when etcd restarts.
 */
package dev.balsa.server.etcdcompat.takeover;
