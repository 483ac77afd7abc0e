package dev.balsa.client;

/**
 * Ends a watch whose cluster was restored from a backup or replaced by another one, so that events
 * it has delivered may no longer be true. As after a compaction, read the keys again and watch from
 * the read's revision plus one. That revision may be lower than those seen before.
 *
 * <h2>Corner cases of a restore</h2>
 *
 * <ul>
 *   <li><b>A client can miss a restore that keeps the cluster's ID and revision,</b> such as one
 *       with etcd's tools or from copies of the disks. Its watches and caches may then lack
 *       changes. Locks, barriers and elections are not affected. Jobs may pause for 30 s, and an
 *       instance may keep the wrong partitions for 40 s.
 *   <li><b>A write that was under way while the disks were copied</b> can take effect after the
 *       restore, whatever its result was.
 *   <li><b>A comparison of revisions</b> can match another write after such a restore, or one with
 *       {@code --bump-revision 0}. So a transaction of {@code Stm}, or a map's update of a record
 *       above 1 KiB, can overwrite that write. Counters and smaller records also compare the value.
 *   <li><b>A task can lose its place in its group</b> after a restore that lowers the revision, if
 *       its client adds it before it has noticed the restore. Later tasks may then run first.
 *   <li><b>A restore can bring back a lock that was released.</b> The client notices that and stops
 *       renewing the lock's lease, if it has permission to read the keys of that lease. If you
 *       passed in a lease of your own, the client remembers only the last 10,000 lock keys that it
 *       has released under that lease.
 *   <li><b>A client can report a restore that did not happen.</b> A nested transaction can put and
 *       delete the same key in one revision. A client that sees only one of the two changes,
 *       through a filtered watch or a read between them, may mistake that for a restore.
 *   <li><b>A job's {@code isRepeat()} is false</b> for a repeated run if the cluster keeps its ID
 *       and its revision rises by less than 100 million, as it does within 17 minutes of an earlier
 *       restore.
 * </ul>
 */
public final class ClusterRestoredException extends CompactedException {

  private static final long serialVersionUID = 1L;

  ClusterRestoredException(String message, Throwable cause) {
    super(message, 0, cause);
  }

  @Override
  BalsaException copy() {
    return new ClusterRestoredException(getMessage(), reason());
  }
}
