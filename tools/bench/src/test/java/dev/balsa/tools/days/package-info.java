/**
 * Ordinary days with other people's clients: {@code tools/bin/ordinary-days}.
 *
 * <p>Each {@code Workload} is written once, against {@code RealClient}, which every {@code Library}
 * implements: jetcd in this JVM, and the others through the drivers in {@code src/test/go} and
 * {@code src/test/python}. A {@code DayRun} takes the workloads of one library through one {@code
 * Day} on a new cluster. A {@code Verdict} compares an outcome with those of the references. The
 * workloads of an application with embedded members are in {@code EmbeddedHost}.
 */
package dev.balsa.tools.days;
