/**
 * The command {@code bench}: load generator for any server with etcd's v3 API; measures throughput,
 * latency and processor time.
 *
 * <pre>
 * bench put ...        one kind of request     {@link dev.balsa.tools.bench.load}
 * bench watch ...      watchers and their puts
 * bench compare ...    two servers in turn     {@link dev.balsa.tools.bench.compare}
 * bench scale ...      a server, many loads    {@link dev.balsa.tools.bench.series}
 *                      its own HTTP/2 client   {@link dev.balsa.tools.bench.wire}
 * </pre>
 *
 * <p>This package contains the command line and the output of results.
 */
package dev.balsa.tools.bench;
