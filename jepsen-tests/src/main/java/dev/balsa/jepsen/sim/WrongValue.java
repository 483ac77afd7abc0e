package dev.balsa.jepsen.sim;

import com.google.protobuf.ByteString;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.member.SnapshotGate;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Caller;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * One voter gets a wrong value with right checksums, while others are away for long enough to need
 * a snapshot. A member with the right value must never stop for it. Either the cluster repairs the
 * value, or it raises an alarm, and an operator does what the alarm says.
 */
final class WrongValue {
  private static final String CHECKER = "wrong-value";
  private static final long MILLI = 1_000_000L;
  private static final byte[] WRONG = "wrong".getBytes(StandardCharsets.UTF_8);

  /** Longer than the leader waits for a missing hash, or for a member to repair itself. */
  private static final long VERDICT_NANOS = 45_000 * MILLI;

  private static final long PADDING_BYTES = 40_000;

  private final Episode episode;
  private final SimWorld world;
  private final SimRandom random;
  private long checkNanos;

  /** The key of the record with the wrong value. */
  private byte[] record;

  /** Whether all members have known of a tie while one of them had the right value. */
  private boolean tied;

  WrongValue(Episode episode) {
    this.episode = episode;
    world = episode.world;
    random = episode.random;
  }

  void play() {
    world.count("fault wrong-value");
    checkNanos = random.between(1_000, 6_000) * MILLI;
    world.splitHistory(); // the members' states differ from now on
    episode.write(episode.voters().get(0));
    episode.pass(1_000 * MILLI);
    machines().forEach(Machine::kill);
    machines().forEach(machine -> machine.compareHashesEvery(checkNanos));
    machines().forEach(Machine::boot);
    episode.converge("the members have restarted");
    episode.pass(random.between(1_000 * MILLI, 2 * checkNanos));
    world.managed.onDamage = this::requireWrongValue;

    List<ManagedMachine> voters = episode.voters();
    ManagedMachine victim =
        voters.stream()
            .filter(voter -> voter.leads() && !random.oneIn(4))
            .findFirst()
            .orElse(voters.get(0));
    List<ManagedMachine> away =
        voters.stream()
            .filter(voter -> !voter.equals(victim))
            .limit(random.oneIn(5) ? 0 : random.between(1, voters.size() / 2))
            .toList();
    away.forEach(Machine::kill);
    falsify(victim);
    for (ManagedMachine machine : away) {
      outrunTheLog(victim);
      episode.pass(random.logBetween(MILLI, random.oneIn(4) ? VERDICT_NANOS : checkNanos));
      machine.boot();
      restartByChance();
    }
    awaitVerdict();
  }

  private List<ManagedMachine> machines() {
    return world.managed.machines();
  }

  /** Changes the newest record, whose key is never written again. */
  private void falsify(ManagedMachine victim) {
    KeyValue right = null;
    try (BackendSnapshot contents = victim.store().snapshot();
        BackendSnapshot.Cursor cursor = contents.cursor(Space.KEY)) {
      while (cursor.next()) {
        KeyValue each = KeyValue.parse(cursor.value());
        if (new String(each.key(), StandardCharsets.UTF_8).startsWith(Episode.KEY_PREFIX)) {
          record = cursor.key();
          right = each;
        }
      }
    }
    Batch change = new Batch();
    change.put(
        Space.KEY,
        record,
        KeyValue.of(
                right.key(), right.createRevision(), right.modRevision(), right.version(), WRONG, 0)
            .wire());
    victim.location().writeBehindTheStore(change);
    victim.note("gets a wrong value");
  }

  private boolean isWrong(Machine machine) {
    try (BackendSnapshot contents = machine.store().snapshot();
        BackendSnapshot.Cursor cursor = contents.cursor(Space.KEY)) {
      while (cursor.next()) {
        if (Arrays.equals(cursor.key(), record)) {
          return Arrays.equals(KeyValue.parse(cursor.value()).value(), WRONG);
        }
      }
      return false;
    }
  }

  private void requireWrongValue(ManagedMachine machine) {
    if (!isWrong(machine) && !machine.hasDamage()) {
      throw BrokenPromiseException.safety(
          CHECKER, machine.name() + " has the right value, and stops to be rebuilt");
    }
    world.managed.damage.expectRebuild(machine);
  }

