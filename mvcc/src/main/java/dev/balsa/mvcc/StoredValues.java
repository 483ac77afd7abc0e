package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads versions from the caches ({@link RecentValues}, {@link ValueRing}) or the backend.
 * Thread-safe.
 */
final class StoredValues implements ValueSource {

  /** Versions are read from the backend in groups of about this size, or fewer bytes. */
  private static final int GROUP_BYTES = 1 << 20;

  /** A version of a key. */
  @SuppressWarnings("ArrayRecordComponent")
  record Version(byte[] key, long main, int sub) {}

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

  /** Several versions, in the same order; cheaper than reading them one by one. */
  KeyValue[] values(List<Version> versions) {
    KeyValue[] kvs = new KeyValue[versions.size()];
    List<Integer> missing = new ArrayList<>();
    for (int i = 0; i < kvs.length; i++) {
      Version version = versions.get(i);
      kvs[i] = recent.get(version.key, version.main, version.sub);
      if (kvs[i] == null) {
        missing.add(i);
      }
    }
    // The first version is read alone, because its size suggests how many to read at a time.
    for (int from = 0, count = 1; from < missing.size(); ) {
      List<Integer> group = missing.subList(from, Math.min(missing.size(), from + count));
      List<byte[]> keys = new ArrayList<>(group.size());
      group.forEach(
          i -> keys.add(RevisionKey.of(versions.get(i).main, versions.get(i).sub, false)));
      List<byte[]> wires = backend.getVersions(keys);
      for (int i = 0; i < group.size(); i++) {
        Version version = versions.get(group.get(i));
        kvs[group.get(i)] = accept(wires.get(i), version.key, version.main, version.sub);
      }
      from += group.size();
      count = 1 + GROUP_BYTES / wires.get(0).length;
    }
    return kvs;
  }

  private KeyValue stored(byte[] key, long main, int sub) {
    return accept(backend.get(Space.KEY, RevisionKey.of(main, sub, false)), key, main, sub);
  }

  /** Checks and caches what the backend returned for a version. */
  private KeyValue accept(byte[] wire, byte[] key, long main, int sub) {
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
    recent.offer(sub, kv);
    return kv;
  }
}
