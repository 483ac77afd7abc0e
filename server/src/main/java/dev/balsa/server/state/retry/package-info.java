/**
 * Exactly-once writes: the replicated cache that lets a client repeat a write whose response is
 * lost (Raft paper, section 8). It needs cluster format 3.
 *
 * <h2>The protocol</h2>
 *
 * <p>A client first gets a <i>ticket</i> with a linearizable read, which stores nothing. The ticket
 * has the cache's <i>epoch</i>, which names this history of the cluster, and its <i>position</i>,
 * which counts the writes that it has recorded. The client renews the ticket while it writes.
 *
 * <p>Each put, delete, transaction, grant and revocation then gets a {@link dev.balsa.api.WriteId}:
 * the ticket, a <i>slot</i> and a <i>sequence</i> number. All attempts carry the same ID, in a
 * field of the request. As in NFS 4.1, a slot has one write under way, and its next write
 * acknowledges that one. So the cache needs one record for each slot, and a write that is stuck
 * holds back no other acknowledgement. Slots have random 64-bit numbers. In a slot, sequence
 * numbers grow, and positions never fall. A part of each sequence number is random, because a
 * process may be copied with its slots; the client's {@code WriteSlot} has the details.
 *
 * <p>Every attempt goes through the log. Its caller needs the usual permissions, and the first
 * matching row decides:
 *
 * <pre>
 *   the ticket has another epoch, or a position in the future    refuse
 *   the slot has no record, the ticket is before the horizon     refuse
 *   the slot has no record                                       execute and record
 *   the record is another user's, or has a higher sequence       refuse
 *   the record has the same sequence                             answer from the record
 *   the record has a lower sequence                              execute and replace it
 * </pre>
 *
 * <p>The <i>horizon</i> is the position of the last record that was evicted. The oldest records are
 * evicted when the cache is full, and after ten minutes by the times in the log. A step of those
 * times counts as a minute at most, so that a leader with a wrong clock does not empty the cache. A
 * cluster without writes keeps its records.
 *
 * <h2>Why no write is executed twice</h2>
 *
 * <ul>
 *   <li><b>A late attempt.</b> A record's position is above that of its ticket. So after a write,
 *       either its slot has a record with at least its sequence, or the horizon has passed its
 *       ticket and those of the slot's earlier writes.
 *   <li><b>Crashes and snapshots.</b> The records are in the store, and are written in the same
 *       batch as the write's effect.
 *   <li><b>Restores.</b> A backup has the records, so that the archived log after it is applied as
 *       it was the first time. The restore then deletes them with the epoch. The first command in
 *       format 3 that finds no epoch makes its own request ID the new one. Copies of all disks keep
 *       their epoch, but have a write's record exactly if they have its effect.
 *   <li><b>Servers without the feature,</b> and proxies that would drop the field. Every attempt
 *       with an ID, the first one too, calls the service {@link dev.balsa.api.WriteMethods
 *       balsa.Writes}, which they do not know. A member that knows it proposes the write only after
 *       it has applied format 3. A write that was sent without an ID never gets one.
 * </ul>
 *
 * <p>A refusal says nothing about other attempts. If one of those may have had an effect, the
 * client reports an unknown outcome. Otherwise it starts over with a new ticket and slot, and after
 * a second refusal without an ID, so that an overrun cache stops no write.
 *
 * <h2>What a record holds</h2>
 *
 * <p>It holds the revision, the branches taken and the numbers of deleted keys; or a lease's ID and
 * time to live; or the store's error, such as a missing lease, which is thus final for all
 * attempts. The retry brings the request again, and the member reads ranges and previous values
 * from the history, with the caller's current permissions. If that history is compacted, the error
 * says that the write was executed. A replayed result has its original revision, and changes no
 * lease's time.
 *
 * <p>Refusals for lack of space or of a permission are not recorded, and a member can give them
 * before the log is asked. If a retry meets one, the outcome stays unknown.
 */
package dev.balsa.server.state.retry;
