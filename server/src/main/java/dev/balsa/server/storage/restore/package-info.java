/**
 * Creates a data directory from a backup, for {@code balsautl} and for a cluster that restores
 * itself.
 *
 * <pre>
 *   backup (bbolt file + SHA-256) --+                                  data-dir/member/wal    a log that begins
 *                                   +--&gt;  StateImport  --&gt;                                    with the members
 *   etcd's member/snap/db + wal   --+     NewMemberDirectory           data-dir/member/store  the state, at that log's mark
 * </pre>
 *
 * <p>{@code NewMemberDirectory} builds a data directory under another name and renames it at the
 * end, so a server never starts on the remains of an interrupted attempt. Imported data is checked
 * as a server checks it at startup: every revision is in its place, and the versions of each key
 * are consecutive.
 *
 * <p>One thread reads the history and builds the key index, others write the table files, and
 * {@code BackupVerification} checks the file meanwhile. Nothing is applied to the state before that
 * check has passed.
 */
package dev.balsa.server.storage.restore;
