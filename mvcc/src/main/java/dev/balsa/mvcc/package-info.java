/**
 * The MVCC key-value store: every change gets a revision, and every revision can be read until it
 * is compacted.
 *
 * <h2>How to use it</h2>
 *
 * <p>One thread, the apply thread, changes the store; any thread reads it.
 *
 * <pre>{@code
 * Store store = Store.open(RocksBackend.open(directory), StoreConfig.DEFAULT);
 * long next = store.appliedIndex() + 1;                     // next log entry to apply
 *
 * store.beginBatch();                                       // the apply thread
 * ApplyResult put = store.apply(Op.Put.of(key, value));     // put.events() go to watchers
 * ApplyResult txn = store.apply(new Op.Txn(compares, success, failure));
 * store.commitBatch(next + 1, term);                        // one atomic write; then readers see it
 *
 * View view = store.view();                                 // any thread, no lock
 * RangeResult now = view.range(Op.Range.of(KeyRange.prefix(prefix), 0));
 * RangeResult then = view.range(Op.Range.of(KeyRange.prefix(prefix), now.revision() - 5));
 *
 * store.flush();                                            // a background thread, periodically
 * long keepLogFrom = store.flushedAppliedIndex() + 1;
 *
 * store.beginBatch();                                       // the apply thread again
 * store.compact(revision);                                  // reads below fail from the commit on
 * store.commitBatch(next + 2, term);
 * while (store.compactStep(1_000) > 0) { }                  // between batches, a bounded step at a time
 * }</pre>
 *
 * <h2>Data layout</h2>
 *
 * <pre>
 *   memory                                             backend
 *   KeyIndex: key -&gt; its revisions                     Space.KEY: revision -&gt; KeyValue
 *   LeaseTable: lease -&gt; the leaves with its keys      Space.LEASE, META, ALARM, MEMBERS, ...
 *   RecentValues: current versions of keys
 *     that were read
 *   LeafVersionCache: small versions of leaves of the
 *     index that lists read repeatedly, framed         scratch file, deleted on exit
 *   IndexLeaf.locations: place of each key's           ValueRing: current versions that were read
 *     last version in the ring                           more than once, in key order
 *
 *   a history key                                      its value
 *   0              8   9             17  18
 *   +--------------+---+--------------+---+            a put:       mvccpb.KeyValue, in wire format
 *   | main, 8 B BE | _ | sub, 8 B BE  | t |            a tombstone: mvccpb.KeyValue with only the key
 *   +--------------+---+--------------+---+
 *                    t only for a tombstone
 * </pre>
 *
 * <p>{@code main} counts operations that changed something; {@code sub} counts the changes inside
 * one. A get is one lookup in the index and, unless the version is among the recent ones, one read
 * of the backend. Counts, revision filters, sorts by anything but the value, and keys-only lists of
 * current versions never leave the index. A keys-only list reads an old version for its lease, but
 * only if it was replaced before the store was opened, or if its leaf has had leases since it was
 * replaced.
 *
 * <p>A plain list ({@link dev.balsa.mvcc.View#list}) is encoded leaf by leaf, directly in wire
 * format. The second list that reads an unchanged leaf of the index caches the versions of all its
 * keys in one array, framed as field 2 of a message; later lists copy slices of that array. The
 * array is used only as long as none of these keys has a newer revision.
 *
 * <p>Versions of half a KiB and more stay off the heap. The backend stores them by revision, so
 * each read costs a search, a block read and a copy. A version that is read a second time is copied
 * into a ring buffer in an unlinked file, in key order, where one read returns all versions of a
 * leaf. The operating system caches that file while memory is available, and the process stays
 * small. A changed key loses its location in the ring, so its next read goes to the backend, for
 * that key alone.
 *
 * <h2>Generations and compaction</h2>
 *
 * <p>A new store is at revision 1. The time from a key's creation to its deletion is a
 * <i>generation</i>; its puts are versions 1, 2, 3 of it.
 *
 * <pre>
 *   operation                 revision   what is stored                            history of "a" in the index
 *   put a=x                   2          2_0  {a, create 2, mod 2, version 1, x}    {2}
 *   txn: put b=1, put a=y     3          3_0  {b, create 3, mod 3, version 1, 1}
 *                                        3_1  {a, create 2, mod 3, version 2, y}    {2, 3}
 *   delete a                  4          4_0t {a}                                   {2, 3, 4t}
 *   put b=2                   5          5_0  {b, create 3, mod 5, version 2, 2}
 *   put a=z                   6          6_0  {a, create 6, mod 6, version 1, z}    {2, 3, 4t} {6}
 *
 *   a read of "a" sees        at 2: x    at 3: y    at 4 and 5: nothing    at 6: z
 * </pre>
 *
 * <p>A compaction keeps, of each key, the newest entry at or below its revision, because a read at
 * that revision still needs it; a tombstone it keeps only at exactly that revision, so that a
 * watcher starting there still sees the deletion:
 *
 * <pre>
 *   compact at   "a" keeps          "b" keeps    removed
 *   2            {2, 3, 4t} {6}     {3, 5}       nothing
 *   3            {3, 4t} {6}        {3, 5}       2_0
 *   4            {4t} {6}           {3, 5}       2_0 3_1
 *   5            {6}                {5}          2_0 3_0 3_1 4_0t
 * </pre>
 *
 * <p>The compaction revision is one record in the batch of the compaction command. The versions are
 * removed later, in bounded steps: the oldest entries of a key first, in the backend first and then
 * in the index. After a crash at any point the remaining history is valid, the compaction revision
 * is stored, and removal starts over. Long runs of dead versions are deleted as ranges of revisions
 * ({@link dev.balsa.mvcc.DeadRanges}), and all others one by one.
 *
 * <h2>Why reads need no lock</h2>
 *
 * <ol>
 *   <li>A leaf of the index only grows, by keys and entries with revisions that are not published
 *       yet. Readers select entries by a published revision, so the writer appends without a copy.
 *   <li>Every other change makes a new leaf and a new path to it (copy on write).
 *   <li>A {@link dev.balsa.mvcc.View} holds one root, one revision and one compaction revision.
 *       Readers reach it through one volatile field, which is written after the backend has stored
 *       the batch.
 *   <li>Stored versions never change; they can only be removed, and only below a published
 *       compaction revision. So if a view's index refers to a version that the backend does not
 *       have, it has been compacted since: a read of the current revision retries on the newest
 *       view, and a read of an explicit revision fails with COMPACTED. If no newer compaction
 *       explains it, the storage is damaged, and the read fails with that message.
 * </ol>
 *
 * <h2>Results of any size</h2>
 *
 * <p>{@link dev.balsa.mvcc.Store#applyDeferred} only notes the reads of an operation, each with the
 * revision and the number of changes before it. The history has that state, so a {@link
 * dev.balsa.mvcc.ResultReader} can run them later, on any thread, and a {@link
 * dev.balsa.mvcc.RangeCursor} page by page. A {@link dev.balsa.mvcc.PinnedRevision} keeps them
 * readable if a compaction comes first.
 *
 * <h2>The saved key index</h2>
 *
 * <p>Opening a store reads its whole history: about a third of a million versions a second and
 * core. {@link dev.balsa.mvcc.Store#saveIndex} saves the index of one published view, so that the
 * next start reads the saved index (several million keys a second) and only the history after its
 * revision:
 *
 * <pre>
 *   file      header  block ... block                     numbers are big endian, n is a varint
 *
 *   0            8            12              20           24
 *   +------------+------------+---------------+------------+
 *   | BALSAIDX   | version 1  | revision      | crc32c     |        header
 *   +------------+------------+---------------+------------+
 *
 *   0      1          5            9              9+length
 *   +------+----------+------------+--------------+------------+
 *   | kind | length   | crc32c     | payload      | crc32c     |    block, about 64 KiB; both checksums
 *   +------+----------+------------+--------------+------------+    include the block's number
 *
 *   K   keys in ascending order    key, history                   as IndexEncoder writes them
 *   L   keys attached to leases    key, n lease
 *   E   the end                    n keys, n keys attached to leases
 * </pre>
 *
 * <p>Why the result equals an index built from the whole history:
 *
 * <ol>
 *   <li>The store is flushed after the file is written, and only then is the file renamed to its
 *       final name. So the backend is never behind the file, whatever a crash loses.
 *   <li>Every change after the file's revision is in the history after that revision, unless
 *       compaction has removed it. Compaction removes nothing above its revision, and the first
 *       write that removes something records that revision ({@code balsaRemoving}): an older file
 *       is not used.
 *   <li>Entries that compaction has removed below the file's revision are dropped while the file is
 *       read: everything removable at the last finished compaction. Entries that only an unfinished
 *       compaction may have removed stay; readers cannot reach them, and they go when removal
 *       starts over.
 *   <li>The checksum over all live versions, which every batch stores, is compared at the end.
 * </ol>
 *
 * <p>A file that is damaged or does not match the backend is rejected with the reason, and the
 * whole history is read instead.
 *
 * <h2>Intentional peculiarities</h2>
 *
 * <ul>
 *   <li>A sort target without a sort order applies the limit in key order first and sorts
 *       afterwards, as etcd does; clients can observe it.
 *   <li>The revision in a nested transaction's response is 0, because etcd leaves that header
 *       empty.
 *   <li>A compare of a missing value is false whatever the operator; of a missing number it
 *       compares with 0.
 *   <li>compactRevision is -1, not 0, in a store that has never been compacted.
 * </ul>
 *
 * <p>Reading order: {@link dev.balsa.mvcc.Store#apply}, then {@link dev.balsa.mvcc.Writer}; {@link
 * dev.balsa.mvcc.KeyHistory}, {@link dev.balsa.mvcc.KeyIndex}, {@link dev.balsa.mvcc.IndexLeaf};
 * {@link dev.balsa.mvcc.View}, {@link dev.balsa.mvcc.RangeReader}; {@link
 * dev.balsa.mvcc.Compactor}, {@link dev.balsa.mvcc.IndexLoader}, {@link
 * dev.balsa.mvcc.IndexRebuilder}, {@link dev.balsa.mvcc.IndexImage}.
 */
package dev.balsa.mvcc;
