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
 *
 * <h2>Ordinary days</h2>
 *
 * <p>{@code ordinary-days} runs the same workloads against Balsa, an earlier release and the {@code
 * etcd} on the PATH. The three members have the chart's default settings, authentication included,
 * and 256 MiB of heap. A <i>day</i> is what happens while the workloads run: nothing ({@code
 * quiet}), a {@code restart}, an {@code upgrade}, or an {@code expired-token}. During a restart or
 * an upgrade, tokens last an hour.
 *
 * <p>The command fails if Balsa fails a workload that the earlier release or etcd serves, or any
 * workload of the quiet day. Those two run a day only if Balsa has failed a workload in it. Without
 * {@code --quick}, the earlier release also runs the quiet day, and the output lists the workloads
 * for which Balsa needs over twice that release's CPU time, and at least half a second more.
 *
 * <p>{@code --help} lists the clients, days and workloads. The client {@code go} needs Go, and the
 * Python clients need the packages {@code python3-etcd3gw} and {@code python3-etcd3}.
 *
 * <h2>Slow days</h2>
 *
 * <p>Each cluster has three members with authentication. The Java client and etcd's Go client put,
 * get, contend for a lock, renew a lease, watch and log in, while a fourth member joins. The
 * conditions name the milliseconds of a round trip between members, or of every sync. As etcd
 * recommends, the heartbeat interval is that time, at least 100 ms, and the election timeout is ten
 * times as long. The Java client's request timeout is two election timeouts plus 8 s.
 *
 * <p>You need Go and Linux. Slow disks also need {@code gcc} and kernel 5.19, and {@code
 * fifth-of-a-core} needs root. <b>After a failure,</b> the members' logs are kept. Repeat its
 * condition alone before you believe it: a busy machine stalls members, too.
 *
 * <p>The days of {@code --networks} run members and clients with default timeouts in network
 * namespaces. Their links delay every packet, TCP's handshake included, and drop those that would
 * queue for more than a second. The self-managing cluster has a join secret. You need root, {@code
 * socat}, {@code dnsmasq}, {@code curl}, {@code ip}, and {@code etcdctl} beside {@code etcd}.
 *
 * <table>
 *   <caption>Slow networks</caption>
 *   <tr><th>days <th>link <th>must succeed within five minutes
 *   <tr><td>{@code distant-*} <td>a round trip of 1.3 s <td>a member catches up after a partition,
 *       a restart or its first start; a client reads
 *   <tr><td>{@code slow-dns} <td>DNS answers after 1.5 s <td>a member with peer TLS catches up
 *       after a partition
 *   <tr><td>{@code narrow-*} <td>200 kbit/s <td>a member gets a snapshot or an entry of 1 MB, and
 *       then a later write
 *   <tr><td>{@code client-*}, {@code etcdctl-*}, {@code gateway-*} <td>160 kbit/s <td>a put, a get
 *       or a backup of 600 KB; {@code client} is balsactl on Balsa, and etcdctl on etcd
 * </table>
 */
package dev.balsa.tools.days;
