/**
 * Runs a series of loads on one server: {@code bench scale}, {@code overload} and {@code large}.
 *
 * <p>{@link dev.balsa.tools.bench.series.LoadSeries} starts the server, runs the loads and prints a
 * table row for each.
 */
package dev.balsa.tools.bench.series;
