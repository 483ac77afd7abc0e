/**
 * Compares the locks and counters of embedded Balsa with those of ZooKeeper with Curator and of
 * Hazelcast's CP subsystem.
 *
 * <p>{@link dev.balsa.comparison.Comparison} runs a {@link dev.balsa.comparison.Trial} for each
 * system in turn. A trial starts three processes of {@link dev.balsa.comparison.Instance}, each an
 * application with a member of the system inside, on 127.0.0.1 only.
 *
 * <p>The first minute is the mean of the first 100 locks after the start. The loads then run until
 * the JIT compilers of a system's three processes together work less than a tenth of the time, or
 * for five minutes. Warm rows are the median of seven runs of 1 s, in which the systems take turns
 * while the others stay idle. Sessions last 10 s. For an update or an {@code Stm}, ZooKeeper's
 * client reads a node and writes that version; if that fails, it tries again at once, as it does
 * for an increment. At the end, the counter and the records must add up to the operations.
 */
package dev.balsa.comparison;
