package dev.balsa.jepsen.sim;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The network between the members. It guarantees exactly what {@link
 * dev.balsa.server.member.PeerLink} promises: messages from one member to another arrive in order
 * or not at all, except that small messages overtake large ones, and no proposal arrives twice.
 * Other messages may be duplicated, which Raft tolerates (section 5.1 of the paper: RPCs are
 * idempotent).
 */
final class SimNetwork {

  private static final long FOREVER = Long.MAX_VALUE;

  /** Maximum delay of a duplicate after the original message. */
  private static final long MAX_DUPLICATE_DELAY_NANOS = 5_000_000_000L;

  /** Maximum additional delay of a message without a stream. */
  private static final long MAX_REORDER_DELAY_NANOS = 50_000_000L;

  /** One direction between two members. */
  static final class Wire {
    /** Whether all messages are dropped. */
    boolean cut;

    /** One in this many messages is lost; 0 for none. */
    long lossOneIn;

    /** One in this many messages is duplicated; 0 for none. */
    long repeatOneIn;

    /** Additional latency of every message. */
    long extraNanos;

    /** Arrival time of the last message on each lane; the next one arrives after it. */
    final long[] lastArrival = new long[2];
  }

  private final SimWorld world;
  private final SimRandom random;
  private final SimRandom repeats;
  private final SimRandom endings;
  private final PeerQuirks quirks;
  private final Map<Integer, PeerHost> hosts = new TreeMap<>();
  private final Wire[][] wires;

  /**
   * Whether proposals and their refusals share one stream, as between real members. Raft does not
   * need that.
   */
  boolean ordersProposals;

  SimNetwork(SimWorld world, long seed, int capacity) {
    this.world = world;
    this.random = SimRandom.of(seed, "network");
    this.repeats = SimRandom.of(seed, "repeated messages");
    this.endings = SimRandom.of(seed, "who notices that a process has ended");
    this.quirks = new PeerQuirks(world.settings.etcds, seed);
    this.wires = new Wire[capacity][capacity];
    for (Wire[] row : wires) {
      for (int i = 0; i < capacity; i++) {
        row[i] = new Wire();
      }
    }
  }

  // ---- Faults.

  /** One direction between two members. */
  Wire wire(int from, int to) {
    return wires[from][to];
  }

  boolean isCut(int from, int to) {
    return wires[from][to].cut;
  }

  void heal() {
    for (Wire[] row : wires) {
      for (Wire wire : row) {
        wire.cut = false;
        wire.lossOneIn = 0;
        wire.repeatOneIn = 0;
        wire.extraNanos = 0;
      }
    }
  }

  // ---- Members.

  /** The network as seen by that member. */
  PeerLink.Network port(int place) {
    return self -> {
      hosts.put(place, self);
      return new SimLink(this, world.machine(place), self);
    };
  }

  /** Handles the end of a process: no more messages reach it. */
  void leave(int place) {
    if (hosts.remove(place) != null) {
      notifyDisconnected(place);
    }
  }

  void leave(int place, PeerHost self) {
    if (hosts.remove(place, self)) {
      notifyDisconnected(place);
    }
  }

  /** Tells other members that their connection to an ended process broke; some never notice. */
  private void notifyDisconnected(int place) {
    long id = world.machine(place).id();
    for (int from : List.copyOf(hosts.keySet())) {
      if (endings.nextBoolean() && !wires[from][place].cut) {
        long noticed = endings.logBetween(100_000, 500_000_000);
        world
            .machine(from)
            .after(noticed, Kind.LOST, () -> notifyMember(from, host -> host.gone(id)));
      }
    }
  }

  private void notifyMember(int place, Consumer<PeerHost> what) {
    PeerHost host = hosts.get(place);
    if (host != null) {
      what.accept(host);
    }
  }

  /** The member that runs at a place; null if there is none. */
  PeerHost host(int place) {
    return hosts.get(place);
  }

  /** That member, if it is running and reachable. */
  PeerHost reachable(int from, int to) {
    return to < 0 || wires[from][to].cut ? null : hosts.get(to);
  }

  // ---- Traffic.

  void send(Machine sender, PeerHost self, Message onWire) {
    Message message = quirks.onWire(world.injectionPoints.message(onWire), world.injectionPoints);
    if (message == null) {
      return;
    }
    int to = world.route(sender, message.to());
    if (to < 0) {
      self.unreachable(message.to());
      return;
    }
    world.invariants.sent(sender, message);
    world.smallGroup.sent(message);
    long arrival = arrival(sender.place, to, message);
    if (arrival == FOREVER) {
      lose(sender, self, message);
      return;
    }
    // The wire is outside the sender's process: sent messages arrive even if that process ends.
    world.schedule.at(arrival, () -> arrive(sender.place, to, message));
    if (mayRepeat(message) && repeats.oneIn(wires[sender.place][to].repeatOneIn)) {
      long again = arrival + repeats.logBetween(1_000, MAX_DUPLICATE_DELAY_NANOS);
      world.schedule.at(again, () -> arrive(sender.place, to, message));
    }
  }

