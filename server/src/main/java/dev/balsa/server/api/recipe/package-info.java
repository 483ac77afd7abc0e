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
 */
package dev.balsa.server.api.recipe;
