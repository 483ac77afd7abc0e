/**
 * A client for Balsa and etcd clusters, which reconnects, retries and resumes watches by itself.
 *
 * <pre>{@code
 * try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:2379")) {
 *   client.kv().put("greeting", "hello").await();
 *   String greeting = client.kv().get("greeting").await().orElseThrow().valueText();
 *
 *   Txn once = Txn.when(Compare.absent("owner")).then(Put.of("owner", "me")).orElse(Get.key("owner"));
 *   boolean mine = client.kv().commit(once).await().succeeded();
 *
 *   try (WatchIterator changes = client.watches().iterate(Watch.prefix("workers/"))) {
 *     changes.watcher().started().await();
 *     Lease lease = client.leases().grant(Duration.ofSeconds(10)).await();
 *     lease.put("workers/7", "alive").await();
 *     WatchEvent put = changes.next().events().get(0);         // workers/7 is alive
 *     lease.close();
 *     WatchEvent gone = changes.next().events().get(0);        // workers/7 is gone
 *   }
 * }
 * }</pre>
 *
 * <h2>Overview</h2>
 *
 * <ul>
 *   <li><b>Requests are immutable values</b>: {@link Get}, {@link Put}, {@link Delete}, {@link
 *       Txn}, {@link Watch}, {@link KeyRange} and {@link Compare}. Each of their methods returns a
 *       new instance.
 *   <li><b>Services send them</b>: {@link Kv}, {@link Watches}, {@link Leases}, {@link Locks},
 *       {@link Elections}, {@link Cluster}, {@link Maintenance}, {@link History}, {@link Auth}. A
 *       request returns a {@link Reply} without waiting for the response. It is a {@link
 *       java.util.concurrent.CompletionStage} for callbacks, or {@link Reply#await()} waits for it.
 *   <li><b>Handles represent something that lasts</b>: {@link Watcher}, {@link WatchIterator},
 *       {@link Lease}, {@link HeldLock}, {@link Leadership}, {@link Observation}. Close them when
 *       you no longer need them. If they end earlier, they report it.
 *   <li><b>A {@link SharedMap} stores objects</b> under a prefix, and a {@link MapCache} keeps them
 *       in memory. A {@link SharedCounter} counts.
 *   <li><b>Exceptions tell the caller what to do next</b>: see {@link BalsaException}.
 * </ul>
 *
 * <h2>Failure handling</h2>
 *
 * <pre>
 *   a connection is lost     the next request goes to another server; the client reconnects after 100, 200, 400 and
 *                            then 800 ms, each less a random part of up to half
 *   a host name moves        the client resolves the name again for each attempt to connect and tries all addresses.
 *                            The JVM's DNS cache applies (30 s by default), unless balsa.dns.bypassCache is true
 *   a server is silent       although a response is due: after 0.3 s it gets no new work, after 0.6 s its reads and
 *                            streams go to another server, and after 5 s without a byte its connection is closed
 *   a server fails a request it is used only if there is no other, until it answers a linearizable read
 *   no server is healthy     the client opens another connection, which may reach another member; writes wait up to 5 s
 *   a watch is quiet         every 1.8 s the client checks that the stream answers and keeps up with another member
 *   a read fails             it is retried on other servers until the request times out
 *   a write fails            it is retried with the same ID, and takes effect once. With etcd or an older cluster, it
 *                            is retried if it was not sent, a member has refused it, or it is idempotent(); otherwise
 *                            the caller gets an {@link OutcomeUnknownException}
 *   a write has to wait      later writes wait behind it
 *   a watch stream ends      its watches resume on another server, after the last revision delivered
 *   a listener is too slow   the client cancels its watch at the server, may drop buffered events, and gets them
 *                            again when the listener is ready
 *   a lease renewal fails    another server is asked; the owner is notified no later than the lease expires
 *   a token is rejected      the client logs in again and retries the request; a write keeps its place in the order
 * </pre>
 *
 * <h2>Threads, monitors and callbacks</h2>
 *
 * <p>A client has a timer thread, up to four event loops, and a pool of platform threads for
 * callbacks unless the application provides an executor. All are daemons and end with {@link
 * BalsaClient#close}, which neither waits for a callback nor interrupts it. Renewals and logins run
 * on the timer and the event loops, so they need no callback thread. From the first lease on,
 * {@code LeaseWatchdog} has a second timer, which reports an expiry even if those stall.
 *
 * <ol>
 *   <li>The timer and the event loops wait neither for a server nor for the application. They hand
 *       listeners and the completion of replies to the executor. Only the timer replaces
 *       connections.
 *   <li>A callback runs under no monitor of the client, even with a direct executor, so it may take
 *       any lock and call the client. There are two exceptions: a cache, a feed or a map's listener
 *       keeps its changes in order with a lock, and gRPC interceptors run wherever a call is made,
 *       so they must not block.
 *   <li>Monitors are taken from the outside in: a cache's or feed's lock for listeners; recipes and
 *       sessions; the streams; the endpoints; the requests. Under any other monitor, no further one
 *       is taken.
 * </ol>
 *
 * <h2>Layers</h2>
 *
 * <p>The API consists of the public types here. The classes that are not public hold its logic.
 * They are in this package because they need package-private members of the public types.
 *
 * <pre>
 *   caches    MapCache, KeyRangeCache and a map's listener each have a RangeFollower: its FollowerCore decides,
 *             and its RangeContent answers from a SortedTree and an EntryTable, with IndexRows for each MapIndex.
 *             Its MapFeeds read SharedChanges.
 *             A Pager sizes and bounds the pages of every read of a whole range
 *   writes    maps and counters queue theirs in KeyWrites: its WriteCore gives each key one Turn at a time
 *   locks     QueueTicket, QueueWatch and SessionPool
 *   streams   WatchStreamPool for watches, whose WatchBuffers have one BufferLimit; LeaseRenewer for leases
 *   requests  Calls hands them to dev.balsa.client.engine, whose documentation has the path of one write
 * </pre>
 *
 * <h2>The path of a {@code compute}</h2>
 *
 * <ol>
 *   <li>{@code SharedMap.compute} gives {@code KeyWrites} an update, which the {@code WriteCore}
 *       puts into the queue of its key.
 *   <li>When it is first there, an {@code UpdateRound} reads the key, unless the last turn has left
 *       its value. It applies the functions of the waiting updates, and offers a compare-and-set.
 *   <li>The core has that sent, in one transaction with the operations of other keys that wait.
 *   <li>If the comparison fails, the next round starts from the value that the server has returned.
 *       Otherwise {@code OwnWrites} notes the revision for the caches, the key's next turn begins,
 *       and the replies complete.
 * </ol>
 *
 * <h2>Other packages</h2>
 *
 * <p>{@link dev.balsa.client.recipes} and {@link dev.balsa.client.discovery} are built on this
 * package, and are API too. The packages {@code dns}, {@code env}, {@code pem}, {@code tls} and
 * {@code x509} serve the client and the server; applications do not need them. {@code
 * dev.balsa.api} contains the protobuf messages, generated from the {@code .proto} files of this
 * module; {@code ContractTest} compares every definition with a table of the contract.
 *
 * <h2>The order of writes</h2>
 *
 * <p>If you await each write before the next, they take effect in that order. A write that ends in
 * {@code OutcomeUnknownException} is the exception: it can still take effect later. If one thread
 * sends writes without awaiting them:
 *
 * <table>
 *   <caption>The order of writes that are not awaited</caption>
 *   <tr><th>the client has <th>the writes take effect
 *   <tr><td>an embedded member <td>in the order of the calls
 *   <tr><td>one endpoint that is a Balsa member or balances connections to them <td>in the order of
 *       the calls, if each request is at most 1 KB and all unanswered ones together at most 16 KB
 *   <tr><td>several endpoints, a proxy that balances or translates requests, or etcd <td>in any
 *       order
 * </table>
 *
 * <p>That order lasts through pauses, and through a new log-in after a token has expired. While an
 * embedded member is down, its client uses the other members as endpoints, so the last row applies
 * if there are several. Even in the first two rows, later writes can overtake:
 *
 * <ul>
 *   <li><b>A write that is repeated,</b> because a connection broke, a member refused it
 *       temporarily, a follower lost it on the way to its leader, or users or roles changed
 *       meanwhile. Every change of the leader can cause that, also a planned one. For a write
 *       without an ID, so can a silent connection.
 *   <li><b>A write that takes several requests:</b> one with a time to live, which may need a lease
 *       first, a repeated {@code putIfAbsent}, or an addition to a counter.
 * </ul>
 *
 * <p>A map keeps the order of one client's writes of each record, with any endpoints and through
 * repetitions. It keeps no order between records, for {@code asMap().clear()}, or after an {@code
 * OutcomeUnknownException}.
 *
 * <p>To get order in every case, await each write, or put the changes into one transaction.
 *
 * <h2>Waits beyond the usual limits</h2>
 *
 * <p>The manual states how long a call waits when a member fails. The client waits longer in these
 * cases:
 *
 * <ul>
 *   <li>Behind one address, add two seconds, and count from when new connections reach a healthy
 *       member.
 *   <li>For a large write, add two seconds for each megabyte: the client cannot tell a slow upload
 *       from a silent member. Below about 80 kbit/s, it therefore ends the first attempt. The next
 *       may take ten times as long, but a write without an ID has an unknown outcome. On such a
 *       link, raise {@code silenceLimit}.
 *   <li>On a slow link, with a busy cluster, right after a slow write, or if you raise {@code
 *       silenceLimit}, the client gives a member more time.
 *   <li>With etcd, a write or a lock whose request has just reached the failed member waits several
 *       seconds longer.
 * </ul>
 *
 * <h2>Requests that the client adds</h2>
 *
 * <p>Interceptors and an audit log of reads also see these requests:
 *
 * <ul>
 *   <li><b>For watches:</b> a status request after the first watch on a connection. Then, about
 *       every two seconds, a status request and a request on each watch stream. They let a quiet
 *       watch resume after a compaction, except on etcd before 3.4.31 and 3.5.13. With one address,
 *       a stream gets only every second request while nothing is written.
 *   <li><b>For write IDs:</b> a linearizable read before the first write, and one about every 15 s
 *       while the client writes.
 *   <li><b>With a user:</b> a log-in whenever a member refuses the token. With etcd's simple
 *       tokens, or through a proxy that does not pass {@code balsa.Writes}, the client also logs in
 *       after it has lost all connections.
 * </ul>
 *
 * <p>A write takes one round trip. A client's first write takes two. So does its first write after
 * a pause: always after 30 s, and sometimes after 15 s.
 *
 * <p>The client does not repeat a write that may merely be queued, so repetitions do not add to an
 * overload. Behind a proxy that balances each request, it repeats every late read, and a late write
 * unless the previous write was slow, too.
 *
 * <p>Copies of a process, such as restored checkpoints or cloned VMs, count as separate clients: if
 * two of them begin equal writes, both writes take effect.
 *
 * <h2>Unchecked failures</h2>
 *
 * <p>If a write fails, and you neither wait for its reply nor have a callback for the failure, the
 * logger {@code dev.balsa.client.Reply} warns with the key. You have 3 s to look at a failed reply,
 * 30 s while other writes are under way, and at most until {@code close()}. Failures of the same
 * type in those seconds share one line. A reply that you pass on, as to {@code thenCompose} or
 * {@code allOf}, counts as checked, so check the future that you get back.
 *
 * <h2>Maps</h2>
 *
 * <ul>
 *   <li>etcd can take longer than its own timeout to delete a million records. {@code
 *       asMap().clear()} then fails with {@code OutcomeUnknownException}: call it again.
 *   <li>After a restore that repeats revisions, as etcd's does by default, a new feed cannot tell a
 *       revision of the old history from one of the new.
 *   <li>A map's listener may run before a cache has the change.
 *   <li>While eight or more writes are in flight, further ones wait until a response arrives, or
 *       until they fill a transaction.
 *   <li>With {@code refuseWhenBusy()}, a {@code putAll} is refused whole or not at all.
 *   <li>Expiring keys share leases. Balsa revokes such a lease within a minute after its last key
 *       has gone. etcd keeps it until it expires, so on etcd each put can leave a lease behind.
 * </ul>
 *
 * <h2>Dependencies</h2>
 *
 * <p>Balsa's artifacts pass the Maven enforcer's rules {@code dependencyConvergence} and {@code
 * requireUpperBoundDeps}. The second rule still reports versions that your own BOM lowers. Spring
 * Boot's BOM lowers Gson, JSpecify, protobuf or gRPC; Balsa works with those versions, so put them
 * into the rule's {@code excludes}. gRPC brings in Guava's Android flavour; declare {@code guava}
 * yourself to get the JRE flavour.
 *
 * <p>The client works in a fat jar, and in a module that {@code requires balsa.client}.
 */
@NullMarked
package dev.balsa.client;

import org.jspecify.annotations.NullMarked;
