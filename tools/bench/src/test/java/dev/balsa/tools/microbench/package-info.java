/**
 * The micro-benchmarks, {@code tools/bin/microbench}: they measure single calls of hot code, so
 * that regressions are noticed. Each benchmark is in the package of the code that it measures, in
 * this module's tests, for example {@code dev.balsa.wal.WalEncodeBenchmark}.
 */
package dev.balsa.tools.microbench;
