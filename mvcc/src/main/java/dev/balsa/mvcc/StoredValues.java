package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;

/**
 * Reads versions from the caches ({@link RecentValues}, {@link ValueRing}) or the backend.
 * Thread-safe.
 */
final class StoredValues implements ValueSource {

  private final Backend backend;
  private final RecentValues recent;
  private final LeafVersionCache listed;
  private final ValueRing ring;

  StoredValues(Backend backend, RecentValues recent, LeafVersionCache listed) {
    this.backend = backend;
    this.recent = recent;
    this.listed = listed;
    this.ring = new ValueRing(backend.scratch());
  }

  /** The ring buffer with the last versions of keys. */
  ValueRing ring() {
    return ring;
  }

  /** The versions cached for lists. */
  LeafVersionCache listed() {
    return listed;
  }

  Backend backend() {
    return backend;
  }

  /** Called when a version was written: replaces the key's old version in the cache. */
  void written(int sub, KeyValue kv) {
    recent.refresh(sub, kv);
  }

  @Override
  public KeyValue value(byte[] key, long main, int sub) {
    KeyValue kv = recent.get(key, main, sub);
    return kv != null ? kv : stored(key, main, sub);
  }

  @Override
  public KeyValue value(IndexEntry entry, int position) {
    KeyValue kept = ring.read(entry, position);
    if (kept != null) {
      return kept;
    }
    KeyValue kv = ValueSource.super.value(entry, position);
    if (ring.shouldCache(entry, position, kv.wire().length)) {
      ring.cache(entry, position, kv.wire());
    }
    return kv;
  }

  private KeyValue stored(byte[] key, long main, int sub) {
    byte[] wire = backend.get(Space.KEY, RevisionKey.of(main, sub, false));
    if (wire == null) {
      throw new MissingVersionException(key, main, sub);
    }
    KeyValue kv = KeyValue.parse(wire);
    if (kv.modRevision() != main || !kv.keyEquals(key)) {
      throw new MvccException(
          MvccException.Kind.CORRUPT,
          "revision "
              + main
              + "_"
              + sub
              + " of key "
              + PrintableBytes.of(key)
              + " holds another version: "
              + kv);
    }
    recent.put(sub, kv);
    return kv;
  }
}
