/**
 * The write-ahead log of a member, in etcd's format.
 *
 * <h2>How to use it</h2>
 *
 * <pre>
 *   Disk disk = new FileDisk();
 *   Path dir = dataDir.resolve("member/wal");
 *   if (!Wal.exists(disk, dir)) {
 *     Wal.create(disk, dir, WalConfig.DEFAULT, new WalMetadata(nodeId, clusterId).encode()).close();
 *   }
 *   Recovered past = Wal.open(disk, dir, WalConfig.DEFAULT);   // may throw WalDamagedException
 *   past.repairs().forEach(log::warn);                        // an unfinished write was cut off
 *   Wal wal = past.wal();
 *   for (;;) {
 *     wal.append(hardState, entries, true);                   // one write, one fdatasync
 *     acknowledge();                                          // only after append has returned
 *     while (idle() &amp;&amp; wal.doWork() > 0) {}                   // preallocates disk space
 *   }
 *   wal.saveSnapshot(mark);                                   // periodically
 *   Closeable deleted = wal.release(mark.index());            // the oldest segment; null if needed
 *   if (deleted != null) deleted.close();                     // frees its space
 * </pre>
 *
 * <p>After an exception from any call, the log cannot be used any more in this process; see {@link
 * dev.balsa.wal.Wal}.
 *
 * <h2>On disk</h2>
 *
 * <pre>
 *   member/wal/0000000000000000-0000000000000000.wal    segment 0, created before entry 0 + 1
 *              0000000000000001-00000000000186a1.wal    segment 1, created after entry 100,000
 *              newest-segment-0000000000000001          empty; its name shows if segment 1 is lost
 *              0.tmp                                    segment 2 while it is being prepared
 *              0000000000000001-00000000000186a1.wal.broken    copy from before a torn tail was cut
 *
 *   segment    crc  metadata  [state]  { entry | state | snapshot | crc }  zeros up to 64,000,000
 *
 *   frame      +--------+-----------------------------------------------+---------+
 *              | length | 08 type  10 crc  1a size  data                | padding |
 *              +--------+-----------------------------------------------+---------+
 *               8 bytes   a protobuf message of L bytes                   zeros, to 8 bytes
 *
 *   type       data                                    meaning
 *   1 metadata 08 nodeId 10 clusterId                  the member and its cluster
 *   2 entry    08 type 10 term 18 index [22 size data] one entry
 *   3 state    08 term 10 vote 18 commit               the hard state; the last one is valid
 *   4 crc      none                                    the running checksum
 *   5 snapshot 08 index 10 term [1a size members]      the storage contains the log up to here
 * </pre>
 *
 * <p>The checksum is a CRC-32C of the data of all records so far, across segments; so each record
 * also verifies all records before it.
 *
 * <h2>A worked example</h2>
 *
 * <p>Entry 1 of term 1 with the data "hi", appended to a new log and synced, then a clean close:
 *
 * <pre>
 *   offset  bytes                                                record
 *   0x00    04000000 00000084  0804 1000 00000000                crc 0
 *   0x10    11000000 00000087  0801 10.......... 1a07 08b42410f8ac01 ...   metadata
 *   0x30    0e000000 00000082  0805 10.......... 1a04 08001000 0000        snapshot 0, the start
 *   0x48    08000000 00000000  0804 10..........                 crc: all before this is durable
 *   0x58    10000000 00000000  0803 10.......... 1a06 080110001800         state: term 1
 *   0x70    14000000 00000084  0802 10.......... 1a0a 08001001180122026869 entry 1
 *   ...     state, crc
 * </pre>
 *
 * <h2>Torn or damaged?</h2>
 *
 * <p>Only the batch that was being written when the machine stopped may be unfinished, and nothing
 * in it had been acknowledged. It is cut off, and the member starts. Any other unreadable record is
 * damage: the member refuses to start, because it would lose acknowledged entries and votes that
 * its peers rely on. etcd's format alone cannot always tell the two apart. So a batch that follows
 * a synced one begins with a crc record, which readers of the format skip: a <em>sync mark</em>.
 * Everything before a sync mark had been durable, so if it cannot be read, it is damage. A clean
 * close ends the log with one. {@link dev.balsa.wal.TornTailDetector} has the rules.
 *
 * <p>The checksum does not cover a record's type and length; strict decoding detects wrong values
 * there. A test flips every bit of a log.
 *
 * <h2>A lost segment</h2>
 *
 * <p>The log begins after the last gap in the numbers of its segments, and a snapshot record must
 * cover everything before that. The loss of the newest segment leaves no gap, so {@link
 * dev.balsa.wal.NewestSegment} records its number.
 *
 * <h2>After a failed sync</h2>
 *
 * <p>A failed sync ends the process, but the lost pages stay in the page cache: Linux marks them as
 * clean, returns them to the next process, and loses them when the machine stops. So a log that was
 * not closed cleanly gets a new last segment when it is opened: a copy of the readable records,
 * completely synced before it is renamed to the old name. The copy may contain entries whose append
 * had failed, and they are durable then; the log never continues after records that are readable
 * but not durable.
 *
 * <h2>Differences from etcd's own log, within its format</h2>
 *
 * <ul>
 *   <li>Sync marks, see above.
 *   <li>A batch with entries and a new term or vote has the hard state before the entries, too, so
 *       no prefix of it has entries with a later term than the hard state.
 *   <li>A snapshot record beyond the commit index is followed by a hard state that commits it, in
 *       the same write.
 *   <li>Disk space is preallocated some megabytes ahead of the writes instead of a whole segment at
 *       once: a small log stays small, and no batch waits for 64 MB of zeros.
 *   <li>While the disk is slow, a segment may grow to twice its length, because a new one takes
 *       several syncs.
 * </ul>
 */
package dev.balsa.wal;
