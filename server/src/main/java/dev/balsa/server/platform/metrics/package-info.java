/**
 * The server's metrics, with etcd's names, types, labels and buckets, so that dashboards and alerts
 * made for etcd work unchanged.
 *
 * <p>Each server has one {@link dev.balsa.server.platform.metrics.Metrics} object with its own
 * registry, so two servers in one JVM do not mix their metrics. Code that measures something holds
 * the group it belongs to and uses a typed field:
 *
 * <pre>{@code
 * Metrics metrics = new Metrics();
 * metrics.disk.walFsyncSeconds.observe(0.0002);          // seconds
 * metrics.server.hasLeader.set(1);
 * metrics.mvcc.currentRevision.from(() -> store.view().revision());   // read at each scrape
 * metrics.write(response);                               // Prometheus' text format 0.0.4
 * }</pre>
 *
 * <p>Two oddities of etcd are kept on purpose, because scrapers check them: some names end in
 * {@code _total} and are gauges, and some counters have no {@code _total}. The second is why {@link
 * dev.balsa.server.platform.metrics.TextWriter} exists: the client library's own writer appends the
 * suffix and adds {@code _created} series that etcd does not have.
 */
package dev.balsa.server.platform.metrics;
