/**
 * Compares two servers under the same load, in turn: A, B, A, B, each time with new processes and
 * empty directories.
 *
 * <p>Machines are noisy, so the figures of one turn say little. What counts is the ratio within a
 * pair, measured minutes apart, and whether the pairs agree: {@link
 * dev.balsa.tools.bench.compare.PairedTurns} shows each ratio and the median. The table also shows
 * the servers' processor time per operation, which does not depend on the load generator on the
 * same cores.
 *
 * <p>A {@link dev.balsa.tools.bench.compare.Row} is one load, a {@link
 * dev.balsa.tools.bench.compare.ServerGroup} the processes of one side, and a {@link
 * dev.balsa.tools.bench.compare.ServerTurn} the results of one side for all rows.
 */
package dev.balsa.tools.bench.compare;
