package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Reads versions from the caches ({@link RecentValues}, {@link ValueRing}) or the backend.
 * Thread-safe.
 */
final class StoredValues implements ValueSource {

  /** A version of a key. */
  @SuppressWarnings("ArrayRecordComponent")
  record Version(byte[] key, long main, int sub) {}

  private final Backend backend;
  private final RecentValues recent;
  private final LeafVersionCache listed;
  private final ValueRing ring;

  StoredValues(Backend backend, RecentValues recent, LeafVersionCache listed) {
    this(backend, recent, listed, new ValueRing(backend.scratch()));
  }

  private StoredValues(
      Backend backend, RecentValues recent, LeafVersionCache listed, ValueRing ring) {
    this.backend = backend;
    this.recent = recent;
    this.listed = listed;
    this.ring = ring;
  }

  /** The same caches in front of a snapshot of the backend. */
  StoredValues on(Backend snapshot) {
    return new StoredValues(snapshot, recent, listed, ring);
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
    offer(entry, position, kv);
    return kv;
  }

  private void offer(IndexEntry entry, int position, KeyValue kv) {
    if (ring.shouldCache(entry, position, kv.wire().length)) {
      ring.cache(entry, position, kv.wire());
    }
  }

  /** One read of the backend for all versions that are not cached. */
  @Override
  public List<KeyValue> at(long revision, List<IndexEntry> entries, long maxBytes) {
    KeyValue[] kvs = new KeyValue[entries.size()];
    List<Version> missing = new ArrayList<>();
    long room = maxBytes;
    for (int i = 0; i < kvs.length && room >= 0; i++) {
      IndexEntry entry = entries.get(i);
      KeyHistory history = entry.history();
      int position = history.visible(revision);
      Version version = new Version(entry.key(), history.main(position), history.sub(position));
      kvs[i] = ring.read(entry, position);
      kvs[i] = kvs[i] != null ? kvs[i] : recent(version);
      if (kvs[i] == null) {
        missing.add(version);
      } else {
        room -= kvs[i].wire().length;
      }
    }
    List<KeyValue> read = room < 0 || missing.isEmpty() ? List.of() : stored(missing, room);
    if (room < 0 || read.size() < missing.size()) {
      return List.of();
    }
    Iterator<KeyValue> next = read.iterator();
    for (int i = 0; i < kvs.length; i++) {
      if (kvs[i] == null) {
        kvs[i] = next.next();
        offer(entries.get(i), entries.get(i).history().visible(revision), kvs[i]);
      }
    }
    return Arrays.asList(kvs);
  }

  /** A version if it is cached on the heap; otherwise null. */
  KeyValue recent(Version version) {
    return recent.get(version.key, version.main, version.sub);
  }

  /**
   * Reads the first of these versions from the backend, up to about this size; cheaper than one by
   * one.
   */
  List<KeyValue> stored(List<Version> versions, long maxBytes) {
    List<byte[]> keys = new ArrayList<>(versions.size());
    versions.forEach(version -> keys.add(RevisionKey.of(version.main, version.sub, false)));
    List<KeyValue> kvs = new ArrayList<>(versions.size());
    for (byte[] wire : backend.getVersions(keys, maxBytes)) {
      Version version = versions.get(kvs.size());
      kvs.add(accept(wire, version.key, version.main, version.sub));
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

  long cacheBytes() {
    return recent.bytes() + listed.bytes();
  }
}
