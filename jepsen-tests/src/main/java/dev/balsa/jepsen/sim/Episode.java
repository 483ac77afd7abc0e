package dev.balsa.jepsen.sim;

import com.google.protobuf.ByteString;
import dev.balsa.api.PutRequest;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * An operator's mistake or a wrong value in a self-managing cluster, and the steps that all of them
 * share. The seed chooses the mistake, its victims and its timing. It follows the other faults of
 * the run, because it may begin a second history, which the history checkers do not cover; so it
 * keeps its own record of acknowledged writes.
 */
final class Episode {
  private static final long SECOND = 1_000_000_000L;

  /** Longer than the pause between two surveys of a healthy member. */
  static final long SURVEY_NANOS = 20 * SECOND;

  static final String KEY_PREFIX = "mistake-";

  final SimWorld world;
  final SimRandom random;
  private final SeedRun run;
  private final long timeoutNanos;
  private final List<String> acknowledged = new ArrayList<>();
  private int writes;

  Episode(SeedRun run, SimWorld world, long timeoutNanos) {
    this.run = run;
    this.world = world;
    this.timeoutNanos = timeoutNanos;
    this.random = SimRandom.of(world.seed, "operator's mistake");
  }

  /** Plays one of the mistakes, unless a single member is the majority. */
  void play() {
    converge("the configured number of members vote");
    if (voters().size() < 3) {
      return;
    }
    List<Runnable> mistakes =
        List.of(
            new ForgottenFlag(this)::play,
            new TwoRecoveries(this)::play,
            new CopiedDirectory(this)::play,
            new WrongValue(this)::play);
    random.pick(mistakes).run();
  }

  /** The machines of the voters, in a random order. */
  List<ManagedMachine> voters() {
    List<Long> ids = MembershipChecks.voters(world.managed.checks.newest());
    List<ManagedMachine> voters = new ArrayList<>(world.managed.machines());
    voters.removeIf(machine -> !ids.contains(machine.id()));
    Collections.rotate(voters, random.nextInt(voters.size()));
    return voters;
  }

  /** All machines except these. */
  List<ManagedMachine> allBut(List<ManagedMachine> some) {
    return world.managed.machines().stream().filter(each -> !some.contains(each)).toList();
  }

  void pass(long nanos) {
    run.pass(nanos);
  }

  void await(BooleanSupplier condition, String what) {
    run.await(condition, timeoutNanos, what);
  }

  void converge(String what) {
    run.await(world.managed::hasConverged, timeoutNanos, what);
  }

  /** Stops a process by SIGTERM, by kill -9 or by a power failure. */
  void stop(ManagedMachine machine) {
    int how = random.nextInt(3);
    if (how == 0 && !machine.ephemeral) {
      machine.stopGracefully(() -> {});
      run.await(() -> !machine.isUp(), timeoutNanos, machine.name() + " stops");
    } else if (how == 1) {
      machine.losePower("by chance");
    } else {
      machine.kill();
    }
  }

  /** Kills all processes, and wipes all disks but those of the survivors. */
  void loseAllBut(List<ManagedMachine> survivors) {
    pass(SECOND); // a member may apply an entry before its own log has it
    world.managed.machines().stream().filter(Machine::isUp).forEach(Machine::kill);
    allBut(survivors).forEach(world.managed::wipe);
    expectOtherHistory();
  }

  /** Suspends the checks that assume one history. */
  void expectOtherHistory() {
    world.splitHistory();
    world.managed.checks.override();
  }

  /** Cuts these machines off from all others. */
  void isolate(List<ManagedMachine> side) {
    for (ManagedMachine inside : side) {
      for (ManagedMachine outside : allBut(side)) {
        world.network.wire(inside.place, outside.place).cut = true;
        world.network.wire(outside.place, inside.place).cut = true;
      }
    }
  }

  /** Writes a new key through a machine until the write is acknowledged. */
  void write(ManagedMachine machine) {
    String key = KEY_PREFIX + writes++;
    propose(machine, putOf(key), key);
    run.await(() -> acknowledged.contains(key), timeoutNanos, "a write is acknowledged");
  }

  /** Sends one write of a new key, and does not wait for its outcome. */
  void tryToWrite(ManagedMachine machine) {
    String key = KEY_PREFIX + writes++;
    proposeOnce(machine, putOf(key), key);
  }

  private static byte[] putOf(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build().toByteArray();
  }

  private void propose(ManagedMachine machine, byte[] put, String key) {
    if (!acknowledged.contains(key)) {
      proposeOnce(machine, put, key);
      world.schedule.after(SECOND, () -> propose(machine, put, key));
    }
  }

  private void proposeOnce(ManagedMachine machine, byte[] put, String key) {
    if (machine.hasMember()) {
      machine.after(
          0,
          Kind.CLIENT,
          () ->
              machine
                  .api()
                  .writes()
                  .propose(
                      CommandKind.PUT,
                      put,
                      Caller.SERVER,
                      outcome -> {
                        if (outcome instanceof CommandOutcome.Executed) {
                          acknowledged.add(key);
                        } else {
                          machine.note("refuses the operator's write: " + outcome);
                        }
                      }));
    }
  }

  /** Checks that every machine has every write that was acknowledged. */
  void requireWrites(String checker) {
    pass(SECOND);
    for (ManagedMachine machine : world.managed.machines()) {
      List<String> missing = new ArrayList<>(acknowledged);
      SimStoreLocation.everything(machine.store().view())
          .forEach(stored -> missing.removeAll(List.of(stored.key())));
      if (!missing.isEmpty()) {
        throw BrokenPromiseException.safety(
            checker, machine.name() + " has lost the acknowledged writes " + missing);
      }
    }
  }
}
