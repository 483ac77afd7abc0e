/**
 * The command-line tools, one package per tool. The benchmarks are in the module {@code
 * tools/bench}.
 *
 * <p>The tests contain the project's own lint ({@code tidy}): rules over all sources that the
 * compiler cannot express. Each message names the replacement, and each rule has a test that shows
 * it can fail.
 */
package dev.balsa.tools;