  /** Fills the log, but not the store, so that an absent member gets a snapshot. */
  private void outrunTheLog(ManagedMachine through) {
    long entries =
        2 * world.settings.node.snapshotCount() + world.settings.node.snapshotCatchupEntries();
    byte[] padding =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("x".repeat((int) (PADDING_BYTES / entries))))
            .build()
            .toByteArray();
    episode.tryToWrite(through);
    for (long i = 0; i < entries; i++) {
      propose(through, CommandKind.DELETE_RANGE, padding);
      episode.pass(MILLI);
    }
  }

  private static void propose(ManagedMachine machine, CommandKind kind, byte[] command) {
    if (machine.hasMember()) {
      machine.after(
          0,
          Kind.CLIENT,
          () -> machine.api().writes().propose(kind, command, Caller.SERVER, outcome -> {}));
    }
  }

  private void restartByChance() {
    episode.pass(random.logBetween(100 * MILLI, checkNanos));
    ManagedMachine machine = random.pick(machines());
    if (random.nextBoolean() && machine.serves()) {
      machine.kill();
      machine.boot();
    }
  }

  private void awaitVerdict() {
    for (long waited = 0; waited < 3 * VERDICT_NANOS; waited += checkNanos) {
      episode.pass(checkNanos);
      if (!machines().stream().allMatch(each -> each.serves() || refusesSnapshot(each))) {
        continue;
      }
      List<ManagedMachine> wrong = machines().stream().filter(this::isWrong).toList();
      if (wrong.size() == machines().size() && tied) {
        throw BrokenPromiseException.safety(CHECKER, "the right value was given up during a tie");
      } else if (wrong.size() == machines().size()) {
        world.count("wrong values that snapshots gave to all members");
        return;
      } else if (wrong.isEmpty() && !hasAlarm()) {
        world.count("wrong values repaired");
        requireHealth();
        return;
      } else if (!tied && machines().stream().allMatch(WrongValue::knowsOfTie)) {
        tied = true;
        leaveBehind(episode.allBut(wrong), wrong);
      } else if (hasAlarm() && waited >= VERDICT_NANOS / 3) {
        if (machines().stream().anyMatch(WrongValue::refusesSnapshot)) {
          world.count("snapshots refused during a tie");
        }
        world.count("ties of hashes decided by an operator");
        decide(wrong);
        requireHealth();
        return;
      }
    }
    throw BrokenPromiseException.safety(
        CHECKER, "the wrong value is neither repaired nor reported: " + world.statuses());
  }

  /** Only a leader keeps its log for absent members, so restarts make them need a snapshot. */
  private void leaveBehind(List<ManagedMachine> sound, List<ManagedMachine> wrong) {
    List<ManagedMachine> voters = episode.voters();
    if (wrong.stream().filter(voters::contains).count() <= voters.size() / 2
        || sound.stream().anyMatch(each -> each.ephemeral)) {
      return;
    }

    sound.forEach(Machine::kill);
    episode.pass(3 * world.settings.electionNanos());
    outrunTheLog(wrong.get(0));
    episode.pass(world.settings.electionNanos());
    wrong.forEach(Machine::kill);
    wrong.forEach(Machine::boot);
    episode.pass(3 * world.settings.electionNanos());
    sound.forEach(Machine::boot);
    episode.pass(VERDICT_NANOS / 3);
  }

  private static boolean knowsOfTie(Machine machine) {
    return machine.api().cluster().alarms().contains(DamagePolicy.TIE);
  }

  private static boolean refusesSnapshot(Machine machine) {
    return machine.hasMember()
        && machine.api().cluster().health().toReport(id -> false).getNoticesList().stream()
            .anyMatch(notice -> notice.getKind().equals(SnapshotGate.ALARM));
  }

  private boolean hasAlarm() {
    return machines().stream()
        .anyMatch(each -> each.hasMember() && !each.api().cluster().alarms().isEmpty());
  }

  /** The remedy for a tie. */
  private void decide(List<ManagedMachine> wrong) {
    ManagedMachine kept =
        episode.allBut(wrong).stream()
            .max(Comparator.comparingLong(each -> each.store().appliedIndex()))
            .orElseThrow();
    wrong.forEach(Machine::kill);
    wrong.forEach(world.managed::wipe);
    episode.pass(3 * world.settings.electionNanos());
    if (machines().stream().noneMatch(Machine::leads)) {
      episode.expectOtherHistory();
      kept.kill();
      kept.forceNewCluster(true);
      kept.boot();
    }
    wrong.forEach(Machine::boot);
    episode.converge("the members that were given up have joined anew");
    kept.forceNewCluster(false);
    for (Alarm alarm : kept.api().cluster().alarms()) {
      propose(kept, CommandKind.ALARM, alarm.request(AlarmRequest.AlarmAction.DEACTIVATE));
    }
  }

  private void requireHealth() {
    episode.converge("the configured number of members vote");
    episode.write(random.pick(machines()));
    episode.pass(2 * checkNanos);
    episode.requireWrites(CHECKER);
    if (hasAlarm() || machines().stream().anyMatch(this::isWrong)) {
      throw BrokenPromiseException.safety(CHECKER, "the wrong value or its alarm has returned");
    }
  }
}
