package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Links between members in one process that lose, delay and reorder what is sent, by a seed. */
final class SimulatedNetwork {

  private record Letter(long dueTurn, Message message) {}

  private record Path(long from, long to) {}

  private final SplittableRandom random;
  private final TreeMap<Long, PeerHost> hosts = new TreeMap<>();
  private final Set<Path> cut = new HashSet<>();
  private final List<Letter> underWay = new ArrayList<>();
  private long turn;

  /** How many snapshots of its store each member has sent. */
  final TreeMap<Long, Integer> snapshots = new TreeMap<>();

  /** Whether heartbeats and entries arrive as an older release sends them, without a history ID. */
  boolean olderLeader;

  /** The members that neither send nor see a {@link ReleaseReport}. */
  final Set<Long> olderReleases = new HashSet<>();

  /** The members that are connected, but answer no query. */
  final Set<Long> failingQueries = new HashSet<>();

  /** The messages that are lost on their way. */
  Predicate<Message> lost = message -> false;

  /** The most turns that a message may take. */
  private static final int MAX_DELAY = 30;

  SimulatedNetwork(SplittableRandom random) {
    this.random = random;
  }

  /** Cuts one direction between two members. */
  void cut(long from, long to) {
    cut.add(new Path(from, to));
  }

  /** Removes all cuts. */
  void heal() {
    cut.clear();
  }

  /** Disconnects a member whose machine has stopped; its messages under way may be lost. */
  void leave(long member) {
    hosts.remove(member);
  }

  /** Advances by one turn and delivers the messages that are due. */
  void step() {
    turn++;
    for (int i = underWay.size() - 1; i >= 0; i--) {
      Letter letter = underWay.get(i);
      if (letter.dueTurn() <= turn) {
        underWay.remove(i);
        deliver(letter.message());
      }
    }
  }

  private void deliver(Message message) {
    PeerHost host = hosts.get(message.to());
    if (host == null
        || cut.contains(new Path(message.from(), message.to()))
        || lost.test(message)) {
      return;
    }
    if (host.cluster().removed().contains(message.from())) {
      PeerHost sender = hosts.get(message.from());
      if (sender != null) {
        // Real members ping each other, so the sender hears it from all that know.
        hosts.values().stream()
            .filter(each -> each.cluster().removed().contains(message.from()))
            .filter(each -> !cut.contains(new Path(message.from(), each.memberId())))
            .forEach(each -> sender.reportedRemoved(each.memberId()));
      }
      return;
    }
    boolean fromLeader =
        message.type() == MessageType.HEARTBEAT || message.type() == MessageType.APPEND;
    host.receive(olderLeader && fromLeader ? withoutHistoryId(message) : message);
  }

  private static Message withoutHistoryId(Message sent) {
    return new Message(
        sent.type(),
        sent.from(),
        sent.to(),
        sent.term(),
        sent.logTerm(),
        sent.index(),
        sent.entries(),
        sent.commit(),
        false,
        0,
        sent.context(),
        null);
  }

  private void send(PeerHost from, Message message) {
    if (cut.contains(new Path(message.from(), message.to()))) {
      if (random.nextBoolean()) {
        from.unreachable(message.to());
      }
      if (message.type() == MessageType.PROPOSE && random.nextBoolean()) {
        from.undelivered(message);
      }
    } else {
      underWay.add(new Letter(turn + 1 + random.nextInt(MAX_DELAY), message));
    }
  }

  /** The network as one member sees it. */
  PeerLink.Network port() {
    return self -> {
      hosts.put(self.memberId(), self);
      return new Link(self);
    };
  }

  private final class Link implements PeerLink {
    private final PeerHost self;

    private Link(PeerHost self) {
      this.self = self;
    }

    @Override
    public void send(List<Message> messages) {
      messages.forEach(message -> SimulatedNetwork.this.send(self, message));
    }

    @Override
    public void sendSnapshot(Message message, StoreLocation.Outgoing copy) {
      PeerHost to = reachable(message.to());
      boolean arrived = to != null && carry(to, message, copy);
      if (arrived) {
        snapshots.merge(self.memberId(), 1, Integer::sum);
      }
      self.snapshotEnded(message.to(), arrived);
    }

    private static boolean carry(PeerHost to, Message message, StoreLocation.Outgoing copy) {
      try (copy;
          StoreLocation.Incoming receiver = to.receiveSnapshot(message, copy.sizeBytes())) {
        for (byte[] part = copy.next(1 << 16); part != null; part = copy.next(1 << 16)) {
          receiver.write(part);
        }
        receiver.finish();
        return true;
      } catch (IOException refused) {
        return false;
      }
    }

    @Override
    public void setMembers(Members members) {
      // all members are connected
    }

    @Override
    public void tick() {
      // connections do not break here
    }

    @Override
    public boolean isSettled() {
      return true;
    }

    @Override
    public boolean isConnected(long memberId) {
      return reachable(memberId) != null;
    }

    @Override
    public long connectedTicks(long memberId) {
      return isConnected(memberId) ? Long.MAX_VALUE : 0;
    }

    @Override
    public PeerQueryService queriesTo(long memberId) {
      PeerHost member = reachable(memberId);
      if (member == null || failingQueries.contains(memberId)) {
        return PeerQueryService.UNREACHABLE;
      }
      boolean older = olderReleases.contains(memberId) || olderReleases.contains(self.memberId());
      return older ? asOlderRelease(member) : member;
    }

    private static PeerQueryService asOlderRelease(PeerHost member) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            if (!method.getName().equals("status")) {
              return method.invoke(member, arguments);
            }
            StatusResponse status = member.status();
            var fields =
                status.getUnknownFields().toBuilder().clearField(WireExtension.RELEASE.number());
            @SuppressWarnings("unchecked") // the parameter of PeerQueryService.status
            Consumer<StatusResponse> whenKnown = (Consumer<StatusResponse>) arguments[0];
            whenKnown.accept(status.toBuilder().setUnknownFields(fields.build()).build());
            return null;
          };
      Class<?>[] types = {PeerQueryService.class};
      return (PeerQueryService) Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
    }

    private PeerHost reachable(long id) {
      return cut.contains(new Path(self.memberId(), id)) ? null : hosts.get(id);
    }

    @Override
    public void close() {
      hosts.remove(self.memberId(), self);
    }
  }
}
