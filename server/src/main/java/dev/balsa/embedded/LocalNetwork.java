package dev.balsa.embedded;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The network between members in one JVM: sending a message is a method call, and connections can
 * be cut. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
final class LocalNetwork {

  private static final Log LOG = Log.of(LocalNetwork.class);
  private static final int COPY_PART_BYTES = 256 << 10;

  /** The first term of a new cluster. */
  private static final long FIRST_TERM = 1;

  private record Way(long from, long to) {}

  private final int size;
  private final ConcurrentSkipListMap<Long, PeerHost> hosts = new ConcurrentSkipListMap<>();

  /** Members that accept messages: they have ticked since they joined. */
  private final Set<PeerHost> ready = ConcurrentHashMap.newKeySet();

  private final Set<Way> cuts = ConcurrentHashMap.newKeySet();

  /** Whether a leader has sent a message, or the cluster has run before. */
  private volatile boolean hadLeader;

  /**
   * @param size number of members
   * @param newCluster whether the members start for the first time: they then elect a leader at
   *     once instead of waiting for an election timeout
   */
  LocalNetwork(int size, boolean newCluster) {
    this.size = size;
    this.hadLeader = !newCluster;
  }

  /** Cuts one direction. */
  void cut(long from, long to) {
    cuts.add(new Way(from, to));
  }

  /** Restores one direction. */
  void mend(long from, long to) {
    cuts.remove(new Way(from, to));
  }

  /** Restores all connections. */
  void healAll() {
    cuts.clear();
  }

  /** Returns the network as one member sees it. */
  PeerLink.Network port(Environment environment) {
    return port(environment, self -> {});
  }

  /** Returns the network as one member sees it, with a task for each of the member's ticks. */
  PeerLink.Network port(Environment environment, Consumer<PeerHost> onTick) {
    return self -> {
      hosts.put(self.memberId(), self);
      return new LocalLink(this, self, environment, onTick);
    };
  }

  /** Removes a member: it neither sends nor receives messages any more. */
  void leave(PeerHost self) {
    boolean left = hosts.remove(self.memberId(), self);
    ready.remove(self);
    if (left) {
      hosts.values().forEach(other -> other.gone(self.memberId()));
    }
  }

  /** Marks a member as running; called at each of its ticks. */
  void alive(PeerHost self) {
    if (hosts.get(self.memberId()) == self) {
      ready.add(self);
    }
    if (!hadLeader && ready.size() == size && hosts.firstKey() == self.memberId()) {
      // In a new cluster no member is ahead of the others, so one is told to stand for election.
      self.receive(timeoutNow(hosts.lastKey(), self.memberId()));
    }
  }

  private static Message timeoutNow(long from, long to) {
    return new Message(
        MessageType.TIMEOUT_NOW, from, to, FIRST_TERM, 0, 0, List.of(), 0, false, 0, 0, null);
  }

  /** Returns the member with this id if the connection is open in both directions, else null. */
  PeerHost reachable(PeerHost self, long id) {
    boolean open = isOpen(self.memberId(), id) && isOpen(id, self.memberId());
    return open && hosts.get(self.memberId()) == self ? readyHost(id) : null;
  }

  /** Whether messages pass in this direction. */
  boolean isOpen(long from, long to) {
    return cuts.isEmpty() || !cuts.contains(new Way(from, to));
  }

  private PeerHost readyHost(long id) {
    PeerHost host = hosts.get(id);
    return host != null && ready.contains(host) ? host : null;
  }

  /** Delivers a message, or tells the sender that it was not delivered. */
  void send(PeerHost from, Message message) {
    boolean gone = hosts.get(from.memberId()) != from;
    PeerHost to = gone || !isOpen(from.memberId(), message.to()) ? null : readyHost(message.to());
    if (to != null && to.cluster().removed().contains(from.memberId())) {
      from.removed();
      return;
    }
    if (message.type() == MessageType.HEARTBEAT || message.type() == MessageType.APPEND) {
      hadLeader = true;
    }
    if (to != null && to.receive(message)) {
      return;
    }
    from.unreachable(message.to());
    if (message.type() == MessageType.PROPOSE) {
      from.undelivered(message);
    }
  }

  /** Transfers a snapshot of the store; blocks until it is done. */
  void transferSnapshot(PeerHost from, Message message, StoreLocation.Outgoing snapshot) {
    boolean arrived = false;
    StoreLocation.Incoming receiver = null;
    try (snapshot) {
      PeerHost to = reachable(from, message.to());
      if (to != null) {
        receiver = to.receiveSnapshot(message, snapshot.sizeBytes());
        for (byte[] part = snapshot.next(COPY_PART_BYTES);
            part != null && reachable(from, message.to()) == to;
            part = snapshot.next(COPY_PART_BYTES)) {
          receiver.write(part);
        }
        if (reachable(from, message.to()) == to) {
          receiver.finish();
          arrived = true;
        }
      }
    } catch (IOException refused) {
      LOG.warn("failed to send snapshot", refused, "to", Long.toHexString(message.to()));
    }
    if (!arrived && receiver != null) {
      receiver.abort("lost connection to the sender");
    }
    from.snapshotEnded(message.to(), arrived);
  }
}
