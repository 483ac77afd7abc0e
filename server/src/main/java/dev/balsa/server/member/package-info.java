/**
 * The running member: three agents, and the interface that its services use.
 *
 * <pre>
 *  one put                                                                     thread
 *  -------------------------------------------------------------------------  --------------
 *  LocalReplica.propose   bytes -> log entry; Pending keeps the reply          caller
 *     | Inbox (bounded; full: "too many requests")
 *  Node.doWork            RaftCore.propose; ready()                            node agent
 *     | LogWriter (one batch in flight; the next one gathers)
 *  WalAgent.doWork        Wal.append: one write, one fdatasync                 wal agent
 *     | takeFinished
 *  Node.doWork            RaftCore.persisted; the commit index moves           node agent
 *     | committed entries (bounded queue)
 *  ApplyAgent.doWork      one store batch for many entries; then replies,      apply agent
 *                         watchers, reads that waited
 * </pre>
 *
 * <p>A member without peers takes all turns on one thread. With peers the log agent and the apply
 * agent have a thread each, so that neither a slow disk nor a large transaction can delay a
 * heartbeat, and the node agent shares the thread on which its messages arrive and leave. That
 * saves context switches: one put at a time takes 24 on all three members together, instead of 40
 * with a thread for the node agent alone. Two kinds of needless wake-ups are avoided as well:
 * followers learn the commit index with the next entries ({@code CommitIndexBroadcast}), and the
 * log agent does not wake a leader until a follower has answered ({@code LogWriter}).
 *
 * <p>{@link dev.balsa.server.member.Member} puts the agents together and stops them. {@link
 * dev.balsa.server.member.Node} only orders the steps of a turn; work that takes several turns has
 * a class of its own: snapshots and checkpoints that replace a part of the log ({@code Snapshots}),
 * removal after a compaction ({@code CompactionFlow}), changes of leadership ({@code
 * LeadershipTransitions}), publishing the member's attributes ({@code MemberAttributesPublisher}).
 * Periodic work for the cluster is passed in as a list ({@link
 * dev.balsa.server.member.PeriodicTask}).
 *
 * <p>Every message passes {@link dev.balsa.server.member.HistoryGuard}, which keeps two foundings
 * of a cluster with the same IDs apart.
 *
 * <p>Three invariants hold the package together. Applied &lt;= persisted and applied &lt;=
 * committed: Raft hands out only entries that are both. No message that depends on a log batch is
 * sent before the batch is durable: {@code LogWriter} holds it back. The log is released only up to
 * what the store has on disk: {@code CheckpointFlow} flushes the store before it marks the log.
 */
package dev.balsa.server.member;
