package dev.balsa.mvcc;

import java.util.ArrayDeque;

/**
 * A cache of the versions of whole leaves of the key index, for lists. A leaf is cached when a
 * second list reads it before it changes, because caching frequently written leaves would be
 * useless. The total size is limited; above it, entries that no list has read recently are evicted.
 * Thread-safe.
 */
final class LeafVersionCache {

  private final long maxBytes;
  private final int maxLeafBytes;

  /** In order of insertion; entries used again move to the end. Guarded by itself. */
  private final ArrayDeque<CachedLeafVersions> leaves = new ArrayDeque<>();

  /** [INVARIANT] the total size of the entries of {@link #leaves}. Guarded by {@link #leaves}. */
  private long bytes;

  /**
   * Creates an empty cache.
   *
   * @param maxBytes the maximum total size
   * @param maxLeafBytes leaves with larger versions are not cached
   */
  LeafVersionCache(long maxBytes, int maxLeafBytes) {
    this.maxBytes = maxBytes;
    this.maxLeafBytes = maxLeafBytes;
  }

  int maxLeafBytes() {
    return maxLeafBytes;
  }

  /** Called when a list has found that a leaf's versions are too large for the cache. */
  void tooLarge(IndexLeaf leaf) {
    if (leaf.cached == null) {
      leaf.listed = true;
      leaf.cached = CachedLeafVersions.TOO_LARGE;
    }
  }

  /**
   * The cached versions of a leaf; null if they are not cached and should not be yet, or if the
   * leaf has changed since the revision.
   *
   * @param at a published revision
   * @throws MissingVersionException as {@link CachedLeafVersions#of}
   */
  CachedLeafVersions of(IndexLeaf leaf, long at, ValueSource values) {
    long revision = leaf.newest;
    CachedLeafVersions ready = leaf.cached;
    if (revision > at || ready == CachedLeafVersions.TOO_LARGE) {
      return null;
    }
    if (ready == null || ready.revision() != revision) {
      if (!leaf.listed) {
        leaf.listed = true;
        return null;
      }
      ready = CachedLeafVersions.of(leaf, revision, values, maxLeafBytes);
      if (ready == CachedLeafVersions.TOO_LARGE || ready.sizeBytes() > maxBytes) {
        leaf.cached = CachedLeafVersions.TOO_LARGE;
        return null;
      }
      keep(leaf, ready);
    }
    ready.use();
    return ready;
  }

  /** The same if they are cached already; otherwise null. */
  static CachedLeafVersions peek(IndexLeaf leaf, long at) {
    long revision = leaf.newest;
    CachedLeafVersions ready = leaf.cached;
    return revision <= at
            && ready != null
            && ready != CachedLeafVersions.TOO_LARGE
            && ready.revision() == revision
        ? ready
        : null;
  }

  private void keep(IndexLeaf leaf, CachedLeafVersions ready) {
    synchronized (leaves) {
      CachedLeafVersions other = leaf.cached;
      if (other != null && other.revision() >= ready.revision()) {
        return; // another list has already cached it
      }
      leaf.cached = ready;
      leaves.add(ready);
      bytes += ready.sizeBytes();
      while (bytes > maxBytes) {
        evictOne();
      }
    }
  }

  /**
   * Evicts the oldest entry that was not used since the last check. The loop ends because the check
   * resets the flag.
   */
  private void evictOne() {
    CachedLeafVersions oldest = leaves.remove();
    if (oldest.wasUsed()) {
      leaves.add(oldest);
    } else {
      bytes -= oldest.sizeBytes();
      oldest.detach();
    }
  }

  /** The total size of the cache. */
  long bytes() {
    synchronized (leaves) {
      return bytes;
    }
  }
}
