package dev.balsa.jepsen.sim;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Damages the files of a log, and makes them vanish under a running member or a stopped one. Only a
 * lost segment may stop the member; no member may go on without entries that it has acknowledged.
 */
final class LogFileFaults {
  private static final long MILLI = 1_000_000L;

  /** How long the fault waits at most for a new segment, whose loss leaves the fewest traces. */
  private static final int WAIT_STEPS = 200;

  private static final long STEP_NANOS = 50 * MILLI;

  private final SimWorld world;
  private final SimRandom random;

  /** The last acknowledgement of entries by each machine. Only accessed by key. */
  private final Map<Machine, Message> acknowledged = new HashMap<>();

  /** The machines that have lost a segment, and have not started since. Only accessed by key. */
  private final Set<Machine> unchecked = new HashSet<>();

  /**
   * The machines that have lost the record of their newest segment, and have not started since. The
   * loss of that segment, too, would leave no trace. Only accessed by key.
   */
  private final Set<Machine> unprotected = new HashSet<>();

  private boolean over;

  LogFileFaults(SimWorld world) {
    this.world = world;
    this.random = SimRandom.of(world.seed, "lost files");
  }

  /** Most losses are harmless, so a seed with this fault gets more than the nemesis would pick. */
  void start() {
    if (world.settings.faults.contains(Fault.LOST_FILE) && !over) {
      world.schedule.after(
          random.logBetween(300, 3_000) * MILLI,
          () -> {
            inject(random.pick(world.members()));
            start();
          });
    }
  }

  /** Takes a file from a member that an operator can replace, now or after its next segment. */
  void inject(Machine machine) {
    if (random.nextBoolean()) {
      awaitNewSegment(machine, newestSegment(machine), WAIT_STEPS);
    } else {
      // An operator who deletes the mark of a duplicate takes the responsibility.
      List<Path> files = files(machine, "(?!duplicate-).*");
      if (!files.isEmpty()) {
        lose(machine, random.pick(files));
      }
    }
  }

  private void awaitNewSegment(Machine machine, Path before, int steps) {
    world.schedule.after(
        STEP_NANOS,
        () -> {
          Path newest = newestSegment(machine);
          if (newest != null && !newest.equals(before)) {
            world.schedule.after(random.logBetween(20, 1_000) * MILLI, () -> lose(machine, newest));
          } else if (steps > 0 && !over) {
            awaitNewSegment(machine, before, steps - 1);
          }
        });
  }

  /** Takes a file, unless the cluster could not recover from its loss. */
  void lose(Machine machine, Path file) {
    boolean sound = world.members().stream().noneMatch(Machine::isDamaged);
    boolean isSegment = file.toString().endsWith(".wal");
    if (over
        || !sound
        || (isSegment && !world.operator.canSendSnapshots())
        || !world.operator.canReplace(machine)
        || !files(machine, ".*").contains(file)) {
      return;
    }
    if (file.toString().contains("newest-segment")) {
      unprotected.add(machine);
    } else if (unprotected.contains(machine) && file.equals(newestSegment(machine))) {
      return;
    } else if (files(machine, ".*history-.*").equals(List.of(file))) {
      return; // without its history ID and the copy, a member passes for one of an older release
    }
    world.trace.event(Kind.FAULT, -1);
    if (machine.isUp() && random.nextBoolean()) {
      machine.kill();
      machine.bootLater();
    }
    if (isSegment) {
      machine.expectDamage(true);
      unchecked.add(machine);
    }
    delete(machine, file);
  }

  /** Takes the segment that the member of a self-managing cluster cannot do without. */
  void loseNewestSegment(Machine machine) {
    delete(machine, newestSegment(machine));
  }

  /** Takes every file of the log, and leaves the store. */
  void loseAll(Machine machine) {
    files(machine, ".*").forEach(file -> delete(machine, file));
  }

  /** Flips a bit somewhere in the segments, if there are any. */
  void corruptLog(Machine machine, SimRandom choices) {
    List<Path> segments = files(machine, ".*\\.wal");
    if (!segments.isEmpty()) {
      machine.expectDamage(true);
      Path file = choices.pick(segments);
      long bit = choices.nextLong(world.settings.segmentBytes * Byte.SIZE);
      try {
        machine.simulatedDisk().flipBit(file, bit);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      machine.note("bit " + bit + " flips in " + file.getFileName());
    }
  }

  void sent(Machine sender, Message message) {
    if (message.type() == MessageType.APPEND_REPLY && !message.reject()) {
      acknowledged.put(sender, message);
    }
  }

  /** The last term in which a member has acknowledged entries; 0 if it never has. */
  long acknowledgedTerm(Machine machine) {
    Message last = acknowledged.get(machine);
    return last == null ? 0 : last.term();
  }

  /**
   * Checks a member that has started. Only a later leader may have removed entries from its log.
   */
  void started(Machine machine) throws IOException {
    unprotected.remove(machine);
    Message last = acknowledged.get(machine);
    if (!unchecked.remove(machine) || !machine.isDamaged() || last == null) {
      return;
    }
    machine.expectDamage(false); // it did not need the segment
    long term = 0;
    long index = 0;
    try (WalReader log = WalReader.open(machine.disk(), Machine.WAL)) {
      for (WalRecord each = log.next(); each != null; each = log.next()) {
        switch (each.type()) {
          case STATE -> term = each.hardState().term();
          case ENTRY -> index = each.entry().index();
          case SNAPSHOT -> index = Math.max(index, each.snapshot().index());
          case METADATA, CRC -> {}
        }
      }
    }
    if (term < last.term() || (term == last.term() && index < last.index())) {
      throw BrokenPromiseException.safety(
          "lost-file",
          "member %d has acknowledged entry %d in term %d, but starts with entry %d in term %d"
              .formatted(machine.id(), last.index(), last.term(), index, term));
    }
  }

  void end() {
    over = true;
  }

  private void delete(Machine machine, Path file) {
    world.count(machine.isUp() ? "files lost while running" : "files lost while stopped");
    machine.note("loses " + file);
    try {
      machine.simulatedDisk().lose(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Null if there is none. The guard of an encrypted log is no part of it. */
  static Path newestSegment(Machine machine) {
    List<Path> segments = files(machine, "0.*\\.wal");
    return segments.isEmpty() ? null : segments.get(segments.size() - 1);
  }

  private static List<Path> files(Machine machine, String pattern) {
    return machine.simulatedDisk().filesIn(Machine.WAL).stream()
        .filter(name -> name.matches(pattern))
        .map(Machine.WAL::resolve)
        .toList();
  }
}
