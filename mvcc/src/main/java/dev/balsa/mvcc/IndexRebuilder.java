package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import java.util.function.LongConsumer;

/**
 * Rebuilds the key index and the keys of the leases from the stored data, in one scan in revision
 * order, and rejects an inconsistent history. Above the compaction revision nothing may be missing:
 * main revisions have no gaps, nor do the sub revisions of each, and every version of a key is its
 * predecessor's plus one. At or below the compaction revision, only the remaining entries can be
 * checked.
 */
final class IndexRebuilder {

  private static final int PROGRESS_INTERVAL = 65_536;

  private final KeyIndex index;
  private final LoadTarget target;
  private final long compactRevision;

  /** Where the scan starts; null for the start of the history. */
  private final byte[] from;

  private final LongConsumer progress;

  private long lastMain;
  private long lastSub;
  private long records;

  /** Rebuilds from the whole history. */
  IndexRebuilder(long compactRevision, LoadTarget target, LongConsumer progress) {
    this.index = target.use(new IndexBuilder());
    this.target = target;
    this.from = null;
    this.compactRevision = compactRevision;
    this.progress = progress;
    // A new store is at revision 1 without a change at that revision.
    this.lastMain = Math.max(compactRevision, 1);
    this.lastSub = Long.MAX_VALUE;
  }

  /**
   * Rebuilds from a saved index and the history after it, of which nothing may have been removed.
   */
  IndexRebuilder(LoadTarget loaded, long savedRevision, LongConsumer progress) {
    this.index = loaded.index();
    this.target = loaded;
    this.from = RevisionKey.of(savedRevision + 1, 0, false);
    this.compactRevision = savedRevision;
    this.progress = progress;
    this.lastMain = savedRevision;
    this.lastSub = Long.MAX_VALUE;
  }

  void run(Backend backend) {
    backend.scan(Space.KEY, from, null, this::addRecord);
    index.markAllLeased();
    progress.accept(records);
  }

  KeyIndex index() {
    return index;
  }

  LeaseTable leases() {
    return target.leases();
  }

  /** The store's current revision: the compaction revision if the last changes are compacted. */
  long revision() {
    return lastMain;
  }

  private boolean addRecord(byte[] revisionKey, byte[] value) {
    if (!RevisionKey.isValid(revisionKey)) {
      throw new MvccException(
          Kind.CORRUPT,
          "the history has a record with the invalid key " + PrintableBytes.of(revisionKey));
    }
    long main = RevisionKey.main(revisionKey);
    long sub = RevisionKey.sub(revisionKey);
    checkOrder(main, sub);
    if (++records % PROGRESS_INTERVAL == 0) {
      progress.accept(records);
    }
    // A restored backup may contain an empty record for a jump of the revision.
    if (value.length > 0) {
      add(parse(main, sub, value), main, sub, RevisionKey.isTombstone(revisionKey));
    }
    return true;
  }

  private void checkOrder(long main, long sub) {
    if (main <= compactRevision) {
      return;
    }
    boolean follows = main == lastMain ? sub == lastSub + 1 : main == lastMain + 1 && sub == 0;
    if (!follows || sub > Integer.MAX_VALUE) {
      String last =
          lastSub == Long.MAX_VALUE ? "the start at " + lastMain : lastMain + "_" + lastSub;
      throw new MvccException(
          Kind.CORRUPT,
          "the history is damaged: " + last + " is followed by revision " + main + "_" + sub);
    }
    lastMain = main;
    lastSub = sub;
  }

  private static KeyValue parse(long main, long sub, byte[] value) {
    try {
      return KeyValue.parse(value);
    } catch (MvccException e) {
      throw new MvccException(
          Kind.CORRUPT, "revision " + main + "_" + sub + ": " + e.getMessage(), e);
    }
  }

  private void add(KeyValue kv, long main, long sub, boolean tombstone) {
    byte[] key = kv.key();
    KeyHistory before = index.get(key);
    KeyHistory after;
    if (before == null) {
      boolean whole = !tombstone && kv.createRevision() == main && kv.version() == 1;
      if (!whole && main > compactRevision) {
        throw contradiction(key, main, sub, "earlier versions are missing");
      }
      after = KeyHistory.of(main, (int) sub, tombstone, kv.createRevision(), kv.version());
      index.add(key, after);
    } else if (tombstone) {
      if (!before.isLive()) {
        throw contradiction(key, main, sub, "it deletes a key that does not exist");
      }
      after = index.tombstone(key, main, (int) sub);
    } else {
      after = index.put(key, main, (int) sub);
    }
    if (!tombstone) {
      check(kv, after, main, sub);
    }
    target.leases().attach(key, tombstone ? 0 : kv.lease());
    target.checkHeap();
  }

  private static void check(KeyValue kv, KeyHistory history, long main, long sub) {
    int last = history.last();
    if (kv.modRevision() != main
        || kv.createRevision() != history.createRevision(last)
        || kv.version() != history.version(last)) {
      throw contradiction(
          kv.key(), main, sub, "its revisions or version do not match the history: " + kv);
    }
  }

  private static MvccException contradiction(byte[] key, long main, long sub, String what) {
    return new MvccException(
        Kind.CORRUPT,
        "the history of key "
            + PrintableBytes.of(key)
            + " is damaged at revision "
            + main
            + "_"
            + sub
            + ": "
            + what);
  }
}
