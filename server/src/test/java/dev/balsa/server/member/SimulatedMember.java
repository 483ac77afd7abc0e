package dev.balsa.server.member;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.member.maintenance.MemberTasks;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.storage.store.HeapShare;
import dev.balsa.server.storage.store.MemoryStoreLocation;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.disk.SimulatedCrash;
import dev.balsa.wal.disk.SimulatedDisk;
import dev.balsa.watch.WatchConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A whole member on the caller's thread: production code over a simulated disk, a heap backend and
 * virtual time.
 */
final class SimulatedMember {

  static final Path WAL = Path.of("/data/member/wal");
  private static final long MILLI = 1_000_000L;
  private static final int MAX_TURNS = 200_000;

  final SplittableRandom random;
  final SimulatedDisk disk;
  NodeConfig nodeConfig = NodeConfig.of(100, 1_000, 50, 20, 1 << 20, 0);
  MemberConfig.Membership membership = MemberConfig.Membership.DEFAULT;
  WatchConfig watchConfig = WatchConfig.DEFAULT;
  AuthConfig auth = AuthConfig.DEFAULT;
  HeapShare heap = HeapShare.UNLIMITED;
  ManualEnvironment environment;

  /** Whether no time passes at all, so that no timeout can expire. */
  boolean timeStandsStill;

  Store store;
  Member member;
  private final MemberInfo self;
  private final List<MemberInfo> firstMembers;
  private final PeerLink.Network network;
  private MemoryStoreLocation home = new MemoryStoreLocation();

  /** A single-member cluster. */
  SimulatedMember(long seed) {
    this(seed, info(7, "one"), List.of(info(7, "one")), PeerLink.Network.NONE);
  }

  /** A member of a cluster. */
  SimulatedMember(
      long seed, MemberInfo self, List<MemberInfo> firstMembers, PeerLink.Network network) {
    random = new SplittableRandom(seed);
    disk = new SimulatedDisk(random.split());
    this.self = self;
    this.firstMembers = firstMembers;
    this.network = network;
  }

  static MemberInfo info(long id, String name) {
    String peerUrl = id == 7 ? "http://localhost:2380" : "http://" + name + ":2380";
    return new MemberInfo(id, name, List.of(peerUrl), List.of(), false);
  }

  /** Starts the member and takes turns until it is ready. */
  SimulatedMember start() throws Exception {
    boot();
    turnUntil(this::isReady, "the member becomes ready");
    return this;
  }

  boolean isReady() {
    return member.ready().isDone();
  }

  /** Leaves the note of a restore in the store of a member that has not started yet. */
  void markRestored(Consumer<Store> contents) {
    MemoryBackend backend = new MemoryBackend();
    Store restored = Store.open(backend, StoreConfig.DEFAULT);
    restored.beginBatch();
    contents.accept(restored);
    new RevisionRaise.Due(restored.revision(), 0).writeTo(restored);
    restored.commitBatch(0, 0);
    restored.flush();
    home = new MemoryStoreLocation(backend.crashed());
  }

  /** Starts the member; the caller takes the turns. */
  void boot() throws Exception {
    long wokenAtNanos = environment == null ? 0 : environment.clock().nanoTime();
    environment = new ManualEnvironment(disk, random.nextLong());
    environment.advance(wokenAtNanos); // clocks continue while a machine is down
    MemberConfig config =
        new MemberConfig(
            self.name(),
            self.id(),
            firstMembers,
            List.of("http://localhost:2379"),
            "3.7.0",
            WAL,
            WalConfig.DEFAULT.withSegmentBytes(16_384).withMaxSegments(2),
            watchConfig,
            nodeConfig,
            membership,
            auth,
            heap,
            watchConfig.recentBytes() / 4);
    member = Member.start(config, environment, home, new Metrics(), network, MemberTasks::of);
    store = member.store();
  }

  /** Gives one agent a turn; from time to time time passes. */
  void turn() throws Exception {
    environment.step();
    if (random.nextInt(50) == 0 && !timeStandsStill) {
      environment.advance(50 * MILLI);
    }
    if (member.failure().isDone()) {
      Throwable cause = member.failure().join();
      if (cause instanceof SimulatedCrash crash) {
        throw crash;
      }
      if (cause instanceof MemberRemovedException removed) {
        throw removed;
      }
      throw new AssertionError(cause);
    }
  }

  void turnUntil(BooleanSupplier condition, String what) throws Exception {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertTrue(i < MAX_TURNS, () -> "never: " + what + "; " + member.api().cluster().status());
      turn();
    }
  }

  /** Crashes and restarts the machine, without the member; data that were not durable are lost. */
  void restartMachine() {
    if (!disk.crashed()) {
      disk.crash();
    }
    disk.restart();
    home = home.crashed();
  }

  /** Proposes a command and takes turns until there is an answer. */
  CommandOutcome call(CommandKind kind, MessageLite request) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    member.api().writes().propose(kind, request.toByteArray(), outcomes::add);
    turnUntil(() -> !outcomes.isEmpty(), "an answer to " + kind);
    return outcomes.get(0);
  }

  static PutRequest put(String key, String value) {
    return putOf(key, value).build();
  }

  /**
   * Kills the process; data that its store had not flushed are lost with {@link #restartMachine}.
   */
  void stop() {
    member.close();
    environment.close();
  }

  /** Shuts down in order: the store is closed, and so has everything that it applied on disk. */
  void shutDown() {
    disk.crashAt(Long.MAX_VALUE / 2); // crashes during a shutdown are simulated by restartMachine
    stop();
    home.close();
    disk.kill();
    home = home.crashed();
  }
}
