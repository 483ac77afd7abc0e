/**
 * Delivers the store's changes to watchers. Every watcher gets each event that it requested exactly
 * once and in order, without splitting revisions, and slow watchers do not delay others.
 *
 * <h2>Usage</h2>
 *
 * All calls are made by one thread, the apply thread:
 *
 * <pre>{@code
 * WatchHub hub = new WatchHub(store::view, WatchConfig.DEFAULT);
 * WatchStream stream = hub.open(sink);          // sink: sends the messages
 * stream.create(WatchRequest.of(key, rangeEnd)); // -> created message, then events
 *
 * store.beginBatch();
 * ApplyResult put = store.apply(Op.Put.of(key, value));
 * store.commitBatch(index, term);
 * hub.publish(put.events(), put.revision());     // every revision, in order
 * while (hub.doWork() > 0) {}                    // limited work per call
 *
 * stream.onReady();                              // when the sink is ready again
 * hub.tick(nowMillis);                           // periodically, for progress messages
 * hub.restored();                                // after a snapshot has replaced the store's state
 * }</pre>
 *
 * <h2>Data flow</h2>
 *
 * <pre>
 *   publish --&gt; WatcherIndex --&gt; group --&gt; its SYNCED watchers --&gt; sink, if ready
 *      |        key: hash table    |                  |
 *      |        interval: tree     |                  | not ready: remember the revision, nothing else
 *      v                           |                  v
 *   RecentHistory ---------------&gt; | &lt;----- LAGGING watchers, in their stream's list
 *   StoredHistory (read back) ---&gt; |          doWork takes the streams in turn, and each stream's
 *                                             watchers in turn, one message at a time
 * </pre>
 *
 * <ul>
 *   <li>Watchers of the same range form a group. A change is matched once per group, and its bytes
 *       ({@link dev.balsa.watch.EventBatch#wire}) are encoded once.
 *   <li>The sink may buffer messages until {@code doWork} flushes it. So a change that affects all
 *       watchers of a stream costs one write to the transport, not one per watcher.
 *   <li>There is no queue of events. If a stream cannot take more, its watchers only remember the
 *       next revision that they need.
 *   <li>The exception is a short queue of messages whose previous values are read {@linkplain
 *       dev.balsa.watch.WatchHub#readInBackground in the background}. Small events whose previous
 *       values are among the recent changes bypass it while it is empty.
 *   <li>With that, a {@link dev.balsa.watch.LargeRevision} need not fit into memory: the sink reads
 *       it in pieces, which watchers share through a bounded cache.
 *   <li>Recent changes are in memory, as long as there are watchers. Older ones are read from the
 *       store in pages, which are shared by watchers at the same position.
 *   <li>An idle watcher takes about 160 bytes if it is the only one of its key, including 40 for
 *       the key, and about 70 if it shares its range.
 * </ul>
 *
 * <h2>A worked example</h2>
 *
 * The store is at revision 7. Stream S creates watcher 0 on {@code [a, c)} from revision 5 and
 * watcher 1 on {@code b} for new events:
 *
 * <pre>
 * create [a,c) from 5   created 0 @7          watcher 0 LAGGING next=5
 * create b              created 1 @7          watcher 1 SYNCED
 * put b (8), published  events 1 @8 [b]       watcher 0 is not touched: it reads 8 later
 * requestProgress       (nothing)             remembered: watcher 0 is behind
 * doWork                events 0 @8 [5, 7, 8] one message; caught up: watcher 0 SYNCED
 * doWork                progress -1 @8        all watchers of the stream are synced
 * transport full
 * put b (9), published  (nothing)             both LAGGING next=9
 * transport ready       events 1 @9 [b], events 0 @9 [b]   from memory
 * compact 9, start 3    created 2 @9, then canceled 2 @0 with compact_revision 9
 * </pre>
 *
 * <h2>Guarantees</h2>
 *
 * <ol>
 *   <li>{@code created} is the first message with a watch id. Create requests of a stream are
 *       answered in order. After a cancellation, there are no messages with that id until it is
 *       created again.
 *   <li>A message contains whole revisions, in order: exactly one if it is live, up to 1,000 if the
 *       watcher is catching up. Only a watcher that allows fragments may get a revision in parts,
 *       and then no other message is sent on the stream between them.
 *   <li>A progress message with header revision R means that everything up to R has been delivered,
 *       to the watcher with that id or to all watchers of the stream.
 *   <li>A watcher that needs compacted history is canceled with the compact revision. Other
 *       watchers do not notice a compaction.
 * </ol>
 *
 * <h2>Differences from etcd</h2>
 *
 * etcd drops a manual progress request that it cannot answer immediately; the hub remembers one per
 * stream and answers it as soon as it can. etcd may deliver late events of a canceled watcher to
 * the next one with the same id; the hub does not.
 *
 * <p>Reading order: {@link dev.balsa.watch.WatchHub}, {@link dev.balsa.watch.Watcher} and its
 * states, {@link dev.balsa.watch.WatcherRegistry}, {@link dev.balsa.watch.LivePath}, {@link
 * dev.balsa.watch.CatchUp}, {@link dev.balsa.watch.RevisionRange}.
 */
package dev.balsa.watch;
