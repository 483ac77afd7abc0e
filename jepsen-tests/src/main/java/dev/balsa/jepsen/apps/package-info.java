/**
 * Runs applications with the real Java client against the simulated cluster, and checks what they
 * believe.
 *
 * <pre>
 *   ApplicationsMain    seed after seed
 *   AppRun              one seed: faults, then healing, then the final checks
 *     Application       a client in an AppProcess, with ProcessEnvironment and SimChannel
 *       Actor           one of its threads, which runs the code of a Workload
 *     AppNemesis        starts and ends the faults of AppFault
 *     Outages           in a failover run, fails one member at a time; Delays has the limits
 *     StoreMirror       what the store really holds
 *     MapHistory        the calls of a map; KeyJudge and RegisterSearch look for their order
 *     Holders           who believes that it holds which lock
 *     TaskLedger        what becomes of each task of a work queue
 * </pre>
 *
 * <p>Applications block as real ones do. Their threads are real, but only one runs at a time, and
 * the schedule decides which. So a run depends on its seed alone.
 *
 * <p>To add a workload, implement {@link dev.balsa.jepsen.apps.Workload} and name it in {@link
 * dev.balsa.jepsen.apps.WorkloadKind}; {@code CounterWorkload} is a short example.
 *
 * <p>A failure names one of these checks:
 *
 * <ul>
 *   <li>{@code two-holders}: no more applications believe at one moment that they hold a lock or
 *       lead than it admits, apart from the delays that the guarantees state.
 *   <li>{@code lease-overrated}: at no moment, such as right after a late answer, a pause or a
 *       sleep, does a client count on a lease for longer than its TTL from the last answered
 *       request.
 *   <li>{@code token-order}: every later holder has a greater token, and so has every later write
 *       under {@code held()}.
 *   <li>{@code no-effect}, {@code write-lost}: a write that the client reports as without effect
 *       never takes effect; one that it reports as done is in the store.
 *   <li>{@code write-twice}, {@code write-result}: a put, delete or transaction takes effect at
 *       most once, and returns what it did.
 *   <li>{@code write-order}: one thread's writes take effect in the order of its calls, where that
 *       is guaranteed.
 *   <li>{@code map-linearizable}: one order of all calls on a key of a map explains their results,
 *       the exceptions of their functions, and every version in the store.
 *   <li>{@code own-write}, {@code map-ttl}: after {@code awaitOwnWrites}, a map's cache shows the
 *       caller's write or a later one, and after {@code sync} every earlier write; an update keeps
 *       its record's time to live.
 *   <li>{@code counted-twice}, {@code counter-result}: an addition counts at most once, and its
 *       result includes it.
 *   <li>{@code stm-update-lost}, {@code stm-snapshot}, {@code stm-stale}: a transaction commits on
 *       what it has read; every run of its function reads from one revision, if its isolation level
 *       says so, and sees what was written before the call.
 *   <li>{@code expired-early}, {@code counter-splits}: no key expires before its time, unless
 *       members' dates may jump, and the keys of a counter expire together.
 *   <li>{@code ownerless-key}, {@code ownerless-lease}: in the end, every key in a queue and every
 *       lease has an owner that knows of it.
 *   <li>{@code waiter-starved}, {@code free-lock}: every waiter gets its turn, and a free lock is
 *       granted without waiting.
 *   <li>{@code reply-pending}: every reply completes, and every blocked thread returns.
 *   <li>{@code cache-differs}, {@code observer-behind}, {@code registration}: caches, their
 *       listeners, observers of elections and registered endpoints come to agree with the store.
 *   <li>{@code job-missed}, {@code job-stalled}: every due time has a finished run, unless the
 *       job's policy drops it, and the job catches up.
 *   <li>{@code job-repeat}, {@code job-order}: a second run for a due time knows that it is a
 *       repeat, and due times never go back.
 *   <li>{@code partition-balance}, {@code partition-count}: in the end all partitions run, in
 *       shares that differ by one at most; instances with different numbers are never in the group
 *       together.
 *   <li>{@code job-crash-loop}, {@code partition-loss}, {@code partition-unserved}: a run that
 *       kills its application is delayed and given up; a partition's function learns of a loss
 *       within 1.5 s, whatever other calls do; a broken instance leaves its share to the others.
 *   <li>{@code partition-moves}, {@code idle-writes}: a join or leave moves only that instance's
 *       share, and a settled group writes nothing.
 *   <li>{@code task-lost}, {@code task-twice}, {@code task-result}: a task is added once, with its
 *       record, and leaves its queue only if it is done, cancelled or deleted; its result is stored
 *       once, in the commit that ends it. {@code two-holders} and {@code token-order} judge the
 *       attempts at a task, and at all tasks of a group.
 *   <li>{@code task-order}, {@code task-id}, {@code task-cancel}, {@code task-early}: a group's
 *       tasks start in the order of their additions; an ID refuses a task if and only if another
 *       has it; a cancelled task does not run; none starts before it is due.
 *   <li>{@code task-attempts}: a task becomes a dead letter when it has used up its attempts.
 *   <li>{@code queue-stalled}, {@code worker-idle}: in the end only dead letters and workers have
 *       keys, and no worker is idle while a task waits.
 * </ul>
 *
 * <p>A failover run checks the limits of {@code Delays}, and also:
 *
 * <ul>
 *   <li>{@code read-failed}, and likewise for {@code write}, {@code watch}, {@code lock}, {@code
 *       lease} and {@code list}: nothing fails, although compactions keep only 10 s of history, and
 *       a list needs 20 s on the slow link.
 *   <li>{@code storm}: while all members are well, a client opens few connections, and the list
 *       takes at most 30 s.
 * </ul>
 *
 * <p>In the workload {@code map}, several threads of each application use a {@code SharedMap} with
 * three to six keys, so that their calls share writes and transactions. For each key, one order of
 * the calls must explain their results and the key's versions in the store. If a thread makes
 * several calls for a key without awaiting them, they must take effect in that order. The checkers
 * expect a revision for each write, so this workload has a search of its own. The workload's
 * planted bugs include a lost update, a doubled one and a stale result.
 *
 * <p>With {@code --failover}, and in every tenth seed, one of three members fails at a time. Then
 * no call may fail, or exceed the stated waits.
 *
 * <p>Failures replay as in the simulated cluster. Threads switch only where they block, and a model
 * stands in for gRPC's transport, so these runs find neither data races nor bugs of that transport.
 */
package dev.balsa.jepsen.apps;
