/**
 * Embeds a whole Balsa cluster in a JVM, for applications that want a store of their own and for
 * tests.
 *
 * <pre>{@code
 * try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).breakable().start()) {
 *   balsa.client().kv().put("a", "1").await();
 *   balsa.faults().kill(balsa.leader().orElseThrow());
 *   balsa.client().kv().get("a").await();               // the other two go on
 * }
 * }</pre>
 *
 * <h2>How it works</h2>
 *
 * <p>An embedded member is the same {@link dev.balsa.server.BalsaServer} as a standalone one, on
 * another {@link dev.balsa.server.ServerPlatform}:
 *
 * <pre>
 *                    standalone          embedded                           embedded, breakable
 *   clients          port                in-process transport (and port)    the same, behind a FaultGate
 *   other members    peer port           LocalNetwork                       LocalNetwork, with cuts
 *   log              FileDisk            MemoryDisk, or FileDisk            FillableDisk over MemoryDisk
 *   store            RocksDB             heap, or RocksDB                   heap
 *   clock            the machine's       the machine's                      ShiftedClock
 *   threads          its own             its own, logging to the embedder   the same, behind a FaultGate
 * </pre>
 *
 * <p>The server itself therefore contains no code for fault injection; {@link
 * dev.balsa.embedded.Faults} injects all faults from outside.
 *
 * <p>A simulated crash stops the log and the store at the same moment, while no work is in
 * progress. The next start finds what had been synced by then.
 *
 * <p>Gets of up to 16 current keys that are {@code serializable()} or have a {@code maxStaleness}
 * run on the calling thread, and may read the disk. The console and the JSON gateway of a member
 * that joins are off unless you set the flag {@code balsa-console}.
 *
 * <p>While its member is down, a client can only use addresses that it knows: if all other members
 * are replaced while it cannot reach them, restart the application.
 *
 * <h2>Members without join</h2>
 *
 * <p>{@code start()} refuses {@code config-file}, and flags that would have no effect, such as
 * backups without a directory. If you reuse a directory, the start fails if the settings would
 * found a second cluster there, or if the members could never reach a quorum. To trigger an
 * automatic compaction by age, advance the clock in many small steps. The first start in a JVM
 * spends most of its time loading classes; to shorten it, record a class archive with {@code
 * -XX:ArchiveClassesAtExit}.
 *
 * <h2>Observers</h2>
 *
 * <p>If the cluster has etcd members, they must be able to reach the observer's peer URL. By
 * default, it uses a free port; to choose the URL, set the flags {@code listen-peer-urls} and
 * {@code initial-advertise-peer-urls}. With a fixed URL, an application that was killed takes its
 * former place at the next start. For peer TLS, set the {@code peer-…} flags. With a secret, a
 * client builder that you pass to {@code observerOf} needs {@code tls(Tls.secretFile(file))}, too.
 *
 * <h2>Memory</h2>
 *
 * <p>Apart from a burst of requests, these can take a member beyond its budget for a while:
 *
 * <ul>
 *   <li>the keys of a large delete, while it is applied;
 *   <li>work that has borrowed from the share, until its calls end;
 *   <li>log entries that are not committed yet, by as much as the leader has writes in progress;
 *   <li>the records of exactly-once writes and of simple tokens, a few megabytes each if there are
 *       thousands of clients;
 *   <li>an upload to S3, by 16 MiB;
 *   <li>about 20 bytes for each key whose large value is read repeatedly.
 * </ul>
 *
 * <p>If you set only the budget, the share takes half of it at most. If you raise only the share,
 * say by 100 MiB, an embedded member's budget also grows by 100 MiB. A budget must leave 30 MiB
 * beside the share, and more if you raise {@code --max-request-bytes}; otherwise the member refuses
 * to start. The members of one {@code EmbeddedBalsa} divide one budget, but each of them gets the
 * whole share that you set.
 *
 * <p>Leave room for what the budget does not cover:
 *
 * <ul>
 *   <li><b>Results that your application holds,</b> and the values of an embedded member without a
 *       directory.
 *   <li><b>A second copy of the keys,</b> while a member loads the leader's snapshot.
 *   <li><b>Direct memory.</b> If {@code -XX:MaxDirectMemorySize} is below the heap, members and
 *       clients need about 5 MB of it, plus 50 KB for each client that has stopped reading.
 *   <li><b>Garbage.</b> Under a burst of large values, the heap grows far beyond what is live, and
 *       shrinks minutes later. Set {@code -Xmx} if the machine has other work.
 * </ul>
 *
 * <p>Before an embedded member gives up for lack of heap, or refuses your application a large
 * result, it asks for a garbage collection. That can clear your soft references.
 *
 * <h2>Logs</h2>
 *
 * <p>The member's logger is {@code dev.balsa.embedded}. After a warning has appeared three times,
 * it is only counted, and the count is logged once a minute. Without {@code join}, a member logs
 * only warnings and errors, unless you pass a logger to {@code log}. With {@code join}, these
 * events are logged as {@code INFO} at first:
 *
 * <table>
 *   <caption>Events that become warnings</caption>
 *   <tr><th>event <th>becomes a warning
 *   <tr><td>a start waits for the others, or an instance that has returned catches up <td>after 30
 *       s
 *   <tr><td>another instance has stopped in order, or has yet to start <td>after a minute, and
 *       again every ten; after a crash or a lost connection, at once
 *   <tr><td>requests take over 2 s <td>when that has recurred for over a minute
 * </table>
 *
 * <h2>Tracing agents</h2>
 *
 * <p>Members and the client use gRPC, so OpenTelemetry's Java agent records their calls: a few
 * spans a second when idle. If an instance crashes, each of the others records the end of its two
 * streams to that instance as errors. Attempts to reach an instance that is down cause no spans,
 * unless an HTTP/2 proxy answers in its place. If your application has no gRPC of its own, drop all
 * these spans with {@code -Dotel.instrumentation.grpc.enabled=false}. Otherwise, add a sampler to
 * the agent's configuration file ({@code -Dotel.config.file}). This sampler drops Balsa's calls
 * unless they are part of one of your traces. It needs the propagator {@code tracecontext}:
 *
 * <pre>
 * tracer_provider:
 *   sampler:
 *     parent_based:
 *       root:
 *         rule_based_routing:
 *           span_kind: CLIENT
 *           fallback_sampler:
 *             always_on:
 *           rules:
 *             - action: DROP
 *               attribute: rpc.service
 *               pattern: ^(balsa|etcdserverpb)\..*
 * </pre>
 *
 * <h2>Fat jars and RocksDB</h2>
 *
 * <p>A fat jar from maven-assembly, maven-shade or Gradle's shadow plugin needs no setting for
 * Balsa, even if it overwrites gRPC's service files. If you use gRPC or jetcd yourself, merge
 * {@code META-INF/services}: with shade's {@code ServicesResourceTransformer}, or shadow's {@code
 * mergeServiceFiles()}. Shadow 9 also needs {@code DuplicatesStrategy.INCLUDE} for the files in
 * that directory.
 *
 * <p>Beside the client's libraries, a member needs at least RocksDB 8.10, Agrona 1.17, JCTools 2.1
 * and Prometheus' simpleclient 0.11. A config file needs SnakeYAML Engine 3, and a socket file on
 * other systems than Linux needs gRPC 1.67.
 *
 * <p>If one of your versions cannot work, the start fails and prints the correction for Maven and
 * Gradle. Kafka Streams, for example, makes Maven choose an older RocksDB. Balsa works with the
 * RocksDB of Kafka Streams 4. You can switch between that version and Balsa's own, because both
 * read the files that Balsa writes.
 *
 * <p>RocksDB's native library is unpacked to the first of these directories that allows execution
 * and has 25 MB free: {@code java.io.tmpdir}, the user's cache, the store's directory, {@code
 * /dev/shm}. To choose another one, set the variable {@code ROCKSDB_SHAREDLIB_DIR}.
 *
 * <h2>The start of a member</h2>
 *
 * <pre>
 * EmbeddedBalsa.Builder  PlanDraft checks the settings; ClusterAssembler creates the members
 * MemberGroup            the first start of all members; a later EmbeddedMember.start waits in
 *                        DeferredStarts until a majority is due
 * ParallelStart          the timeout, and a thread start-NAME for each member, which runs the rest
 * EmbeddedLifecycle      startOnRequest, or restartAfterFailure from the MemberSupervisor
 * MemberLauncher         takes the member's storage: a directory, or the heap
 * BalsaServer            ServerComponents: check, start the member (MemberSetup), open the ports
 * </pre>
 *
 * <p>From {@code BalsaServer} on, a standalone server starts in the same way. In Spring, {@code
 * MemberHolder} calls the builder when a bean or the configuration import first needs the member.
 *
 * <p>{@code EmbeddedMember} is only a handle. {@code EmbeddedLifecycle} owns the server and the
 * member's state, and its documentation draws the transitions. {@code MemberStates} announces them,
 * first to clients and then to listeners. The members' threads come from {@code EmbeddedThreads}.
 *
 * <p>If {@code close()} meets a restart, the restart loses. {@code MemberGroup.close} first marks
 * {@code MemberStates} as closed, so that no start begins any more. Each member's {@code
 * EmbeddedLifecycle.stop} then cancels the supervisor and any start that waits for a majority,
 * waits until that has returned, and closes the server that is left. A cancelled restart reports no
 * failure. If it had begun, the member ends as {@code STOPPED}; if the supervisor was still
 * waiting, the member stays {@code FAILED}, with its cause. A removed member that was asking to
 * join again stays {@code REMOVED}.
 */
@NullMarked
package dev.balsa.embedded;

import org.jspecify.annotations.NullMarked;
