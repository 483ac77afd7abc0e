/**
 * What every gRPC call goes through, whatever its method: checks, permissions, metrics, flow
 * control, and the choice of a thread.
 *
 * <p>Under overload, a call that cannot wait is turned away:
 *
 * <table>
 *   <caption>Errors under overload</caption>
 *   <tr><th>a call that is turned away <th>ends with <th>and then
 *   <tr><td>a write or a transaction; over HTTP/1.1, any request whose body has no room <td>{@code
 *       etcdserver: too many requests}, as in etcd <td>it has had no effect. Balsa's client repeats
 *       it; with other clients, you do
 *   <tr><td>a read, a lock, a log-in or a new stream <td>{@code UNAVAILABLE}, {@code etcdserver:
 *       too many requests; try again later} <td>etcd's Go client and jetcd repeat reads, and resume
 *       watches and renewals
 *   <tr><td>an open stream, such as one that its client has not read for 5 to 10 s while memory is
 *       short <td>{@code INTERNAL} <td>those clients resume watches and renewals
 *   <tr><td>a page or a call of the console <td>status 503 or 429 <td>repeat it
 * </table>
 *
 * <p>Behind HAProxy, the large requests that one client sends at once must fit into the memory for
 * work together. Otherwise the client waits for some seconds, and the member turns some of them
 * away.
 *
 * <p>A large response shows one revision, and never delays a compaction. A small response can wait
 * longer than 30 s for its client, until another call needs its memory. For a client inside the
 * member's JVM, a response is built whole. It takes 2.5 times its size, plus 200 bytes per key,
 * from the budget, and is refused if that does not fit.
 */
package dev.balsa.server.api.calls;
