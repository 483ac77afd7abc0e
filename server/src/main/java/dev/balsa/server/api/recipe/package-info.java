/**
 * Locks and elections made of keys, leases and watches. They use the key layout of etcd's clients,
 * so that locks taken through the server's Lock service and by a client's own recipe exclude each
 * other.
 *
 * <pre>
 *   name/&lt;lease id, lower-case hexadecimal&gt;     one key for each participant, on its lease
 *
 *   owner        the participant whose key was created first
 *   waiting      each other participant waits until the next older key is deleted, then checks again
 *   gone         a key is deleted with its lease, so an owner that dies releases the lock
 * </pre>
 *
 * <p>{@link dev.balsa.server.api.recipe.QueueAcquisition} is one participant; {@link
 * dev.balsa.server.api.recipe.ReplicaCalls} has the single calls that recipes are made of.
 *
 * <pre>{@code
 * QueueAcquisition acquisition =
 *     new QueueAcquisition(new ReplicaCalls(memberApi, credentials), cleanUps, granted, name);
 * acquisition.enter(leaseId, value, false)
 *     .thenCompose(acquisition::whenFirst)
 *     .whenComplete((place, failure) -> ...);
 * acquisition.leave();      // gives up the place, or the wait for it
 * }</pre>
 *
 * <p>Nothing here blocks. Futures complete on the member's own threads, so their callbacks must not
 * block either.
 *
 * <h2>Differences from etcd</h2>
 *
 * <p>These differences concern the server's {@code Lock} and {@code Campaign} calls. All calls with
 * the same name and lease share one key, and a cancelled call deletes that key.
 *
 * <ul>
 *   <li><b>A repeated call writes the key again,</b> and keeps its place in the queue. Say that a
 *       client's {@code Lock} times out, and the client calls again: the new write keeps the delete
 *       for the first call from releasing the lock of the second. The member skips that write if it
 *       has recently granted the lock to this key, except for a {@code Campaign} whose value is new
 *       or larger than 4 KiB.
 *   <li><b>If another call of the lease is cancelled while a repeated call waits,</b> the repeated
 *       call takes a new place at the end of the queue instead of failing; {@code Resign} then
 *       needs the new revision. The repeated call does fail if its member learns of the
 *       cancellation from a snapshot. The call that created the key takes no new place. After
 *       {@code Unlock}, {@code Resign} or a delete, a waiting call fails at its turn, as in etcd.
 *   <li><b>A waiting {@code Campaign} whose key is deleted</b> fails at its turn with {@code
 *       requested lease not found}. etcd reports it as elected, although it has no key.
 *   <li><b>If another request writes the key of a waiting call,</b> the call writes the key once
 *       more when its turn comes. During a {@code NOSPACE} alarm, it waits until it can write. If
 *       the key was deleted and created again, the call waits at that later place.
 *   <li><b>A cancelled call does not delete its key</b> if the key is first in the queue and
 *       another request has written it, because that request may have been granted the lock. Unlock
 *       or revoke the lease if you cancel a repeated call just as its turn comes.
 * </ul>
 */
package dev.balsa.server.api.recipe;
