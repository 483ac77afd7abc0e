/**
 * Compares embedded Balsa with SOFAJRaft's RheaKV, from a cold start until the code is compiled.
 *
 * <p>{@link dev.balsa.comparison.stores.StoreComparison} runs a {@code StoreTrial} for each column
 * in turn, and then lets them take turns at puts through a map. A trial starts three processes of {@link dev.balsa.comparison.stores.StoreInstance},
 * each an application with a member inside, on 127.0.0.1 only.
 *
 * <p>{@code run stores} uses values of 100 bytes and 10,000 keys. Its mixed load alternates between
 * single puts, 256 puts, 256 puts through a map and 256 gets in each process. The latencies of
 * single puts are medians. The rows of warm {@code Kv.put}s are the means of five runs of 5 s, and
 * the other rows after the first ten seconds run for 5 s each.
 *
 * <p>For the puts through a map, the stores take turns of 5 s until Balsa has compacted its history
 * ten times ({@code --compactions}); the count is printed above the table. Their rate and p99 are
 * those of all turns together. The CPU time that a store still takes after its turn counts against
 * its rate. {@code --options} gives the same JVM options to all stores. RheaKV has its default
 * settings, but listens only on 127.0.0.1, and a first write that it fails is repeated. Balsa runs
 * from the jars of its server, which are prepared for a quick start, and RheaKV from those of
 * Maven. Both log their classes while they are timed.
 */
package dev.balsa.comparison.stores;
