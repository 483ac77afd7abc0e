/**
 * Replicates a state machine of your own with Raft. A {@link dev.balsa.raft.node.RaftNode} runs a
 * {@link dev.balsa.raft.RaftCore} with a write-ahead log; you supply a {@link
 * dev.balsa.raft.node.StateMachine} and a {@link dev.balsa.raft.node.Transport}.
 *
 * <p><b>Experimental:</b> this API may change in any release.
 *
 * <h2>A replicated counter</h2>
 *
 * <pre>{@code
 * final class Counter implements StateMachine<Long, Long> {
 *   record State(SnapshotMetadata mark, long value) implements Snapshot {}
 *
 *   private final NavigableMap<Long, State> saved; // by index; a real one writes files
 *   private volatile State state;
 *
 *   Counter(NavigableMap<Long, State> saved) {
 *     this.saved = saved;
 *   }
 *
 *   SnapshotMetadata recover(long index) {
 *     state = saved.ceilingEntry(index).getValue();
 *     return state.mark();
 *   }
 *
 *   void save(Snapshot snapshot) {
 *     saved.put(snapshot.mark().index(), (State) snapshot);
 *   }
 *
 *   public void apply(List<Entry> batch, Results<Long> results) throws IOException {
 *     for (Entry entry : batch) {
 *       long value = state.value();
 *       Members members = state.mark().members();
 *       if (entry.type() != EntryType.NORMAL) {
 *         Reconfiguration change = SimpleCodec.reconfigure(entry, members);
 *         members = change.members();
 *         results.reconfigure(change);
 *         results.add(entry, value);
 *       } else if (entry.sizeBytes() > 0) {
 *         value += SimpleCodec.command(entry).get();
 *         results.add(entry, value);
 *       }
 *       state = new State(new SnapshotMetadata(entry.index(), entry.term(), members), value);
 *     }
 *   }
 *
 *   public Long view() {
 *     return state.value();
 *   }
 *
 *   public void checkpoint() {
 *     save(state);
 *   }
 *
 *   public Snapshot snapshot() {
 *     return state;
 *   }
 *
 *   public void install(Snapshot snapshot) {
 *     state = (State) snapshot;
 *   }
 * }
 * }</pre>
 *
 * <p>Each member runs a node, which any thread may call:
 *
 * <pre>{@code
 * Counter counter = new Counter(new ConcurrentSkipListMap<>());
 * Members founders = Members.ofVoters(1L, 2L, 3L);
 * counter.save(new Counter.State(RestoredState.firstStart(founders).snapshot(), 0)); // only once
 *
 * try (RaftNode<Long, Long> node =
 *     RaftNode.builder(RaftConfig.of(1), counter).open(new FileDisk(), directory, counter::recover)) {
 *   node.start(transport); // which delivers what it receives to node.inbound()
 *   long afterMine = node.propose(new byte[] {1}).get();
 *   long latest = node.read().get(); // linearizable
 *   node.changeMembers(ConfChangeType.ADD_NODE, 4).get(); // member 4 gets a snapshot
 * }
 * }</pre>
 *
 * <p>{@code CounterCluster} in the tests is a complete in-process transport.
 *
 * <h2>Inside</h2>
 *
 * <pre>
 *  RaftNode.propose   PendingRequests keeps the callback                   caller
 *     | NodeInbox (bounded), then FairQueue
 *  NodeAgent          RaftCore.propose; sends the messages of Ready        node agent
 *     | LogWriter (one batch in flight; the next one gathers)
 *  WalAgent           Wal.append: one write, one fdatasync                 wal agent
 *     |
 *  NodeAgent          RaftCore.persisted; the commit index moves           node agent
 *     | committed entries (bounded queue)
 *  ApplyAgent         StateMachine.apply for many entries; then replies    apply agent
 *                     and the reads that waited
 * </pre>
 *
 * <p>{@link dev.balsa.raft.node.NodeThreads} assigns the three agents to threads. {@link
 * dev.balsa.raft.node.NodeAgent} only orders the steps of a turn; work that takes several turns has
 * a class of its own, such as {@link dev.balsa.raft.node.ProposalFlow}, {@link
 * dev.balsa.raft.node.ReadFlow} and {@link dev.balsa.raft.node.Snapshots}. Time, randomness and
 * threads come from a {@link dev.balsa.raft.node.NodeEnvironment}.
 *
 * <p>Three invariants hold the package together. Only entries that are both committed and persisted
 * are applied. No message that depends on a log batch is sent before the batch is durable ({@link
 * dev.balsa.raft.node.LogWriter}). The log is released only up to what the state machine has made
 * durable ({@link dev.balsa.raft.node.CheckpointFlow}).
 */
package dev.balsa.raft.node;
