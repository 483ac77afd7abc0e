package dev.balsa.jepsen.sim;

import dev.balsa.api.StatusResponse;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.EtcdSnapshot;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The outgoing connections of one member. */
record SimLink(SimNetwork network, Machine machine, PeerHost self) implements PeerLink {

  /** The timeout for requests to the leader. */
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** The time after which a lost connection to a member that sends a snapshot is noticed. */
  private static final long SNAPSHOT_TIMEOUT_NANOS = 10_000_000_000L;

  @Override
  public void send(List<Message> messages) {
    for (Message message : messages) {
      network.send(machine, self, message);
    }
  }

  @Override
  public void sendSnapshot(Message message, StoreLocation.Outgoing copy) {
    new SimTransfer(network, machine, self, message, receivable(copy)).start();
  }

  /**
   * A store on the heap takes no snapshot in etcd's format, as a real one would. But the run cannot
   * begin or end while a member waits for one; so before and after the faults, it gets the same
   * state in Balsa's format.
   */
  private StoreLocation.Outgoing receivable(StoreLocation.Outgoing copy) {
    if (!(copy instanceof EtcdSnapshot) || machine.world.nemesis.isActive()) {
      return copy;
    }
    try (copy) {
      machine.world.count("snapshots for etcd replaced");
      return machine.location().copy();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void setMembers(Members members) {
    if (machine instanceof ManagedMachine managed) {
      managed.routes.list(self.cluster().members());
    }
  }

  @Override
  public void redirect(long memberId, List<String> urls) {
    if (machine instanceof ManagedMachine managed) {
      managed.routes.learn(memberId, urls);
    }
  }

  @Override
  public void tick() {
    // wires need no maintenance
  }

  @Override
  public boolean isSettled() {
    return true;
  }

  @Override
  public boolean isConnected(long memberId) {
    int to = machine.world.route(machine, memberId);
    return network.reachable(machine.place, to) != null;
  }

  @Override
  public long connectedTicks(long memberId) {
    return isConnected(memberId) ? Long.MAX_VALUE : 0;
  }

  @Override
  public void promote(long leaderId, long learnerId, CommandReply reply) {
    int to = machine.world.route(machine, leaderId);
    PeerHost leader = network.reachable(machine.place, to);
    if (leader == null) {
      reply.done(new CommandOutcome.Failed(EtcdError.NO_LEADER));
    } else {
      leader.promote(learnerId, reply);
    }
  }

  @Override
  public void keepAlive(long leaderId, long leaseId, LeaseReply reply) {
    ask(
        leaderId,
        reply,
        (leader, answer) -> {
          machine.world.invariants.mayRenew(leaseId);
          leader.keepAlive(leaseId, answer);
        });
  }

  @Override
  public void timeToLive(long leaderId, long leaseId, boolean withKeys, LeaseReply reply) {
    ask(leaderId, reply, (leader, answer) -> leader.timeToLive(leaseId, withKeys, answer));
  }

  @Override
  public void hashKv(long memberId, long revision, HashReply reply) {
    int from = machine.place;
    int to = machine.world.route(machine, memberId);
    PeerHost host = network.reachable(from, to);
    if (host == null) {
      machine.after(TIMEOUT_NANOS, Kind.TASK, () -> reply.failed(EtcdError.TIMEOUT));
    } else {
      host.hashKv(revision, reply);
    }
  }

  /** A question or an answer that gets lost is never answered; the caller asks again. */
  @Override
  public void health(long memberId, Consumer<StatusResponse> whenKnown) {
    int to = machine.world.route(machine, memberId);
    deliver(to, host -> host.health(status -> back(to, () -> whenKnown.accept(status))));
  }

  @Override
  public void sendSnapshotFrom(long memberId, Message request, Consumer<Message> whenOver) {
    int to = machine.world.route(machine, memberId);
    boolean[] over = {false};
    Consumer<Message> first =
        sent -> {
          if (!over[0]) {
            over[0] = true;
            machine.world.count(
                sent == null
                    ? "snapshots observers failed to send"
                    : "snapshots sent by observers");
            whenOver.accept(sent);
          }
        };
    machine.after(SNAPSHOT_TIMEOUT_NANOS, Kind.TASK, () -> first.accept(null));
    deliver(to, host -> host.sendSnapshot(request, sent -> back(to, () -> first.accept(sent))));
  }

  /** Delivers a request to another member, unless the wire is cut when it arrives. */
  private void deliver(int to, Consumer<PeerHost> request) {
    if (to < 0) {
      return;
    }
    int from = machine.place;
    machine
        .world
        .machine(to)
        .after(
            network.requestNanos(from, to),
            Kind.MESSAGE,
            () -> {
              PeerHost host = network.reachable(from, to);
              if (host != null) {
                request.accept(host);
              }
            });
  }

  /** Returns the answer of another member, unless the wire is cut. */
  private void back(int from, Runnable answer) {
    if (!network.isCut(from, machine.place)) {
      machine.after(network.requestNanos(from, machine.place), Kind.MESSAGE, answer);
    }
  }

  /** Sends a request to the leader and returns its answer; both may get lost. */
  private void ask(long leaderId, LeaseReply reply, BiConsumer<PeerHost, LeaseReply> request) {
    int to = machine.world.route(machine, leaderId);
    boolean[] answered = {false};
    Consumer<Consumer<LeaseReply>> first =
        answer -> {
          if (!answered[0]) {
            answered[0] = true;
            answer.accept(reply);
          }
        };
    machine.after(
        machine.world.settings.timeoutNanos(TIMEOUT_NANOS),
        Kind.TASK,
        () -> first.accept(late -> late.failed(EtcdError.TIMEOUT)));
    if (network.reachable(machine.place, to) == null) {
      return;
    }
    Consumer<Consumer<LeaseReply>> back = answer -> back(to, () -> first.accept(answer));
    deliver(to, host -> request.accept(host, new Carried(back)));
  }

  @Override
  public void close() {
    network.leave(machine.place, self);
  }

  /** An answer that is delivered over the simulated network. */
  private record Carried(Consumer<Consumer<LeaseReply>> bring) implements LeaseReply {

    @Override
    public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
      bring.accept(reply -> reply.lease(revision, ttl, granted, keys));
    }

    @Override
    public void failed(EtcdError error) {
      bring.accept(reply -> reply.failed(error));
    }
  }
}
