package dev.balsa.mvcc;

/**
 * The revisions of one key, oldest first: puts, and tombstones that end a generation. Append-only:
 * the apply thread may add entries while other threads read. Those must therefore {@link #find}
 * their entry by a published revision; {@link #last} and {@link #isLive} may be ahead of it.
 *
 * <p>Entries are addressed by position, 0 to {@code size() - 1}, so that lookups allocate nothing.
 * Three subclasses keep the memory per key small:
 *
 * <pre>
 *   Fresh      32 bytes   one put, the key's first; most keys stay like this
 *   Survivor   48 bytes   one entry whose predecessors were compacted: a later version, or a lone tombstone
 *   Versions   64 bytes + 8 a version (12 if transactions wrote it) + 4 a generation after the first
 * </pre>
 */
abstract sealed class KeyHistory permits KeyHistory.Single, KeyVersions {

  /** Location of the last version in the {@link ValueRing}; 0 if the version has not been read. */
  private volatile long location;

  /** The location of a version in the {@link ValueRing}; 0 if it has none. Any thread. */
  final long location(int position) {
    long ofLast = location; // read first: an append clears it before it adds its entry
    return position == last() ? ofLast : 0;
  }

  /** Records the location of a version, unless a newer one has replaced it. Any thread. */
  final synchronized void setLocation(int position, long newLocation) {
    if (position == last()) {
      location = newLocation;
    }
  }

  final void clearLocation() {
    if (location != 0) {
      location = 0;
    }
  }

  /** The number of entries, at least 1. */
  abstract int size();

  /** The main revision of an entry. */
  abstract long main(int position);

  /** The sub revision of an entry. */
  abstract int sub(int position);

  abstract boolean isTombstone(int position);

  /** The main revision that began the generation of an entry; undefined for a tombstone. */
  abstract long createRevision(int position);

  /** The number of puts in the generation up to this entry; undefined for a tombstone. */
  abstract long version(int position);

  /** Adds a put and returns the history with it: this one, or its replacement. */
  abstract KeyHistory put(long main, int sub);

  /** Adds a tombstone like {@link #put}. The key must exist. */
  abstract KeyHistory tombstone(long main, int sub);

  /** Returns the history without its {@code count} oldest entries; null if none are left. */
  final KeyHistory compacted(int count) {
    KeyHistory rest = withoutOldest(count);
    if (rest != null && rest != this) {
      rest.location = location;
    }
    return rest;
  }

  /** As {@link #compacted}, but without copying {@link #location}. */
  abstract KeyHistory withoutOldest(int count);

  /** The position of the newest entry at or below a main revision; -1 if there is none. */
  abstract int find(long revision);

  /**
   * The position of the version that a read at {@code revision} sees; -1 if the key does not exist
   * at that revision.
   */
  final int visible(long revision) {
    int position = find(revision);
    return position < 0 || isTombstone(position) ? -1 : position;
  }

  final int last() {
    return size() - 1;
  }

  /** Whether the key exists now. */
  final boolean isLive() {
    return !isTombstone(last());
  }

  /** Whether there is nothing that a compaction could remove. */
  final boolean isSettled() {
    return size() == 1 && isLive();
  }

  /** A hash of an entry, for checksums over many keys. */
  final long entryHash(int position) {
    long mixed = (main(position) ^ (long) sub(position) << 40) * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> 31);
  }

  /** The revision of an entry as an object. */
  final Revision revision(int position) {
    return new Revision(main(position), sub(position));
  }

  /**
   * How many of the oldest entries a compaction at {@code revision} removes: all before the newest
   * entry at or below that revision, and that entry too if it is a tombstone below the compaction
   * revision. A tombstone at exactly that revision stays, so that a watcher starting there still
   * sees the deletion.
   */
  final int removableAt(long revision) {
    int newest = find(revision);
    if (newest < 0) {
      return 0;
    }
    return isTombstone(newest) && main(newest) < revision ? newest + 1 : newest;
  }

  /**
   * The history of a key with a single known entry: the key is new to the store, or its older
   * entries were compacted.
   */
  static KeyHistory of(long main, int sub, boolean tombstone, long createRevision, long version) {
    if (!tombstone && createRevision == main && version == 1) {
      return new Fresh(main, sub);
    }
    return new Survivor(main, sub, tombstone, createRevision, version);
  }

  /**
   * Restores a saved history from its entries. Keeps the arrays without a copy.
   *
   * @param subs null if all are 0
   * @param firstCreate create revision of the first entry; 0 for a tombstone
   * @param firstVersion version of the first entry; 0 for a tombstone
   */
  static KeyHistory restored(
      long[] mains, boolean[] tombstones, int[] subs, long firstCreate, long firstVersion) {
    if (mains.length == 1) {
      int sub = subs == null ? 0 : subs[0];
      return of(mains[0], sub, tombstones[0], firstCreate, firstVersion);
    }
    return KeyVersions.restored(mains, tombstones, subs, firstCreate, firstVersion);
  }

  /** A history with one entry. */
  abstract static sealed class Single extends KeyHistory {

    private final long main;
    private final int sub;

    Single(long main, int sub) {
      this.main = main;
      this.sub = sub;
    }

    @Override
    final int size() {
      return 1;
    }

    @Override
    final long main(int position) {
      return main;
    }

    @Override
    final int sub(int position) {
      return sub;
    }

    @Override
    final KeyHistory put(long nextMain, int nextSub) {
      return KeyVersions.pair(this, nextMain, nextSub, false);
    }

    @Override
    final KeyHistory tombstone(long nextMain, int nextSub) {
      return KeyVersions.pair(this, nextMain, nextSub, true);
    }

    @Override
    final KeyHistory withoutOldest(int count) {
      return count == 0 ? this : null;
    }

    @Override
    final int find(long revision) {
      return main <= revision ? 0 : -1;
    }
  }

  /** A single put that created the key. */
  static final class Fresh extends Single {

    Fresh(long main, int sub) {
      super(main, sub);
    }

    @Override
    boolean isTombstone(int position) {
      return false;
    }

    @Override
    long createRevision(int position) {
      return main(position);
    }

    @Override
    long version(int position) {
      return 1;
    }
  }

  /** A single entry whose predecessors were compacted. */
  static final class Survivor extends Single {

    private final long createRevision;

    /** 0 for a tombstone: no put has version 0. */
    private final long version;

    Survivor(long main, int sub, boolean tombstone, long createRevision, long version) {
      super(main, sub);
      this.createRevision = tombstone ? 0 : createRevision;
      this.version = tombstone ? 0 : version;
    }

    @Override
    boolean isTombstone(int position) {
      return version == 0;
    }

    @Override
    long createRevision(int position) {
      return createRevision;
    }

    @Override
    long version(int position) {
      return version;
    }
  }
}
