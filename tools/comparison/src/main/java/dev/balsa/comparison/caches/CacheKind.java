package dev.balsa.comparison.caches;

import com.hazelcast.core.HazelcastInstance;

/** The columns of the table. */
enum CacheKind {
  HASH_MAP("`ConcurrentHashMap`"),
  MAP_CACHE("`MapCache`"),
  KEY_RANGE_CACHE("`KeyRangeCache`"),
  INDEXED_MAP_CACHE("`MapCache`, three indexes"),
  CQENGINE("CQEngine, three indexes"),
  HAZELCAST("Hazelcast, three indexes");

  final String title;

  CacheKind(String title) {
    this.title = title;
  }

  /**
   * Returns a cache that has all records.
   *
   * @param hazelcast may be null for the other kinds
   */
  Cache load(BalsaCaches balsa, HazelcastInstance hazelcast, int records) {
    return switch (this) {
      case HASH_MAP -> new HashMapCache(records);
      case MAP_CACHE -> balsa.plain();
      case KEY_RANGE_CACHE -> balsa.range();
      case INDEXED_MAP_CACHE -> balsa.indexed();
      case CQENGINE -> new CqEngineCache(records);
      case HAZELCAST -> new HazelcastCache(hazelcast, records);
    };
  }
}
