package dev.balsa.jepsen.live.scenario;

import com.google.protobuf.ByteString;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.live.client.Journal;
import dev.balsa.jepsen.live.client.LiveLoad;
import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.jepsen.live.judge.Agreement;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.FileDamage;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.cluster.LiveCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Members with {@code --balsa-join} whose files are damaged under load. Each has to rebuild itself;
 * the scenario only starts processes that it has killed.
 */
final class DamagedMembers {
  /** Frequent checkpoints give the store table files. */
  static final List<String> FLAGS =
      List.of(
          "--balsa-voter-timeout=10s",
          "--balsa-verify-interval=5s",
          "--corrupt-check-time=3s",
          "--snapshot-count=100");

  /** The first key, which the clients never read. */
  private static final String FORGED_KEY = "forged";

  private static final int WRITERS = 4;
  private static final int PAUSE_MILLIS = 50;
  private static final int MAX_WAIT_SECONDS = 180;

  /** Something that happens to a data directory. */
  private interface Fault {
    void hit(Path data) throws IOException;
  }

  private final SelfManagement members;
  private final ScenarioRun run;
  private final LiveCluster cluster;

  DamagedMembers(SelfManagement members) {
    this.members = members;
    this.run = members.run;
    this.cluster = members.cluster;
  }

  void allSteps() throws IOException, InterruptedException {
    members.found();
    KVGrpc.newBlockingStub(run.administrators.channel(0))
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(FORGED_KEY)).build());
    run.nextRound();
    run.load(WRITERS, List.of(LiveWorkload.PUT, LiveWorkload.REGISTER), PAUSE_MILLIS);
    run.awaitProgress();
    heal("table flipped", run.randomFollower(), false, of(FileDamage.FLIPPED_BYTE, ".sst"));
    heal("leader's table flipped", run.awaitLeader(), false, of(FileDamage.FLIPPED_BYTE, ".sst"));
    heal("log deleted", run.randomFollower(), false, of(FileDamage.DELETION, ".wal"));
    heal("log flipped at start", run.awaitLeader(), true, of(FileDamage.FLIPPED_BYTE, ".wal"));
    heal("log truncated at start", run.randomFollower(), true, of(FileDamage.TRUNCATION, ".wal"));
    heal("table truncated at start", run.randomFollower(), true, of(FileDamage.TRUNCATION, ".sst"));
    heal("store missing", run.awaitLeader(), true, data -> Scratch.delete(FileDamage.store(data)));
    awaitWitnesses();
    heal("hashes differ", run.randomFollower(), true, DamagedMembers::forgeFirstRevision);
    damageWithoutALeader();
    run.endLoad();
    damageTwo();
    raiseAlarm();
  }

  /** A rebuilt member is no evidence against another until a comparison has confirmed its data. */
  private void awaitWitnesses() throws IOException, InterruptedException {
    for (int member : run.members) {
      String name = "independent-%016x".formatted(members.idOf(member));
      Path mark = FileDamage.store(cluster.data(member)).resolve(name);
      members.awaitMembers(any -> Files.exists(mark));
    }
  }

  private static Fault of(FileDamage damage, String suffix) {
    return data -> damage.inflict(FileDamage.largest(data, suffix));
  }

  /** Changes a value, with correct checksums, as a fault in memory would. */
  private static void forgeFirstRevision(Path data) throws IOException {
    try (RocksBackend store = RocksBackend.open(FileDamage.store(data))) {
      Batch forgery = new Batch();
      store.scan(
          Space.KEY,
          null,
          null,
          (revision, stored) -> {
            forgery.put(
                Space.KEY,
                revision,
                KeyValue.of(KeyValue.parse(stored).key(), 2, 2, 1, new byte[] {1}, 0).wire());
            return false;
          });
      store.write(forgery);
    }
  }

  private void heal(String name, int victim, boolean whileDown, Fault fault)
      throws IOException, InterruptedException {
    long formerId = members.idOf(victim);
    run.fault(name, "member " + victim);
    long began = System.nanoTime();
    if (whileDown) {
      cluster.process(victim).kill();
    }
    FileDamage.forgetRebuilds(cluster.data(victim));
    fault.hit(cluster.data(victim));
    if (whileDown) {
      cluster.process(victim).launch();
    }
    awaitRebuilt(victim, formerId);
    members.figure("%s: three voters after %.1f s", name, SelfManagement.secondsSince(began));
    run.compareAtRest();
    run.awaitWrites(250); // two checkpoints
  }

  private void awaitRebuilt(int victim, long formerId) throws IOException, InterruptedException {
    members.awaitMembers(
        list ->
            list.size() == run.members.size()
                && list.stream()
                    .noneMatch(each -> each.getIsLearner() || each.getID() == formerId));
    members.admit(List.of(victim));
    if (!Files.isDirectory(cluster.data(victim).resolve("removed-damaged"))) {
      throw new AssertionError("member " + victim + " has not kept its damaged data");
    }
  }

  private void damageWithoutALeader() throws IOException, InterruptedException {
    int leader = run.awaitLeader();
    int victim = run.others(leader).get(0);
    long formerId = members.idOf(victim);
    run.fault("damage without a leader", "member " + victim);
    cluster.process(leader).kill();
    requireKept(List.of(victim), "its data are kept until a majority");
    cluster.process(leader).launch();
    members.admit(List.of(leader));
    awaitRebuilt(victim, formerId);
    run.awaitWrites(250);
  }

  /**
   * The leader survives, because it has every acknowledged write. The load has a journal of its
   * own: the search for a linearization would try every order to explain the jump of the revision.
   */
  private void damageTwo() throws IOException, InterruptedException {
    int survivor = run.awaitLeader();
    List<Integer> victims = run.others(survivor);
    long formerId = members.idOf(victims.get(0));
    List<KeyVersion> expected =
        new ArrayList<>(run.admin.contents(survivor, run.admin.revision(survivor, true)));
    Journal journal = new Journal();
    try (LiveLoad load = new LiveLoad(run.connections, journal, "recovery", run.random.split())) {
      load.write(WRITERS, List.of(LiveWorkload.PUT), PAUSE_MILLIS);
      awaitWrites(journal);
      run.report("two of three damaged: members " + victims);
      requireKept(victims, "the best survivor is " + cluster.name(survivor));
      cluster.process(survivor).kill();
      cluster.process(survivor).launch("--force-new-cluster");
      members.admit(List.copyOf(run.members));
      awaitRebuilt(victims.get(0), formerId);
      awaitWrites(journal);
    }
    journal.violations().forEach(run.journal()::violation);
    for (Operation each : journal.history().operations()) {
      if (each.request() instanceof Request.Put put && each.reply() != null) {
        long revision = each.reply().revision();
        expected.add(new KeyVersion(put.key(), put.value(), revision, revision, 1, 0));
      }
    }
    requireEverywhere(expected);
  }

  private static void awaitWrites(Journal journal) {
    long enough = journal.acknowledgedWrites() + WRITERS;
    Eventually.until("more writes", () -> journal.acknowledgedWrites() >= enough);
  }

  private void requireEverywhere(List<KeyVersion> expected) throws InterruptedException {
    List<Integer> all = List.copyOf(run.members);
    Agreement agreement = new Agreement(run.admin, run.journal());
    long revision = agreement.awaitQuiescence(all);
    agreement.compareHashes(all, revision);
    for (int member : all) {
      Set<KeyVersion> missing = new HashSet<>(expected);
      run.admin.contents(member, revision).forEach(missing::remove);
      if (!missing.isEmpty()) {
        throw new AssertionError("member " + member + " lacks the acknowledged writes " + missing);
      }
    }
  }

  /** Damages logs, and checks that their members say why they wait, and keep them. */
  private void requireKept(List<Integer> victims, String reason)
      throws IOException, InterruptedException {
    victims.forEach(victim -> cluster.process(victim).kill());
    for (int victim : victims) {
      Path data = cluster.data(victim);
      FileDamage.forgetRebuilds(data);
      Scratch.delete(data.resolve("removed-damaged"));
      of(FileDamage.FLIPPED_BYTE, ".wal").hit(data);
      cluster.process(victim).launch();
    }
    for (int victim : victims) {
      if (!cluster.process(victim).awaitSaid(reason, MAX_WAIT_SECONDS)
          || Files.exists(cluster.data(victim).resolve("removed-damaged"))) {
        throw new AssertionError(
            "member %d does not wait: %s".formatted(victim, cluster.process(victim).log()));
      }
    }
  }

  /** Runs without the load, whose clients do not expect the alarm's refusals. */
  private void raiseAlarm() throws IOException, InterruptedException {
    int victim = run.randomFollower();
    long formerId = members.idOf(victim);
    FileDamage.forgetRebuilds(cluster.data(victim));
    var maintenance =
        MaintenanceGrpc.newBlockingStub(run.administrators.channel(run.awaitLeader()))
            .withDeadlineAfter(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    long began = System.nanoTime();
    maintenance.alarm(
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .setMemberID(formerId)
            .build());
    awaitRebuilt(victim, formerId);
    members.awaitMembers(
        any -> maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount() == 0);
    members.figure("an alarm has gone after %.1f s", SelfManagement.secondsSince(began));
  }
}
