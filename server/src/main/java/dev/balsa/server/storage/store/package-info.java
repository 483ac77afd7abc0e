/**
 * Where a member keeps its store, and how snapshots of it are sent and received.
 *
 * <p>{@link dev.balsa.server.storage.store.StoreDirectory} keeps it in RocksDB, {@link
 * dev.balsa.server.storage.store.MemoryStoreLocation} on the heap. Both implement {@link
 * dev.balsa.server.storage.store.StoreLocation}.
 *
 * <h2>Directories</h2>
 *
 * <p>{@link dev.balsa.server.storage.directory.DirectoryEntry} lists them. A directory's name shows
 * its state, and every step is one rename, made durable before the next:
 *
 * <pre>
 *   step                                       a crash right after it leaves
 *   ----------------------------------------   -----------------------------------------------------
 *   1 files written and synced in incoming-X   incoming-X: removed at the next start
 *   2 incoming-X becomes store-X               store has reached the log's mark: store-X is removed
 *   3 the log saves the mark X                 store has not, store-X has: store is removed
 *   4 the running store is swapped             the same
 *   5 store becomes removed-store, is deleted  one store: it is opened
 *   -- at the next start --
 *   6 store-X becomes store                    one store
 * </pre>
 *
 * <p>So the third step, one record in the log, is the commit point. The next start needs no other
 * record: it uses the first store that has applied the log up to its mark, because a store is
 * flushed before the log is marked. A directory is never renamed while RocksDB has it open.
 *
 * <h2>The saved key index</h2>
 *
 * <p>The package documentation of {@code mvcc} describes the format and how it is validated. It is
 * written to {@code key-index.new}, synced and renamed over the old one, and the directory is
 * synced. It is in the store's own directory, so it can never be mistaken for another store's. When
 * it is written:
 *
 * <pre>
 *   after a flush of the store     if the new revisions are at least half as many as the records, and at least 100,000
 *   before a compaction removes    if it is older than the compacted revision; the removal waits for it, once a minute at most
 *   at the stop                    if there are 10,000 new revisions, or it is older than a compaction
 *   for a snapshot                 always, into the snapshot; the receiver verifies the other files' checksums instead of reading every record
 *   at the end of a restore        always, so that the first start is as fast as later ones
 *   never                          below 50,000 records, which are read in a tenth of a second
 * </pre>
 *
 * <h2>A snapshot as bytes</h2>
 *
 * <p>The files of a RocksDB checkpoint (hard links: it takes no space of its own while it is sent),
 * one after the other; numbers are big endian:
 *
 * <pre>
 *   snapshot   file ... file  'E'
 *
 *          0   1            3          3+n                11+n
 *          +---+------------+----------+------------------+------------------+
 *   file   |'F'| n, 2 bytes | n: name  | length, 8 bytes  | the file's bytes |
 *          +---+------------+----------+------------------+------------------+
 * </pre>
 *
 * <p>A member that encrypts its store sends the files of an empty one and, as its last file, a log
 * with all records, which RocksDB replays when the receiver opens the directory: {@link
 * dev.balsa.mvcc.backend.ContentLog}. So neither side needs files in plain text. It also accepts
 * only this form; if it refuses another one, the next attempt has it.
 *
 * <p>The transport and RocksDB have checksums; building the key index from the snapshot reads, and
 * so checks, every record.
 *
 * <h2>Disk space</h2>
 *
 * <p>{@code defrag} leaves a large store alone if it would gain less than 5 %. A backup keeps the
 * versions that existed at its start until it ends, also while its client has stopped reading.
 *
 * <p>The leader serves a member that lags from its log on disk, and sends a snapshot only if the
 * snapshot is smaller than the missing entries. So the leader keeps more log than {@code
 * --max-wals} says, but never takes more than half of the free space:
 *
 * <table>
 *   <caption>Log that the leader keeps</caption>
 *   <tr><th>while a member <th>the log can grow to
 *   <tr><td>is away <td>the size of the store, and 4 GiB at most; 320 MiB even for a small store
 *   <tr><td>receives a snapshot or catches up <td>eight times the size of the store
 * </table>
 *
 * <p>The log and {@code balsactl cluster status} show the progress every ten seconds, and say when
 * a member cannot keep up with the writes. Such a member does not slow the others down.
 *
 * <p>An observer that lags far gets its snapshot from another observer if possible.
 */
package dev.balsa.server.storage.store;