  /** Members that retry a proposal rely on refused or lost ones not arriving later. */
  private static boolean mayRepeat(Message message) {
    return !concernsProposal(message);
  }

  private static boolean concernsProposal(Message message) {
    return message.type() == MessageType.PROPOSE || message.type() == MessageType.PROPOSE_REFUSED;
  }

  /** The arrival time of a message; never if it is lost. */
  private long arrival(int from, int to, Message message) {
    Wire wire = wires[from][to];
    long delay = delayNanos(wire);
    if (wire.cut || random.oneIn(wire.lossOneIn)) {
      return FOREVER;
    }
    boolean bulk =
        sizeBytes(message) >= world.settings.bulkBytes
            || (ordersProposals && concernsProposal(message));
    int lane = bulk ? 1 : 0;
    long earliest = world.schedule.nowNanos() + (lane == 1 ? 2 * delay : delay);
    if (quirks.mayOvertake()) {
      return earliest + random.between(0, MAX_REORDER_DELAY_NANOS);
    }
    wire.lastArrival[lane] = Math.max(wire.lastArrival[lane] + 1, earliest);
    return wire.lastArrival[lane];
  }

  private long delayNanos(Wire wire) {
    SimSettings settings = world.settings;
    return settings.latencyNanos + random.between(0, settings.jitterNanos) + wire.extraNanos;
  }

  /** The latency of a client's request or answer, or of a request between members. */
  long requestNanos(int from, int to) {
    return delayNanos(wires[from][to]);
  }

  /** Whether a request between members, or its answer, is lost now. */
  boolean drops(int from, int to) {
    return wires[from][to].cut || random.oneIn(wires[from][to].lossOneIn);
  }

  private static long sizeBytes(Message message) {
    long bytes = 0;
    for (Entry entry : message.entries()) {
      bytes += entry.sizeBytes();
    }
    return bytes;
  }

  private void lose(Machine sender, PeerHost self, Message message) {
    if (world.trace.isOn()) {
      world.trace.line(Kind.LOST, sender.place, MessageText.of(message));
    }
    if (message.type() == MessageType.PROPOSE && random.nextBoolean()) {
      self.undelivered(message);
    }
    if (random.nextBoolean()) {
      long noticed = random.logBetween(100_000, 500_000_000);
      sender.after(noticed, Kind.LOST, () -> self.unreachable(message.to()));
    }
  }

  private void arrive(int from, int to, Message message) {
    Machine receiver = world.machine(to);
    if (wires[from][to].cut || !receiver.isUp()) {
      return;
    }
    receiver.after(
        0,
        Kind.MESSAGE,
        () -> {
          PeerHost host = hosts.get(to);
          world.trace.mix(message.type().number() * 31L + message.term());
          world.trace.mix(message.index() * 31 + message.entries().size());
          if (world.trace.isOn()) {
            world.trace.line(Kind.MESSAGE, to, MessageText.of(message));
          }
          if (message.type() == MessageType.PROPOSE && passOn(to, message)) {
            return;
          }
          if (host != null && host.cluster().removed().contains(message.from())) {
            notifyRemoved(from, message.from(), host.memberId());
          } else if (host != null) {
            host.receive(message);
          }
        });
  }

  /**
   * Forwards a proposal from an etcd follower to its leader; false if the member handles it itself.
   */
  private boolean passOn(int place, Message message) {
    if (!quirks.passesOn(place) || world.machine(place).leads()) {
      return false;
    }
    long leaderId = world.machine(place).api().cluster().status().leaderId();
    int leader = world.placeOf(leaderId);
    if (leader >= 0 && leader != place && !wires[place][leader].cut) {
      Message passed = PeerQuirks.passedOn(message, leaderId);
      long arrival = world.schedule.nowNanos() + delayNanos(wires[place][leader]);
      world.schedule.at(arrival, () -> arrive(place, leader, passed));
    }
    return !world.injectionPoints.sendsRefusalsToEtcds();
  }

  /** Tells a removed member that it was removed, as recipients of its messages do. */
  void notifyRemoved(int place, long memberId, long claimant) {
    Machine machine = world.machine(place);
    if (machine.id() == memberId) {
      machine.after(
          0, Kind.MESSAGE, () -> notifyMember(place, host -> host.reportedRemoved(claimant)));
    }
  }
}
