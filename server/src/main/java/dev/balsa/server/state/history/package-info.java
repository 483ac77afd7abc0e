/**
 * Records when each revision was written; {@link dev.balsa.server.state.history.Moment} parses a
 * time as users type it.
 *
 * <pre>
 *   leader         EntryClock             adds its time to the first entry of each second   6 bytes
 *   every member   RevisionTimeRecorder   reads it when the entry is applied, and stores    2 to 4 bytes a second
 *                                         it beside the key space, in the entry's batch
 *   any thread     RevisionTimes          maps times to revisions and back
 * </pre>
 *
 * <p>Because the time is in the log, all members have the same times whenever they apply an entry:
 * after a restart, after a crash, after a day without connection. A snapshot of the store includes
 * the times. Entries from leaders that run an older release have no time: each member then uses its
 * own clock. So it does during a move from etcd, but only for automatic compaction, where a time
 * that is too late does no harm.
 *
 * <p>Only seconds with writes take space. The times of compacted revisions are removed; above a
 * limit the older half of the rest is thinned out.
 */
package dev.balsa.server.state.history;
