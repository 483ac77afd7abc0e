package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SeedResult;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.logging.LogManager;

/**
 * A run whose faults follow a script, so that it has a named situation whatever the client's
 * schedule is. A workload and all checks of a run go on around the script.
 *
 * <p>The seed still chooses the cluster, the applications and all delays. What a script {@linkplain
 * #require requires} or {@linkplain #await awaits} is its situation: if that does not occur, the
 * next seed is tried, and the test fails if none has it. What a script {@linkplain #expect expects}
 * is a promise, which must hold in every seed.
 */
final class Stage {

  private static final int SEEDS = 60;
  private static final long PROMISE_NANOS = 60 * SECOND;
  private static final long SITUATION_NANOS = 20 * SECOND;

  final AppRun run;
  private final List<Consumer<SeedResult>> lastSteps = new ArrayList<>();

  /** Ends the run of a seed that does not have the situation. */
  private static final class MissedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MissedException(String what) {
      super(what);
    }
  }

  private Stage(AppRun run) {
    this.run = run;
  }

  /**
   * Plays a script with the first seed that has its situation.
   *
   * @param faults those that the cluster, the applications and the checks must be prepared for
   */
  static void play(WorkloadKind workload, Consumer<Stage> script, AppFault... faults)
      throws InterruptedException {
    play(workload, Plant::new, script, faults);
  }

  static void play(
      WorkloadKind workload, Supplier<Plant> plant, Consumer<Stage> script, AppFault... faults)
      throws InterruptedException {
    LogManager.getLogManager().reset(); // the logs of members and clients would hide the findings
    EnumSet<AppFault> prepared = EnumSet.noneOf(AppFault.class);
    prepared.addAll(List.of(faults));
    for (long seed = 1; seed <= SEEDS; seed++) {
      var settings = new AppSettings(seed, EnumSet.of(workload), prepared);
      try {
        new Stage(new AppRun(settings, plant.get(), null)).play(script);
        System.out.println("seed " + seed + " has the situation");
        return;
      } catch (MissedException missed) {
        System.out.println("seed " + seed + " lacks " + missed.getMessage());
      }
    }
    fail("none of the first " + SEEDS + " seeds has the situation; the output says why");
  }

  private void play(Consumer<Stage> script) throws InterruptedException {
    SeedResult result =
        run.scripted(
                () -> {
                  pass(MILLI); // the applications start
                  script.accept(this);
                })
            .run();
    if (!result.isClean()) {
      if (result.broken().getCause() instanceof MissedException missed) {
        throw missed;
      }
      fail("with seed " + run.seed + " at " + run.now() / MILLI + " ms", result.broken());
    }
    lastSteps.forEach(step -> step.accept(result));
  }

  // ---- The situation and the promises.

  void require(String what, boolean occurs) {
    if (!occurs) {
      throw new MissedException(what);
    }
  }

  /** Requires something of the finished run. */
  void requireInTheEnd(String what, BooleanSupplier occurs) {
    lastSteps.add(result -> require(what, occurs.getAsBoolean()));
  }

  /** Requires that the run counts this coverage mark. */
  void requireMark(String mark) {
    lastSteps.add(result -> require(mark, result.counts().containsKey(mark)));
  }

  /** Returns right after the event that makes a part of the situation true. */
  void await(String what, BooleanSupplier occurs) {
    require(what, passUntil(occurs, SITUATION_NANOS));
  }

  /** Returns when a promise is kept, and fails the test if that takes too long. */
  void expect(String what, BooleanSupplier kept) {
    assertTrue(passUntil(kept, PROMISE_NANOS), what);
  }

  void pass(long nanos) {
    boolean unused = passUntil(() -> false, nanos);
  }

  private boolean passUntil(BooleanSupplier condition, long nanos) {
    for (long end = run.now() + nanos; !condition.getAsBoolean() && run.now() < end; ) {
      run.step(end);
    }
    return condition.getAsBoolean();
  }

  // ---- The applications.

  Application application(String what, Predicate<Application> fits) {
    Optional<Application> found = run.activeApplications().stream().filter(fits).findFirst();
    require(what, found.isPresent());
    return found.orElseThrow();
  }

  Application remoteApplication() {
    return application("a remote application", each -> each.ownMember().isEmpty());
  }

  /** Makes one call in a new thread of an application. */
  <T> CompletableFuture<Actor.Outcome<T>> call(
      Application application, Supplier<? extends CompletionStage<T>> request) {
    var outcome = new CompletableFuture<Actor.Outcome<T>>();
    application.spawn("script", actor -> outcome.complete(actor.call("its call", request)));
    return outcome;
  }

  /** Repeats a call in a new thread of an application until it succeeds. */
  <T> CompletableFuture<T> repeat(
      Application application, Supplier<? extends CompletionStage<T>> request) {
    var result = new CompletableFuture<T>();
    application.spawn(
        "script",
        actor -> {
          Actor.Outcome<T> outcome = actor.call("its call", request);
          while (outcome.failure() != null) {
            actor.sleep(200 * MILLI);
            outcome = actor.call("its call", request);
          }
          result.complete(outcome.value());
        });
    return result;
  }

  /** Expects that a repeated call succeeds, and returns its result. */
  <T> T succeed(Application application, Supplier<? extends CompletionStage<T>> request) {
    CompletableFuture<T> result = repeat(application, request);
    expect("a call of " + application.name + " succeeds", result::isDone);
    return result.join();
  }

  /** Awaits the connection on which a member has accepted an application's watch. */
  SimConnection watchConnection(Application application) {
    Supplier<Optional<SimConnection>> found =
        () ->
            application.openConnections().stream()
                .filter(each -> each.carries(WatchGrpc.getWatchMethod()))
                .findFirst();
    await("a watch", () -> found.get().isPresent());
    return found.get().orElseThrow();
  }

  // ---- The cluster and its operator.

  List<MemberProcess> members() {
    return run.cluster.urls().stream()
        .map(run.cluster::processAt)
        .filter(Objects::nonNull)
        .toList();
  }

  void requireThreeMembers() {
    require("three members", run.cluster.urls().size() == 3);
  }

  void awaitLeader() {
    await("a leader", run.cluster::isHealthy);
  }

  <Q> void send(MethodDescriptor<Q, ?> method, Q request) {
    members().get(0).send(method, request);
  }

  /** Sends a put of the operator. */
  void put(String key, String value) {
    send(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build());
  }

  /** Whether the store has a key that begins with this prefix. */
  boolean has(String prefix) {
    return !run.store.under(prefix).isEmpty();
  }

  /** Lets the operator write until the store has this revision. */
  void writeUpTo(long revision) {
    while (run.store.revision() < revision) {
      long before = run.store.revision();
      for (long i = before; i < revision; i++) {
        put("filler", "");
      }
      pass(50 * MILLI);
      await("the operator's writes", () -> run.store.revision() > before);
    }
  }

  /** Takes a backup and awaits the members' return; the result restores it, and does the same. */
  Runnable backUp() {
    Runnable restore = run.nemesis.backUp();
    awaitLeader();
    return () -> {
      restore.run();
      awaitLeader();
    };
  }

  /**
   * Restores while an application stands still, and hides that from its client behind revisions
   * that are higher than any it has seen.
   */
  void hideFrom(Application application, Runnable restore) {
    long revision = run.store.revision();
    application.process.pause();
    restore.run();
    writeUpTo(revision + 10);
    application.process.resume();
  }

  /** Like {@link #hideFrom}, and also removes the history that could show the restore. */
  void hideAndCompact(Application application, Runnable restore) {
    application.process.pause();
    hideFrom(application, restore);
    long revision = run.store.revision();
    send(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(revision).build());
    await("a compaction", () -> run.cluster.viewAfter(0).compactRevision() == revision);
    pass(200 * MILLI); // for the other members
    application.process.resume();
  }
}
