/**
 * Compares the locks and counters of embedded Balsa with those of ZooKeeper with Curator and of
 * Hazelcast's CP subsystem.
 *
 * <p>{@link dev.balsa.comparison.Comparison} runs a {@link dev.balsa.comparison.Trial} for each
 * system in turn. A trial starts three processes of {@link dev.balsa.comparison.Instance}, each an
 * application with a member of the system inside, on 127.0.0.1 only.
 */
package dev.balsa.comparison;
