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
 *
 * <h2>Kubernetes' objects</h2>
 *
 * <p>{@code bench pods} fills one member, without a quota, with 100,000 generated pods that share
 * much of their text. For 100 s, the member then gets 1,000 pod updates and 500 node leases a
 * second by compare-and-swap, with one watcher of previous values and a compaction every 30 s. Disk
 * writes are those that Linux counts for the process.
 *
 * <h2>The cost of a secret</h2>
 *
 * <p>{@code bench secret} runs two clusters of three servers with {@code --balsa-join}, one with
 * {@code --balsa-insecure} and one with a secret. The start is the CPU time of all three until they
 * are healthy. For the puts, the Java client keeps 1,024 of 100 bytes in flight: first for 45 s on
 * each cluster, and then in turns of 4 s. Each figure is the median of five turns.
 *
 * <h2>When a member fails</h2>
 *
 * <p>{@code bench failover} fails one of three members for 15 s, and prints the errors and longest
 * waits of clients with default settings: etcd with jetcd, and Balsa with its Java client. It needs
 * Linux and a checkout that was built with {@code mvn -q -Dmaven.test.skip.exec package}.
 *
 * <table>
 *   <caption>Options</caption>
 *   <tr><th>option <th>values
 *   <tr><td>{@code --faults} <td>{@code kill} ({@code kill -9}), {@code freeze} (SIGSTOP), {@code
 *       blackhole} (all its traffic stops), {@code isolate} (the traffic with its peers stops)
 *   <tr><td>{@code --victims} <td>{@code follower}, {@code leader}
 *   <tr><td>{@code --routes} <td>{@code endpoints} (all three), {@code balancer} (one address,
 *       which leads to the victim until it fails, and then to a healthy member)
 *   <tr><td>{@code --systems} <td>{@code etcd}, {@code balsa}; on request {@code mixed}, which is
 *       etcd with Balsa's client
 * </table>
 *
 * <p>On each route, one client sends 50 gets and 50 puts a second, which fail after 10 s. Six
 * clients only watch, and six only keep a lease of 10 s alive. An event's delay counts from the
 * start of its put at a healthy member, so it includes an election. An event is missed if it has
 * not arrived 3 s after the last request. Relays stop the traffic, so you need not be root; unlike
 * a dead machine, they still accept TCP connections.
 *
 * <p>{@code tools/comparison/run failover} kills or freezes one of three applications with an
 * embedded member. Each of the other two sends 50 gets and 50 puts a second through its own member,
 * watches the key of its puts, and keeps a lease of 10 s alive.
 *
 * <h2>When all clients reconnect</h2>
 *
 * <p>{@code bench reconnect} runs three members with TLS, first of etcd and then of Balsa, with
 * simple tokens and with JSON Web Tokens. It opens 2,000 connections of 20 users, each with a lease
 * of 30 s and a watch on a key that changes every second. Then it restarts the members one by one,
 * and finally all at once after {@code kill -9}. A client that meets an error waits about a second,
 * connects to another member with a full TLS handshake, and logs in. After a timeout of 5 s, it
 * repeats the log-in on the same connection. The command needs {@code openssl}.
 *
 * <table>
 *   <caption>Columns</caption>
 *   <tr><th>column <th>meaning
 *   <tr><td>seconds <td>until every client has resumed its watch and its renewals; counted from
 *       when the last member is ready, or after {@code kill -9} the first
 *   <tr><td>attempts <td>to connect and log in, including those at members that were down
 *   <tr><td>not back <td>clients that did not work again within {@code --seconds}; their leases and
 *       events are not counted
 *   <tr><td>leases lost, events lost <td>since the cluster's first start
 * </table>
 *
 * <h2>A quiet cluster</h2>
 *
 * <p>{@code bench quiet} runs three members of etcd and three of Balsa at the same time, and prints
 * the mean CPU time and resident memory of a member. It measures for 30 s as soon as both clusters
 * are healthy, after one minute, and after ten; {@code --after 0,60,180} chooses other ages, in
 * seconds. With {@code --rate 100}, each leader gets 50 puts and 50 linearizable gets a second
 * throughout, on 100 keys with values of 100 bytes.
 *
 * <h2>Idle clients</h2>
 *
 * <p>{@code bench idle-clients} connects 1,000 Java clients to one server, and prints its CPU time
 * and memory: without clients, with clients that are only connected, with a quiet watch for each,
 * and with a lease of 10 s in addition. It takes three minutes, most of which let the JVM compile.
 */
package dev.balsa.tools.bench;
