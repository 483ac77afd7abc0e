package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.DamageRecordingBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.mvcc.backend.WriteBehindBackend;
import java.util.function.Consumer;

/**
 * A backend and everything that is rebuilt from it. A store has one instance at a time; installing
 * a snapshot of another member's store replaces it as a whole.
 */
final class StoreContents {

  /** A leaf whose versions take more than this is not cached on the heap for lists. */
  private static final int MAX_LEAF_BYTES = 64 << 10;

  /** Slow readers may keep as much of an old index as the caches take, and at least this much. */
  private static final long MIN_PINNED_BYTES = 4 << 20;

  final WriteBehindBackend backend;
  final KeyIndex index;
  final StoredValues values;
  final LeaseTable leases;
  final StateHash hash;
  final Writer writer;
  final Compactor compactor;
  final RevisionPins pins;
  final AuxiliarySpaces auxiliary;

  /** The log position of the backend when it was read. */
  final StoredPosition position;

  /** Whether the backend contains its format version; a new one does not yet. */
  boolean formatStored;

  StoreContents(
      Backend engine, StoreConfig config, SavedIndex saved, Consumer<HeapUsage> heapCheck) {
    this.backend = new WriteBehindBackend(new DamageRecordingBackend(engine));
    Meta meta = new Meta(backend);
    this.formatStored = meta.checkFormat();
    long finished = meta.finishedCompactRevision();
    long scheduled = Math.max(meta.scheduledCompactRevision(), finished);
    IndexRebuilder rebuild =
        new IndexLoader(backend, meta, config, saved, heapCheck).run(scheduled, finished);
    this.position = new StoredPosition(meta.appliedIndex(), meta.appliedTerm());
    this.index = rebuild.index();
    this.leases = rebuild.leases();
    this.hash = new StateHash(meta.stateHash());
    // Versions that are cached in the scratch file need not be cached on the heap, too.
    int largeMin = backend.scratch().minValueBytes();
    this.values =
        new StoredValues(
            backend,
            new RecentValues(
                config.recentValues(),
                Math.min(config.recentValueMaxBytes(), largeMin),
                config.recentBytesMax()),
            new LeafVersionCache(
                config.listedBytesMax(),
                (int) Math.min(MAX_LEAF_BYTES, (long) IndexNode.MAX_SIZE * largeMin)));
    this.writer = new Writer(index, values, leases, hash, rebuild.revision(), scheduled);
    this.compactor =
        new Compactor(index, backend, scheduled, finished, meta.removingCompactRevision());
    long cacheBytes = config.recentBytesMax() + config.listedBytesMax();
    this.pins =
        new RevisionPins(index, compactor, scheduled, Math.max(MIN_PINNED_BYTES, cacheBytes));
    this.auxiliary = new AuxiliarySpaces(backend);
  }

  /** Stores an auxiliary record, or removes it if the value is null. */
  void changeAuxiliary(Batch batch, Space space, byte[] key, byte[] value) {
    if (space == Space.KEY || space == Space.LEASE) {
      throw new IllegalArgumentException(space + " can only be written through operations");
    }
    if (value == null) {
      auxiliary.delete(batch, space, key);
    } else {
      auxiliary.put(batch, space, key, value);
    }
    if (space != Space.META) {
      hash.auxiliary(space, key, value);
    }
  }
}
