/**
 * Writes the state of a member as an etcd database file: the format that {@code
 * Maintenance.Snapshot} sends, and that {@code etcdctl snapshot restore} and {@code balsautl} read.
 *
 * <pre>
 *   store, pinned snapshot      bbolt file, see dev.balsa.mvcc.bolt
 *   ---------------------------      ---------------------------------------------------------
 *   key, lease, alarm, members, ...  the buckets of the same names, byte for byte
 *   meta                             consistent_index, term and the compaction marks unchanged;
 *                                    confState derived from the members; storageVersion, from 3.6 on
 *   cluster                          clusterVersion, at most the version the file is written for
 * </pre>
 *
 * <p>A file is written for the version that clients see ({@code --api-version}): an etcd of that
 * version or newer can restore it. Files for versions before 3.6 have no storageVersion, as in
 * etcd.
 *
 * <p>{@link dev.balsa.server.storage.backup.StateFile} reads the records twice: once to measure,
 * because the header of a bbolt file contains the positions of its trees, then to write. It needs
 * no temporary files, so a member whose disk is nearly full can still be backed up.
 */
package dev.balsa.server.storage.backup;
