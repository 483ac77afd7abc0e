package dev.balsa.mvcc;

/**
 * The revisions of one key, oldest first: puts, and tombstones that end a generation. Append-only:
 * the apply thread may add entries while other threads read. Those must therefore {@link #find}
 * their entry by a published revision; {@link #last} and {@link #isLive} may be ahead of it.
 *
 * <p>Entries are addressed by position, 0 to {@code size() - 1}. Most histories are decoded from an
 * {@link IndexLeaf} for one operation; only long ones stay in memory as objects.
 */
abstract sealed class KeyHistory permits KeyHistory.Single, KeyVersions {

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

  /**
   * Adds a put, or a tombstone if the key exists, and returns the history with it: this one, or its
   * replacement.
   */
  abstract KeyHistory append(long main, int sub, boolean tombstone);

  /** Returns the history without its {@code count} oldest entries; null if none are left. */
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

  /** The hash of the current version; 0 if the key does not exist. */
  final long liveHash() {
    return isLive() ? entryHash(last()) : 0;
  }

  /** The last main revision at which the key was created or deleted. */
  final long lastCreatedOrDeleted() {
    return isLive() ? createRevision(last()) : main(last());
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
    return new Single(
        main, sub, tombstone ? 0 : createRevision, tombstone ? 0 : version, tombstone);
  }

  /** A history with one entry, as most are. */
  static final class Single extends KeyHistory {

    private final long main;
    private final int sub;
    private final long createRevision;
    private final long version;
    private final boolean tombstone;

    private Single(long main, int sub, long createRevision, long version, boolean tombstone) {
      this.main = main;
      this.sub = sub;
      this.createRevision = createRevision;
      this.version = version;
      this.tombstone = tombstone;
    }

    @Override
    int size() {
      return 1;
    }

    @Override
    long main(int position) {
      return main;
    }

    @Override
    int sub(int position) {
      return sub;
    }

    @Override
    boolean isTombstone(int position) {
      return tombstone;
    }

    @Override
    long createRevision(int position) {
      return createRevision;
    }

    @Override
    long version(int position) {
      return version;
    }

    @Override
    KeyHistory append(long nextMain, int nextSub, boolean nextIsTombstone) {
      long[] mains = {
        tombstone ? main | KeyVersions.TOMBSTONE : main,
        nextIsTombstone ? nextMain | KeyVersions.TOMBSTONE : nextMain,
        0
      };
      int[] subs = sub == 0 && nextSub == 0 ? null : new int[] {sub, nextSub, 0};
      return KeyVersions.of(mains, subs, 2, createRevision, version);
    }

    @Override
    KeyHistory withoutOldest(int count) {
      return count == 0 ? this : null;
    }

    @Override
    int find(long revision) {
      return main <= revision ? 0 : -1;
    }
  }
}
