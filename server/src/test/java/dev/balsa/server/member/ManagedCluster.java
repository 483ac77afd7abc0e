package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link SimulatedCluster} that manages its own membership. Members are named by index. */
final class ManagedCluster {

  static final long SECOND = 1_000_000_000L;
  static final long VOTER_TIMEOUT = 10 * SECOND;
  static final long OBSERVER_TIMEOUT = 30 * SECOND;

  final SimulatedCluster sim;
  private final AutopilotConfig config;

  /** The members are not started yet. */
  ManagedCluster(long seed, int founders, int voters, boolean ephemeral) {
    sim = new SimulatedCluster(seed, founders);
    config = new AutopilotConfig(true, voters, VOTER_TIMEOUT, ephemeral);
    for (int i = 0; i < founders; i++) {
      configure(i, config);
      sim.machine(i).nodeConfig =
          NodeConfig.of(100, 1_000, 5, 2, 1 << 20, 0)
              .withMaintenance(
                  new AutoCompaction.Off(),
                  0,
                  new MaintenanceConfig(0, 1_000, 0, false, 0, 0, OBSERVER_TIMEOUT));
    }
  }

  /** Three voters with durable data, and some observers. */
  static ManagedCluster ofThree(long seed, int observers) throws Exception {
    ManagedCluster cluster = new ManagedCluster(seed, 3, 3, false).start();
    for (int i = 0; i < observers; i++) {
      cluster.admit("o" + i);
    }
    return cluster;
  }

  void configure(int i, AutopilotConfig autopilot) {
    sim.machine(i).membership = sim.machine(i).membership.managing(autopilot);
  }

  /** Starts all members, and waits until the autopilot is on. */
  ManagedCluster start() throws Exception {
    sim.start().agree();
    sim.turnUntil(() -> sim.leader() >= 0 && state().enabled(), "the autopilot is on");
    sim.agree();
    return this;
  }

  /** Admits an empty member, starts it, and waits until it is ready. */
  int admit(String name) throws Exception {
    long id = MemberIds.ofObserver(sim.size());
    List<String> urls = SimulatedMember.info(id, name).peerUrls();
    var change = new MemberChange.Admit(id, name, urls, "", config.ephemeral());
    assertInstanceOf(
        CommandOutcome.MembersChanged.class,
        call(reply -> leader().membership().changeMembers(change, reply)));
    int i = sim.addMachine(id, name);
    configure(i, config);
    sim.boot(i);
    sim.turnUntil(sim.machine(i)::isReady, name + " is ready");
    return i;
  }

  /** Stops members at the same time, each as a server does it. */
  void stop(Set<Integer> members) throws Exception {
    Map<Integer, CompletableFuture<Void>> stopping = new TreeMap<>();
    members.forEach(i -> stopping.put(i, sim.machine(i).member.retire()));
    while (!stopping.isEmpty()) {
      sim.turnUntil(() -> stopping.values().stream().anyMatch(CompletableFuture::isDone), "a stop");
      for (int i : List.copyOf(stopping.keySet())) {
        if (stopping.get(i).isDone()) {
          stopping.remove(i);
          if (!sim.isRetired(i)) {
            sim.crash(i);
          }
        }
      }
    }
  }

  CommandOutcome call(Consumer<CommandReply> request) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    request.accept(outcomes::add);
    sim.turnUntil(() -> !outcomes.isEmpty(), "an answer");
    return outcomes.get(0);
  }

  void write(int at) throws Exception {
    assertInstanceOf(CommandOutcome.Executed.class, call(reply -> sim.put(at, "k", reply)));
  }

  MemberApi leader() {
    return sim.replica(sim.leader());
  }

  AutopilotState state() {
    return leader().cluster().autopilot();
  }

  /** The voters as the leader knows them; none while there is no leader. */
  Set<Integer> voters() {
    return indexes(false);
  }

  Set<Integer> observers() {
    return indexes(true);
  }

  private Set<Integer> indexes(boolean learner) {
    Set<Integer> indexes = new TreeSet<>();
    for (MemberInfo member :
        sim.leader() < 0 ? List.<MemberInfo>of() : leader().cluster().members()) {
      if (member.learner() == learner) {
        indexes.add(sim.ids.indexOf(member.id()));
      }
    }
    return indexes;
  }

  void awaitVoters(Set<Integer> wanted) throws Exception {
    sim.turnUntil(() -> voters().equals(wanted) && !state().isSwapping(), "voters " + wanted);
  }

  int snapshotsSent() {
    return sim.network.snapshots.values().stream().mapToInt(Integer::intValue).sum();
  }

  long nowNanos(int at) {
    return sim.machine(at).environment.clock().nanoTime();
  }
}
