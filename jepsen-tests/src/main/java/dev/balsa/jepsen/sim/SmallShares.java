package dev.balsa.jepsen.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.watch.WatchMessage;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The end of a run with {@link SimFeature#SMALL_SHARES}: the members restart with small shares of
 * the heap and with different settings for compaction, and watchers and history fill the shares. No
 * client compacts meanwhile, so every compaction is the cluster's own, and must be justified.
 */
final class SmallShares {

  private static final long SECOND = 1_000_000_000L;
  private static final int KEY_BYTES = 1_000;
  private static final int KEYS_PER_ROUND = 6;

  /** No voter needs a compaction below this part of its share. */
  private static final double ROOMY = 0.78;

  private final SeedRun run;
  private final SimWorld world;
  private final long timeoutNanos;
  private final SimRandom random;
  private List<Machine> voters;

  /** The members that are set to keep the history. */
  private final List<Machine> keepers = new ArrayList<>();

  /** Whether watchers fill a share, and the history is too small to matter. */
  private boolean isFlooded;

  private boolean wasPressed;
  private long compacted = Long.MAX_VALUE;
  private int keys;

  SmallShares(SeedRun run, SimWorld world, long timeoutNanos) {
    this.run = run;
    this.world = world;
    this.timeoutNanos = timeoutNanos;
    this.random = SimRandom.of(world.seed, "small shares");
  }

  void play() {
    world.count("runs with small shares");
    voters = currentVoters();
    compactByHand();
    long share = 4 * voters.get(0).member().heap().totalBytes() + (192 << 10);
    boolean hasRetention = random.nextBoolean();
    Machine keeper = random.pick(voters);
    for (Machine machine : world.members()) {
      SpaceCompaction mode =
          random.nextBoolean() ? SpaceCompaction.EARLY : SpaceCompaction.LAST_RESORT;
      if (!voters.contains(machine)) {
        machine.flags = new SpaceFlags(share / 2, mode);
      } else {
        boolean keeps = hasRetention && (machine.equals(keeper) || random.nextBoolean());
        long own = random.between(share, share * 3 / 2);
        machine.flags = new SpaceFlags(own, keeps ? SpaceCompaction.NEVER : mode);
        if (keeps) {
          keepers.add(machine);
        }
      }
    }
    restart(world.members());
    // An observer that has become a voter has half a share, which the current keys would fill.
    if (random.oneIn(3) && voters.containsAll(currentVoters())) {
      floodWithWatchers(random.pick(voters));
    }
    churn(2 * share);
    compacted = Long.MAX_VALUE;
    world.members().forEach(machine -> machine.flags = config -> config);
    restart(world.members());
  }

  private List<Machine> currentVoters() {
    return world.members().stream()
        .filter(machine -> machine.hasMember() && !machine.api().cluster().status().learner())
        .toList();
  }

  private void restart(List<Machine> machines) {
    machines.forEach(Machine::kill);
    machines.forEach(Machine::boot);
    await(
        () ->
            world.members().stream()
                    .allMatch(each -> each.hasMember() && each.member().ready().isDone())
                && (world.managed == null || world.managed.hasConverged()),
        "the members restart");
    // A restart may reveal a file that was lost earlier, and the operator replaces that member.
    voters = voters.stream().filter(world.members()::contains).toList();
    pass(2 * world.settings.electionNanos());
  }

  private void floodWithWatchers(Machine target) {
    while (fill(target) < 0.42) {
      insist(CommandKind.TXN, puts("live/"), "current keys are written");
    }
    for (int i = 0; i < 3; i++) {
      insist(CommandKind.PUT, put("rewritten"), "a key is rewritten");
    }
    isFlooded = true;
    List<WatchSession> sessions = new ArrayList<>();
    long watchers = target.member().heap().share().bytes() / KEY_BYTES;
    target.after(0, Kind.CLIENT, () -> sessions.add(watch(target, watchers)));
    pass(4 * SECOND);
    world.count(fill(target) > ROOMY ? "shares filled by watchers" : "watchers refused");
    target.after(0, Kind.CLIENT, () -> sessions.forEach(WatchSession::close));
    pass(SECOND + 2 * world.settings.electionNanos());
    isFlooded = false;
    insist(CommandKind.DELETE_RANGE, delete("live/"), "the current keys are deleted");
  }

  private static WatchSession watch(Machine machine, long count) {
    WatchSink silent =
        new WatchSink() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void send(WatchMessage message) {}
        };
    WatchSession session = machine.api().watches().openWatch(silent, () -> {});
    for (int i = 0; i < count; i++) {
      byte[] key = ("unwritten/" + i + "x".repeat(KEY_BYTES)).getBytes(UTF_8);
      boolean unused = session.create(WatchRequest.of(key, new byte[0]));
    }
    return session;
  }

  /** Creates and deletes this many bytes of keys, so that only history grows. */
  private void churn(long bytes) {
    for (long written = 0; written < bytes; written += KEYS_PER_ROUND * KEY_BYTES) {
      EtcdError error = call(CommandKind.TXN, puts("brief/"));
      if (error == EtcdError.HEAP_SHARE_EXCEEDED || error == EtcdError.REQUEST_TOO_MANY_REQUESTS) {
        // The only member that kept the history may have been replaced by one that does not.
        if (currentVoters().stream().anyMatch(keepers::contains)) {
          followTheWayOut();
          return;
        }
        world.count("writes that waited for a compaction");
        insist(CommandKind.TXN, puts("brief/"), "history does not stop writes for good");
      }
      insist(CommandKind.DELETE_RANGE, delete("brief/"), "keys are deleted");
      pass(SECOND / 10);
      Machine victim = random.pick(world.members());
      if (random.oneIn(40) && fill(victim) < ROOMY) {
        restart(List.of(victim));
      }
    }
  }

  private void followTheWayOut() {
    world.count("clusters that kept their retention until they were full");
    while (call(CommandKind.PUT, put("top/" + keys++ + "x".repeat(KEY_BYTES))) == null) {
      world.count("writes that filled the rest of a share");
    }
    Machine asked = random.pick(voters);
    await(
        () ->
            asked.api().membership().clusterStatus().getNoticesList().stream()
                .anyMatch(notice -> notice.getAlarm() && notice.getText().contains("compact")),
        "the status names the way out");
    while (call(CommandKind.PUT, put("top/" + keys++ + "x".repeat(KEY_BYTES / 40))) == null) {
      world.count("writes that filled the rest of a share");
    }
    RequestOp mark = RequestOp.newBuilder().setRequestPut(put("compact_rev_key")).build();
    TxnRequest ofKubernetes = TxnRequest.newBuilder().addSuccess(mark).build();
    insist(CommandKind.TXN, ofKubernetes, "Kubernetes' compactor is admitted");
    compactByHand();
    insist(CommandKind.TXN, puts("after/"), "writes resume after a compaction");
  }

  private void compactByHand() {
    pass(SECOND);
    long revision = voters.get(0).store().view().revision();
    compacted = revision;
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    insist(CommandKind.COMPACTION, request, "the operator compacts");
    pass(SECOND);
  }

  /** The part of its share that a member has taken. */
  private static double fill(Machine machine) {
    return machine.hasMember()
        ? (double) machine.member().heap().totalBytes() / machine.member().heap().share().bytes()
        : 0;
  }

  /** Runs after each event. If the cluster has chosen other voters, they may decide otherwise. */
  private void checkCompactions() {
    long newest = 0;
    for (Machine machine : world.members()) {
      if (machine.hasMember()) {
        boolean votes = !machine.api().cluster().status().learner();
        if (machine.member().ready().isDone() && votes != voters.contains(machine)) {
          compacted = Long.MAX_VALUE;
        }
        wasPressed |= votes && fill(machine) >= ROOMY;
        newest = Math.max(newest, machine.store().view().compactRevision());
      }
    }
    if (newest <= compacted) {
      return;
    }
    compacted = newest;
    world.count("compactions for a share");
    if (!keepers.isEmpty()) {
      throw BrokenPromiseException.safety(
          "retention-kept", "compacted at " + newest + ", although a voter has a retention");
    } else if (isFlooded) {
      throw BrokenPromiseException.safety(
          "futile-compaction", "compacted at " + newest + ", although watchers fill the share");
    } else if (!wasPressed) {
      throw BrokenPromiseException.safety(
          "history-kept", "compacted at " + newest + ", although every voter has room");
    }
  }

  private void await(BooleanSupplier condition, String what) {
    run.await(
        () -> {
          checkCompactions();
          return condition.getAsBoolean();
        },
        timeoutNanos,
        what);
  }

  private void pass(long nanos) {
    long end = world.schedule.nowNanos() + nanos;
    world.schedule.at(end, () -> {});
    await(() -> world.schedule.nowNanos() >= end, "time passes");
  }

  /** Repeats a request until it succeeds. */
  private void insist(CommandKind kind, MessageLite request, String what) {
    long end = world.schedule.nowNanos() + timeoutNanos;
    EtcdError error;
    while ((error = call(kind, request)) != null && error != EtcdError.COMPACTED) {
      if (world.schedule.nowNanos() > end) {
        throw new BrokenPromiseException(
            BrokenPromiseException.Promise.LIVENESS,
            "way-out",
            "never: " + what + "; " + error.text());
      }
      pass(SECOND / 2);
    }
  }

  /** Sends a request to a voter; returns its error, or null. */
  private EtcdError call(CommandKind kind, MessageLite request) {
    Machine machine = random.pick(voters);
    List<CommandOutcome> outcomes = new ArrayList<>();
    machine.after(
        0,
        Kind.CLIENT,
        () -> machine.api().writes().propose(kind, request.toByteArray(), outcomes::add));
    await(() -> !outcomes.isEmpty(), "a request is answered");
    return outcomes.get(0) instanceof CommandOutcome.Failed failed ? failed.error() : null;
  }

  private TxnRequest puts(String prefix) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < KEYS_PER_ROUND; i++) {
      String key = prefix + keys++ + "x".repeat(KEY_BYTES);
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key)));
    }
    return txn.build();
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static DeleteRangeRequest delete(String prefix) {
    return DeleteRangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
        .build();
  }
}
