/**
 * The command {@code live}: real processes under real faults. {@link dev.balsa.jepsen.live.Live}
 * runs scenarios on three members, or random faults on any number of them. Start reading at {@link
 * dev.balsa.jepsen.live.scenario.LiveScenario}.
 *
 * <p>The servers run on the loopback interface, with proxies that can cut or delay the traffic
 * between them. A clean run shows that:
 *
 * <ul>
 *   <li>Every acknowledged write is in the history of <b>every</b> member, at the acknowledged
 *       revision.
 *   <li>All members have the same history, event by event, the same contents, and the same {@code
 *       HashKV}.
 *   <li>No linearizable read was older than what any client knew when the read was sent, and one
 *       order explains every answer ({@code check}).
 *   <li>Every watcher received every event once and in order, across all resumptions.
 *   <li>Clients saw only errors of etcd's Unavailable family; their own timeouts, after two
 *       seconds, are counted separately. An etcd that {@code live} has started may also answer
 *       {@code raft proposal dropped}, as it does while it hands over its leadership.
 * </ul>
 *
 * <p>Some faults need {@code etcd}, {@code etcdctl}, {@code strace}, {@code faketime} or root.
 * {@code live} leaves out the faults that the machine does not support, and says so.
 *
 * <p>After a failure, {@code live-report.tsv} shows the answers, latencies and faults of every
 * second. Only {@code live} covers TLS, changes of encryption keys, restores of scheduled backups,
 * and the takeover of etcd's files.
 */
package dev.balsa.jepsen.live;
