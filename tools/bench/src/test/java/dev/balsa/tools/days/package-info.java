/**
 * Ordinary days with other people's clients: {@code tools/bin/ordinary-days}.
 *
 * <p>Each {@code Workload} is written once, against {@code RealClient}, which every {@code Library}
 * implements: jetcd in this JVM, and the others through the drivers in {@code src/test/go} and
 * {@code src/test/python}. A {@code DayRun} takes the workloads of one library through one {@code
 * Day} on a new cluster. A {@code Verdict} compares an outcome with those of the references. The
 * workloads of an application with embedded members are in {@code EmbeddedHost}.
 *
 * <p>With {@code in-process}, an application in 256 MiB embeds one member, and then {@code
 * --members} of them, with their default settings. It has only the quiet day, and no etcd as a
 * reference. Its workloads are {@code bursts} through gRPC stubs, the embedded client and the port,
 * {@code many-clients}, and {@code frozen-readers}, in which forty clients leave a large value
 * unread. Its CPU time includes that of the clients.
 *
 * <p>Watches, leases and locks stay open through the day's event, and requests follow it. The
 * workloads rely on each library's own retries. The Python libraries have none, so their drivers
 * log in again and reopen watches after an outage. jetcd does not log in again to renew a lease. If
 * its token has expired unused or was lost in the upgrade, the refusal is listed without failing
 * the run, unless the earlier release serves that workload. The Go client cannot log in again to
 * Debian's etcd 3.4, so that version is its reference only on the quiet day. Without {@code
 * --earlier}, that day restarts only this checkout.
 *
 * <p>{@code tools/bin/slow-days} uses the same clients on slow clusters. For each {@code
 * SlowCondition}, a {@code SlowDayRun} repeats every {@code SlowWork} on a {@code SlowCluster} of
 * etcd and on two of Balsa, all at the same time, and a {@code SlowTable} compares them.
 */
package dev.balsa.tools.days;
