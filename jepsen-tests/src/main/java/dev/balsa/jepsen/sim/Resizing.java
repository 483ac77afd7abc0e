package dev.balsa.jepsen.sim;

import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.membership.ShrinkOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * An installation begins on one machine, grows to three by its settings, and shrinks to one by
 * repeated calls, several times and under the seed's faults. The usual checkers find a lost write
 * or a second cluster; {@code shrink} finds a call that has returned too early.
 */
final class Resizing {
  private static final long MILLI = 1_000_000L;
  private static final int ROUNDS = 2;
  private static final int SIZE = 3;

  private final SimWorld world;
  private final Episode episode;
  private final SimRandom random;

  /** Clients delete ranges and their history must be complete, so they exclude the other writes. */
  final boolean hasClients;

  private ManagedMachine kept;

  /** Counts the shrinks that have ended, so that late answers to their calls are ignored. */
  private int shrinks;

  Resizing(Episode episode) {
    this.episode = episode;
    this.world = episode.world;
    this.random = SimRandom.of(world.seed, "resizing");
    this.hasClients = world.seed % 2 == 0;
    this.kept = world.managed.machines().getFirst();
  }

  /** Ends with three voters and no faults. */
  void play() {
    runAlone(random.nextBoolean());
    kept.boot();
    episode.await(kept::serves, "the first machine serves");
    if (hasClients) {
      world.clients.forEach(Client::start);
      world.subscribers.forEach(Subscriber::start);
    }
    for (int round = 0; round < ROUNDS; round++) {
      grow();
      shrink();
      restartAlone();
    }
    grow();
    episode.pass(Episode.SURVEY_NANOS); // for the writes that the faults have delayed
    episode.requireWrites("resizing");
  }

  private void runAlone(boolean withJoinList) {
    world.count(withJoinList ? "starts with one voter" : "starts with only a directory");
    kept.askForVoters(1);
    kept.runAlone(
        withJoinList
            ? null
            : new MemberInfo(
                0x7e1, kept.name(), List.of("http://m1.balsa:2380"), List.of(), false));
  }

  private SimNemesis beginFaults() {
    SimNemesis nemesis = new SimNemesis(world, random.nextLong());
    nemesis.start();
    return nemesis;
  }

  /** The machines get the settings for three in any order. */
  private void grow() {
    write();
    List<ManagedMachine> order = new ArrayList<>(List.of(kept));
    while (order.size() < SIZE) {
      order.add(world.managed.addMachine());
      order.getLast().keepDown(true);
    }
    Collections.shuffle(order, new Random(random.nextLong()));
    SimNemesis nemesis = beginFaults();
    for (ManagedMachine machine : order) {
      machine.keepDown(true);
      switchOff(machine);
      if (random.nextBoolean()) {
        world.managed.move(machine);
      }
      machine.runAlone(null);
      machine.askForVoters(SIZE);
      machine.keepDown(false);
      machine.boot();
      writeFor(random.logBetween(10, 6_000));
    }
    writeFor(random.between(0, 8_000));
    nemesis.end();
    episode.await(
        () -> world.managed.hasConverged() && episode.voters().size() == SIZE, "three vote");
    world.count("clusters grown");
  }

  /** A graceful stop may hand the only vote to another machine. */
  private void switchOff(ManagedMachine machine) {
    if (machine.isUp() && random.nextBoolean()) {
      machine.stopGracefully(() -> {});
      for (int i = 0; i < 100 && machine.isUp(); i++) {
        episode.pass(50 * MILLI);
      }
    }
    if (machine.isUp()) {
      machine.losePower("by chance");
    }
  }

  private void write() {
    if (!hasClients) {
      episode.write(kept);
    }
  }

  private void writeFor(long millis) {
    for (long passed = 0; passed < millis; passed += 500) {
      if (!hasClients) {
        episode.tryToWrite(random.pick(world.managed.machines()));
      }
      episode.pass(Math.min(500, millis - passed) * MILLI);
    }
  }

  private void shrink() {
    kept = random.pick(world.managed.machines());
    int before = shrinks;
    SimNemesis nemesis = beginFaults();
    world.schedule.after(random.between(0, 5_000) * MILLI, () -> callUntilDone(before));
    writeFor(random.between(5_000, 12_000));
    nemesis.end();
    episode.await(() -> shrinks > before, "a call to shrink the cluster returns");
    episode.await(
        () -> world.managed.machines().size() == 1 && kept.serves(), "the others stay out");
    write();
    requireAlone(_ -> true);
  }

  /** The operator does not wait for an answer, so calls on several members overlap. */
  private void callUntilDone(int number) {
    if (shrinks != number) {
      return;
    }
    ManagedMachine machine = random.pick(world.managed.machines());
    if (machine.serves()) {
      world.count("calls to shrink");
      machine.after(0, Kind.MEMBER, () -> call(machine, number));
    }
    world.schedule.after(random.logBetween(50, 4_000) * MILLI, () -> callUntilDone(number));
  }

  private void call(ManagedMachine machine, int number) {
    var api = machine.api();
    String name = kept.name();
    api.reads()
        .linearize(
            ReadReply.of(
                _ ->
                    api.membership()
                        .shrinkTo(
                            name,
                            outcome -> {
                              machine.note("answers the call to shrink: " + outcome);
                              if (outcome instanceof ShrinkOutcome.Done) {
                                world.schedule.after(0, () -> returned(number));
                              }
                            }),
                _ -> {}));
  }

  /** Each of the others is switched off for good at once, or left to its supervisor. */
  private void returned(int number) {
    if (shrinks != number) {
      return;
    }
    shrinks++;
    world.count("clusters shrunk");
    // It may have yet to apply the last removal, which is committed; shrink() checks that later.
    if (kept.serves()) {
      requireAlone(each -> !each.learner());
    }
    for (ManagedMachine other : episode.allBut(List.of(kept))) {
      if (random.nextBoolean()) {
        world.managed.takeAway(other);
      }
    }
    if (kept.isUp() && random.nextBoolean()) {
      kept.losePower("after the shrink");
      kept.bootLater();
    }
  }

  private void requireAlone(Predicate<MemberInfo> counts) {
    List<MemberInfo> members = kept.api().cluster().members().stream().filter(counts).toList();
    if (members.size() != 1 || members.getFirst().id() != kept.id()) {
      throw BrokenPromiseException.safety(
          "shrink", kept.name() + " should be the only member, but it lists " + members);
    }
  }

  /** With its old settings, with one voter, or with only its directory. */
  private void restartAlone() {
    switchOff(kept);
    if (!random.oneIn(3)) {
      runAlone(random.nextBoolean());
    }
    kept.boot();
    episode.await(kept::serves, "the kept machine serves alone");
    writeFor(random.logBetween(10, 3_000));
    episode.requireWrites("resizing");
  }
}
