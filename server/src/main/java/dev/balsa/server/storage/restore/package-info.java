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
 *
 * <p>A member restores a {@code RestorableState}: a {@code SavedSnapshot}, or the {@code
 * NewestState} of a backup directory. {@code balsautl} can also choose an earlier moment. Both read
 * archived logs with {@code BackupReader}, and write with {@code RestoredMemberWriter}.
 *
 * <h2>The revision after a restore</h2>
 *
 * <p>It is the time, as {@code RevisionClock} counts it. If the clock is behind the backup, or not
 * between 2026 and 2057, it is a billion more than the backup's. Such a revision is ahead of the
 * clock, as is one for which {@code --bump-revision} has asked: by 2.8 hours for each billion.
 * Until the clock has caught up, a restore from a file passes it only with a sufficient bump. With
 * {@code --backup-dir}, a single member also begins above all backups in that directory. An
 * automatic restore passes every earlier automatic one, whatever the clock says.
 *
 * <p>The members of a fixed list must have equal data, so they cannot each take their own clock.
 * Each adds a billion to the backup's revision, or a second if an earlier restore has already
 * raised it to a time. Before they serve, they all move on to the leader's time. A member that
 * starts later gets a snapshot.
 *
 * <p>A restored cluster replaces its predecessor, so the next restore works with the files of both
 * in place. If the predecessor has gone on writing after the restore, the members do not choose
 * between the two.
 */
package dev.balsa.server.storage.restore;
