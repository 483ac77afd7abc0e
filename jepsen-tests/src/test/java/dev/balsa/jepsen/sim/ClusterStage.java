package dev.balsa.jepsen.sim;

import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.raft.Message;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A simulated cluster whose requests and faults follow a script. The invariants are checked after
 * every event, and the members must agree in the end.
 *
 * <p>The seed still chooses all delays. What a script {@linkplain #require requires} or {@linkplain
 * #await awaits} is its situation: if that does not occur, the next seed is tried, and the test
 * fails if none has it. What a script {@linkplain #expect expects} or asserts must hold in every
 * seed. {@code -Dscript.seed} sets the first one.
 */
final class ClusterStage {

  static final long MILLI = 1_000_000L;
  static final long SECOND = 1_000 * MILLI;

  private static final int SEEDS = 200;
  private static final long SITUATION_NANOS = 20 * SECOND;
  private static final int SNAPSHOT_COUNT = 20;

  final SeedRun run;
  final SimWorld world;

  /** Sees each machine before its process starts. */
  Consumer<Machine> beforeBoot = machine -> {};

  /** Sees each message between members before it is sent. */
  Consumer<Message> beforeSend = message -> {};

  /** Ends the run of a seed that does not have the situation. */
  private static final class NoSituationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoSituationException(String what) {
      super(what);
    }
  }

  private ClusterStage(long seed, SimSettings settings) {
    InjectionPoints points =
        new InjectionPoints() {
          @Override
          void beforeBoot(Machine machine) {
            beforeBoot.accept(machine);
          }

          @Override
          Message message(Message message) {
            beforeSend.accept(message);
            return message;
          }
        };
    run = new SeedRun(seed, settings, points, TraceFilter.NOTHING);
    world = run.world;
  }

  /**
   * Plays a script with the first seed that has its situation.
   *
   * @param faults those that the settings enable; none starts by itself
   */
  static void play(SimDeployment deployment, Consumer<ClusterStage> script, Fault... faults) {
    long first = Long.getLong("script.seed", 1);
    for (long seed = first; seed < first + SEEDS; seed++) {
      var settings = new SimSettings(seed, Set.of(faults), 1_000, 0, 0, deployment, true);
      var cluster = new ClusterStage(seed, settings);
      SeedResult result = cluster.run.run(() -> cluster.follow(script));
      if (result.isClean()) {
        System.out.println("seed " + seed + " has the situation");
        return;
      } else if (result.broken().getCause() instanceof NoSituationException missed) {
        System.out.println("seed " + seed + " lacks " + missed.getMessage());
      } else {
        fail("with -Dscript.seed=" + seed + ": " + result.broken().getMessage(), result.broken());
      }
    }
    fail("none of " + SEEDS + " seeds has the situation; the output says why");
  }

  private void follow(Consumer<ClusterStage> script) {
    NodeConfig shortLog = NodeConfig.of(100, 1_000, SNAPSHOT_COUNT, 1, 1 << 20, 0);
    for (Machine machine : world.machines) {
      machine.changeFlags(shortLog, false);
      machine.boot();
    }
    expectAgreement();
    script.accept(this);
    world.nemesis.end();
    expectAgreement();
    world.members().forEach(Machine::compareWithStored);
  }

  // ---- The situation and the promises.

  void require(String what, boolean occurs) {
    if (!occurs) {
      throw new NoSituationException(what);
    }
  }

  /** Requires that the run has counted this coverage mark. */
  void requireMark(String mark) {
    require(mark, count(mark) > 0);
  }

  long count(String mark) {
    return world.counts.getOrDefault(mark, 0L);
  }

  /** Returns right after the event that makes a part of the situation true. */
  void await(String what, BooleanSupplier occurs) {
    long end = now() + SITUATION_NANOS;
    while (!occurs.getAsBoolean()) {
      require(what, world.schedule.step(end));
    }
  }

  /** Returns when a promise is kept, and fails the test if that takes too long. */
  void expect(String what, BooleanSupplier kept) {
    run.await(kept, run.timeoutNanos(), what);
  }

  void expectAgreement() {
    expect(
        "all members follow one leader and have applied the same",
        () ->
            run.hasOneLeader()
                && run.isQuiet()
                && world.members().stream().allMatch(each -> each.member().ready().isDone()));
  }

  long now() {
    return world.schedule.nowNanos();
  }

  // ---- The members.

  Machine leader() {
    expect("a member leads", () -> world.members().stream().anyMatch(Machine::leads));
    return world.members().stream().filter(Machine::leads).findFirst().orElseThrow();
  }

  /** A member that does not lead, and is none of these. */
  Machine follower(Machine... except) {
    return world.members().stream()
        .filter(each -> !each.leads() && !List.of(except).contains(each))
        .findFirst()
        .orElseThrow();
  }

  /** Returns when the leader has applied a command. */
  void commit(CommandKind kind, MessageLite.Builder request) {
    Machine leader = leader();
    byte[] bytes = request.build().toByteArray();
    List<CommandOutcome> outcomes = new ArrayList<>();
    leader.after(
        0,
        Kind.CLIENT,
        () -> leader.api().writes().propose(kind, bytes, Caller.SERVER, outcomes::add));
    expect(kind + " is answered", () -> !outcomes.isEmpty());
    if (outcomes.get(0) instanceof CommandOutcome.Failed failed) {
      fail(kind + " has failed: " + failed);
    }
  }

  /** Commits an entry that takes this much room in the log, and none in the store. */
  void commitFiller(long bytes) {
    ByteString key = ByteString.copyFrom(new byte[Math.toIntExact(bytes)]);
    commit(CommandKind.DELETE_RANGE, DeleteRangeRequest.newBuilder().setKey(key));
  }

  /** Asks the leader to remove a member, and does not wait for the outcome. */
  void requestRemoval(Machine machine) {
    Machine leader = leader();
    var removal = new MemberChange.Remove(machine.id());
    leader.after(
        0, Kind.MEMBER, () -> leader.api().membership().changeMembers(removal, outcome -> {}));
  }

  /** Keeps a follower down until only a snapshot can bring it up to date, and starts it again. */
  Machine laggingFollower() {
    Machine lagging = follower();
    lagging.kill();
    for (int i = 0; i < 3 * SNAPSHOT_COUNT; i++) {
      commitFiller(world.settings.segmentBytes / 10);
    }
    run.pass(5 * SECOND); // the leader stops keeping entries for it
    lagging.boot();
    return lagging;
  }

  boolean lags(Machine machine) {
    return machine.store().view().appliedIndex() + SNAPSHOT_COUNT
        < leader().store().view().appliedIndex();
  }
}
