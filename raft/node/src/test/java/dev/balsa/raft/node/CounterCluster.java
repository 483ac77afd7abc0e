package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counters that are connected by an in-process transport. */
final class CounterCluster implements Transport, AutoCloseable {

  final Disk disk = new MemoryDisk();
  final Map<Long, Counter> counters = new ConcurrentHashMap<>();
  private final Map<Long, RaftNode<Long, Long>> nodes = new ConcurrentHashMap<>();

  /** Starts a founding member. */
  RaftNode<Long, Long> found(long id, Members members) throws IOException {
    return start(id, RestoredState.firstStart(members).snapshot());
  }

  /** Starts a member that gets its state from the leader. */
  RaftNode<Long, Long> join(long id) throws IOException {
    return start(id, SnapshotMetadata.EMPTY);
  }

  private RaftNode<Long, Long> start(long id, SnapshotMetadata first) throws IOException {
    Counter counter = new Counter(new ConcurrentSkipListMap<>());
    counter.save(new Counter.State(first, 0));
    counters.put(id, counter);
    return restart(id);
  }

  /** Starts a member from its log and what its counter has saved. */
  RaftNode<Long, Long> restart(long id) throws IOException {
    stop(id);
    Counter counter = counters.get(id);
    RaftNode<Long, Long> node =
        RaftNode.builder(RaftConfig.builder(id).electionTicks(20).build(), counter)
            .tick(Duration.ofMillis(10))
            .requestTimeout(Duration.ofSeconds(30))
            .checkpoints(10, 0)
            .open(disk, Path.of("/" + id), counter::recover);
    nodes.put(id, node);
    node.start(this);
    return node;
  }

  RaftNode<Long, Long> node(long id) {
    return nodes.get(id);
  }

  void stop(long id) {
    RaftNode<Long, Long> node = nodes.get(id);
    if (node != null) {
      node.close();
    }
  }

  @Override
  public void send(List<Message> messages) {
    for (Message message : messages) {
      if (isConnected(message.to())) {
        node(message.to()).inbound().receive(message);
      } else {
        Inbound sender = node(message.from()).inbound();
        sender.unreachable(message.to());
        if (message.type() == MessageType.PROPOSE) {
          // Otherwise the node must assume that it arrived, and fails it if an election takes long.
          sender.undelivered(message);
        }
      }
    }
  }

  @Override
  public void sendSnapshot(Message message, Snapshot snapshot) {
    boolean connected = isConnected(message.to());
    if (connected) {
      counters.get(message.to()).save(snapshot);
      node(message.to()).inbound().receiveSnapshot(message, snapshot);
    }
    node(message.from()).inbound().snapshotEnded(message.to(), connected);
  }

  @Override
  public boolean isConnected(long memberId) {
    // As on a network, a node that has failed can still be reached.
    RaftNode<Long, Long> node = node(memberId);
    return node != null && (!node.isStopped() || node.failure().isDone());
  }

  @Override
  public void close() {
    nodes.values().forEach(RaftNode::close);
  }
}
