/**
 * Compares Balsa's caches with a hash map, CQEngine and Hazelcast's near cache. All are timed in
 * one JVM with the serial collector, and take turns.
 *
 * <p>The bytes of a record are what the load adds to the heap of a new JVM, after a full
 * collection. Balsa loads from a member, which is not counted; the others get new objects. Reads go
 * to 4,096 random IDs. The changes beside two readers are 1,000 a second, of any record. A write
 * counts until reads see it, so Balsa's includes its share of the synced commits of a thousand
 * writes. A page is the newest 20 of a tenant's records, which are a fiftieth of all. Reads, writes
 * and pages are the median of seven turns.
 */
package dev.balsa.comparison.caches;
