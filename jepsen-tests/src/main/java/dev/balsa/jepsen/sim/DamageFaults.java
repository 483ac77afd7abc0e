package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.ForwardingBackend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Damages the data of members of a self-managing cluster. No operator helps: a run converges only
 * when each of them has rebuilt itself. A member that reports damage without such a fault ends the
 * run, as any other failure does.
 */
final class DamageFaults {
  private static final long MILLI = 1_000_000L;
  private static final long READ_NANOS = 300 * MILLI;

  /** The first record of a segment lies in these bytes, so a start finds every change in them. */
  private static final int HEADER_BYTES = 12;

  private final SimWorld world;
  private final ManagedCluster cluster;
  private final SimRandom random;

  /** The damaged member of each machine; only one, so that no rebuild waits for the backoff. */
  private final Map<Integer, Long> victims = new TreeMap<>();

  private boolean over;

  DamageFaults(SimWorld world, ManagedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    random = SimRandom.of(world.seed, "damage");
  }

  void start() {
    boolean spared = random.nextBoolean();
    if (!spared && !world.settings.managed.onlyDnsFaults()) {
      next();
    }
  }

  private void next() {
    world.schedule.after(
        random.logBetween(200, 5_000) * MILLI,
        () -> {
          if (!over) {
            world.trace.event(Kind.FAULT, -1);
            inject(random.pick(cluster.machines()));
            next();
          }
        });
  }

  private void inject(ManagedMachine machine) {
    if (!machine.serves()
        || victims.containsKey(machine.place)
        || !cluster.checks.isListed(machine.id())
        || !cluster.mayLoseLater(machine)) {
      return;
    }
    victims.put(machine.place, machine.id());
    cluster.expectLoss(machine);
    if (random.nextBoolean()) {
      world.count("fault damaged-store");
      machine.note("a block of its store is damaged");
      readDamagedBlock(machine);
    } else if (random.oneIn(2)) {
      boolean stopped = random.nextBoolean();
      if (stopped) {
        machine.kill();
        machine.bootLater();
      }
      if (stopped && random.nextBoolean()) {
        world.count("fault lost-log");
        world.logFiles.loseAll(machine);
      } else {
        world.count("fault lost-segment");
        world.logFiles.loseNewestSegment(machine);
      }
    } else {
      world.count("fault damaged-log");
      machine.losePower("by chance");
      flipBitInLog(machine);
      machine.bootLater();
    }
  }

  private void flipBitInLog(ManagedMachine machine) {
    try {
      List<String> segments =
          machine.simulatedDisk().list(Machine.WAL).stream()
              .filter(name -> name.endsWith(".wal"))
              .toList();
      Path last = Machine.WAL.resolve(segments.get(segments.size() - 1));
      machine.simulatedDisk().flipBit(last, random.nextInt(HEADER_BYTES * Byte.SIZE));
      machine.note("a bit flips in " + last);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the block in every process of the member, as its verification would. */
  private void readDamagedBlock(ManagedMachine machine) {
    if (!isDamaged(machine)) {
      return;
    }
    if (machine.hasMember() && machine.state() == Machine.State.RUNNING) {
      try {
        machine.store().checkpoint(DamagedBlock.PATH);
      } catch (MvccException expected) {
        world.count("reads that met damage");
      }
    }
    world.schedule.after(READ_NANOS, () -> readDamagedBlock(machine));
  }

  /** Notes that another fault has damaged a machine's data. */
  void expectRebuild(ManagedMachine machine) {
    victims.put(machine.place, machine.id());
  }

  /** Whether a machine still has the data that a fault has damaged. */
  boolean isDamaged(ManagedMachine machine) {
    return !machine.isRetired() && victims.getOrDefault(machine.place, -1L) == machine.id();
  }

  boolean areHealed() {
    return cluster.machines().stream().noneMatch(this::isDamaged);
  }

  void end() {
    over = true;
  }

  /** A backend with a damaged block that only these faults read. */
  static final class DamagedBlock extends ForwardingBackend {
    private static final Path PATH = Path.of("/damaged-block");

    DamagedBlock(Backend intact) {
      super(intact);
    }

    @Override
    public void checkpoint(Path directory) {
      if (directory.equals(PATH)) {
        throw new MvccException(MvccException.Kind.CORRUPT, "block checksum mismatch");
      }
      super.checkpoint(directory);
    }
  }
}
