package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.server.member.HistoryMismatchException;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.maintenance.MemberTasks;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.wal.WalDamagedException;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.SimulatedCrash;
import dev.balsa.wal.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A machine with a disk, a clock and a member, which may be running or not.
 *
 * <p>All actions inside the process go through {@link #after}: they are dropped if the process has
 * ended in the meantime, and deferred while it is paused.
 */
class Machine {

  enum State {
    DOWN,
    RUNNING,
    PAUSED
  }

  static final Path WAL = Path.of("/data/member/wal");

  final SimWorld world;
  final int place;
  private final MemberInfo self;
  private SimulatedDisk disk;
  final SimClock clock;
  private final SimRandom lives;
  private final MemberConfig.Membership membership;

  /** Actions that became due while the process was paused, in order. */
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();

  /** Changes the settings at each start. */
  UnaryOperator<MemberConfig> flags = config -> config;

  /** The disk of a backup directory that other machines use, too; null for none. */
  Disk sharedBackups;

  private NodeConfig node;
  private List<MemberInfo> firstMembers;
  private SimStoreLocation location;
  private State state = State.DOWN;
  private int life;
  private SimEnvironment environment;
  private Store store;
  private Member member;
  private MemberServices counter;

  /** The factor by which the disk is slower than usual. */
  private long diskSlowness = 1;

  /** Whether a fault damaged a file, so that the process may refuse to start. */
  private boolean damaged;

  private long rotOneIn;

  /** Whether the machine was removed permanently. */
  private boolean retired;

  Machine(
      SimWorld world, int place, MemberInfo self, MemberConfig.Membership membership, long seed) {
    this.membership = membership.observing(MemberIds.isObserver(self.id()));
    this.world = world;
    this.node = world.settings.node;
    this.firstMembers = world.firstMembers;
    this.place = place;
    this.self = self;
    this.disk = new SimulatedDisk(SimRandom.of(seed, "disk"));
    this.lives = SimRandom.of(seed, "lives");
    this.location = new SimStoreLocation(this);
    this.clock = new SimClock(world.schedule, lives.between(1, 1_000_000_000_000L));
  }

  SimTrace trace() {
    return world.trace;
  }

  String name() {
    return self.name();
  }

  long id() {
    return self.id();
  }

  Disk disk() {
    return world.injectionPoints.disk(this, disk);
  }

  SimulatedDisk simulatedDisk() {
    return disk;
  }

  State state() {
    return state;
  }

  /** Counts process starts, so that actions of an earlier process can be recognized. */
  int life() {
    return life;
  }

  boolean isUp() {
    return state != State.DOWN;
  }

  /** Whether the process has started its member; with {@code --balsa-join} that takes a while. */
  boolean hasMember() {
    return member != null;
  }

  /** Whether clients can connect. */
  boolean serves() {
    return isUp();
  }

  Member member() {
    return member;
  }

  /** Whether the member was added as an observer and has not been promoted, as far as it knows. */
  boolean observes() {
    return MemberIds.isObserver(self.id()) && (!isUp() || api().cluster().status().learner());
  }

  /** Whether the member believes that it is the leader. */
  boolean leads() {
    return member != null && member.api().cluster().status().leader();
  }

  MemberApi api() {
    return member.api();
  }

  /** The clients' access to the member; built on first use, because that is expensive. */
  MemberServices counter() {
    if (counter == null) {
      counter = world.injectionPoints.counter(this, environment.clock());
    }
    return counter;
  }

  Store store() {
    return store;
  }

  /** Checks that the member's memory matches its stored data. */
  void compareWithStored() {
    String difference;
    try {
      difference = location.difference();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (difference != null) {
      throw BrokenPromiseException.safety(
          "index-equals-store", "member " + id() + ": " + difference);
    }
  }

  boolean isDamaged() {
    return damaged;
  }

  void expectDamage(boolean expected) {
    damaged = expected;
  }

  /** Flips a bit in one of this many received files from now on; 0 for none. */
  void rotOneIn(long oneIn) {
    rotOneIn = oneIn;
  }

  void corruptReceivedFile(byte[] file) {
    if (lives.oneIn(rotOneIn) && file.length > 0) {
      file[lives.nextInt(file.length)] ^= (byte) (1 << lives.nextInt(8));
      note("a bit flips in a received copy");
    }
  }

  void diskSlowness(long factor) {
    diskSlowness = factor;
  }

  long diskNanos(SimRandom random) {
    long usual = world.settings.syncNanos;
    return random.between(usual / 2, usual * 2) * diskSlowness + world.extraSyncNanos(place);
  }

  /** Schedules an action inside this process; it is dropped if the process has ended by then. */
  Schedule.Timer after(long delayNanos, Kind kind, Runnable action) {
    int scheduledLife = life;
    long runsNanos = world.untilRunning(place, delayNanos);
    return world.schedule.after(runsNanos, kind, () -> arrive(scheduledLife, kind, action));
  }

  /** Clients go on while a held event blocks after a pause, but must not overtake the others. */
  private void arrive(int scheduledLife, Kind kind, Runnable action) {
    if (held.isEmpty()) {
      happen(scheduledLife, kind, action);
    } else {
      held.add(() -> happen(scheduledLife, kind, action));
    }
  }

  private void happen(int scheduledLife, Kind kind, Runnable action) {
    if (scheduledLife != life || state == State.DOWN) {
      return;
    }
    if (state == State.PAUSED) {
      held.add(() -> happen(scheduledLife, kind, action));
      return;
    }
    world.trace.event(kind, place);
    try {
      action.run();
    } catch (SimulatedCrash crash) {
      losePower(crash.getMessage());
      return;
    }
    if (disk.crashed()) { // the agents of backups survive every exception
      losePower("during a backup");
      return;
    }
    if (member != null && member.failure().isDone()) {
      memberFailed(member.failure().join());
    }
    world.happened(this);
  }

  void rethrowIfCrashed(RuntimeException e) {
    if (e instanceof SimulatedCrash) {
      throw e;
    }
  }

  /** Ends the process after its member has stopped by itself. */
  void memberFailed(Throwable cause) {
    for (Throwable t = cause; t != null; t = t.getCause()) {
      if (t instanceof BrokenPromiseException found) {
        throw found; // from a check that ran within the member's own step
      }
    }
    if (cause instanceof MemberRemovedException && world.operator.isRetiring(this)) {
      note("stops because it was removed");
      world.keptDown.add(place); // an operator does not restart it
      losePower("removed");
      return;
    }
    if (world.hasTwoHistories() && cause instanceof HistoryMismatchException) {
      note("stops: " + cause.getMessage());
      gone();
      disk.kill();
      return;
    }
    Throwable found = cause instanceof DataDamagedException ? cause.getCause() : cause;
    if (!isDiskFailure(cause) && !(damaged && found instanceof WalDamagedException)) {
      throw new BrokenPromiseException(
          BrokenPromiseException.Promise.CRASH,
          "process",
          "member " + id() + " ended by itself: " + cause,
          cause);
    }
    note("ended by itself: " + cause);
    // The next process also reads data from the page cache that a failed sync did not write to
    // disk.
    gone();
    disk.kill();
    bootLater();
  }

  /** Whether a disk error caused the failure, so that the member may stop. */
  private static boolean isDiskFailure(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof IOException
          && each.getMessage() != null
          && (each.getMessage().startsWith("Input/output error")
              || each.getMessage().startsWith("No space left on device"))) {
        return true;
      }
    }
    return false;
  }

  /** Restarts the process after a while, as a supervisor does. */
  void bootLater() {
    world.schedule.after(lives.between(100, 3_000) * 1_000_000L, this::boot);
  }

  void note(String what) {
    trace().line(Kind.MEMBER, place, what);
    trace().mix(what.length());
  }

  void boot() {
    if (state != State.DOWN || retired || world.keptDown.contains(place)) {
      return;
    }
    life++;
    state = State.RUNNING;
    environment = new SimEnvironment(this, lives.nextLong());
    note("starts");
    try {
      world.injectionPoints.beforeBoot(this);
      launch(environment);
    } catch (SimulatedCrash crash) {
      losePower(crash.getMessage());
    } catch (IOException | MvccException refusal) {
      refused(refusal);
    }
  }

  /** Records that the store has a log, where the start of this machine can see it. */
  void noteLog() throws IOException {}

  /** The first action of a new process. */
  void launch(SimEnvironment process) throws IOException {
    startMember(config(WAL));
  }

  void startMember(MemberConfig config) throws IOException {
    member =
        Member.start(
            flags.apply(config),
            environment,
            location,
            new Metrics(),
            world.network.port(place),
            MemberTasks::of);
    store = member.store();
    world.logFiles.started(this);
    if (sharedBackups != null) {
      SimBackups.start(this, environment, sharedBackups);
    } else if (world.settings.has(SimFeature.BACKUPS)) {
      SimBackups.start(this, environment, ArchiveDirectory.disk(environment));
    }
  }

  void refused(Throwable cause) {
    if (cause instanceof MemberRemovedException && world.operator.isRetiring(this)) {
      note("does not start because it was removed");
      losePower("removed");
      return;
    }
    if (!isDiskFailure(cause) && !damaged) {
      throw new BrokenPromiseException(
          BrokenPromiseException.Promise.CRASH,
          "start",
          "member " + id() + " does not start: " + cause,
          cause);
    }
    note("does not start: " + cause.getMessage());
    if (damaged && world.managed == null && world.operator.replace(this)) {
      note("will be replaced");
    }
    gone();
    disk.kill();
    bootLater();
  }

  /** Changes the flags for the next start; other first members make the machine a cluster alone. */
  void changeFlags(NodeConfig limits, boolean otherFirstMembers) {
    node = limits;
    firstMembers = otherFirstMembers ? List.of(self) : firstMembers;
  }

  SimStoreLocation location() {
    return location;
  }

  /** A copy of the store of a machine that is down. */
  SimStoreLocation copyOfStore() {
    return location.duplicate();
  }

  boolean hasStoredData() {
    try (SimStoreLocation copy = copyOfStore()) {
      return copy.open(0).revision() > 1;
    }
  }

  /** Gives a machine that is down an empty disk, and the flags of its first start. */
  void wipe() {
    note("is wiped");
    disk = new SimulatedDisk(new SimRandom(lives.nextLong()));
    discardStore();
    firstMembers = world.firstMembers;
    damaged = false;
  }

  void discardStore() {
    replaceStore(new SimStoreLocation(this));
  }

  void replaceStore(SimStoreLocation other) {
    location = other;
  }

  MemberConfig config(Path wal) {
    return new MemberConfig(
        self.name(),
        self.id(),
        firstMembers,
        List.of("http://" + self.name() + ":2379"),
        "3.7.0",
        wal,
        world.settings.wal(),
        world.settings.watch,
        node,
        membership,
        SimUsers.CONFIG);
  }

  /** Cuts the machine's power: data that was not durable is lost. */
  void losePower(String cause) {
    note("loses power: " + cause);
    gone();
    disk.restart();
  }

  /** Kills the process; everything it wrote to files survives, synced or not. */
  void kill() {
    note("is killed");
    gone();
    disk.kill();
  }

  private void gone() {
    world.beforeStoreCloses.run();
    world.network.leave(place);
    state = State.DOWN;
    life++;
    member = null;
    store = null;
    counter = null;
    held.clear();
    location = location.crashed();
    world.processEnded(this);
  }

  void stop() {
    note("stops");
    try {
      closeProcess();
    } catch (SimulatedCrash crash) {
      losePower(crash.getMessage());
      return;
    }
    gone();
    disk.kill();
  }

  /** The last action of a process that ends in order. */
  void closeProcess() {
    if (member != null) {
      member.close();
      world.beforeStoreCloses.run();
      location.close();
    }
  }

  boolean isRetired() {
    return retired;
  }

  /** Removes the machine with all its data after its member was removed. */
  void retire() {
    retired = true;
    note("is taken away");
    if (isUp()) {
      gone();
    }
  }

  void pause() {
    if (state == State.RUNNING) {
      state = State.PAUSED;
      note("stands still");
    }
  }

  void resume() {
    if (state == State.PAUSED) {
      state = State.RUNNING;
      note("goes on");
      for (Runnable due = held.poll(); due != null && state == State.RUNNING; due = held.poll()) {
        due.run();
      }
    }
  }
}
