package dev.balsa.jepsen.sweep;

import dev.balsa.jepsen.sweep.Failure.Span;
import dev.balsa.jepsen.sweep.Findings.Kind;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.logging.Logger;

/** One run of a scenario with at most one failing point, and the checks after it. */
final class Trial implements AutoCloseable {

  static final String FAILS_BY_ITSELF = "the scenario fails by itself: ";

  /** How long a step may be waited for once the failure has begun; it may depend on its end. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** How long a member may take to show that it cannot work, or to release a thread. */
  private static final Duration SETTLING = Waiting.HANG.dividedBy(4);

  /** How long background work may take to reach a point. */
  private static final Duration BACKGROUND = Duration.ofSeconds(3);

  /** How long a step may take before the failure; the first one loads all classes. */
  private static final Duration COLD_START = Waiting.HANG.multipliedBy(5);

  private static final Duration IDLE = Duration.ofMillis(400);

  /** The member whose operation fails. */
  final TrialMember member;

  /** The other member of a cluster; most scenarios never start it. */
  final TrialMember peer;

  final Variant variant;
  final Findings findings = new Findings();
  final Messages messages = new Messages();
  final Injector injector;

  /** Null for a trial without a failure. */
  private final Failure failure;

  /** Whether the failure may be taken for damage, which needs an operator or a rebuild. */
  private final boolean damage;

  private final List<String> earlierSockets = Leaks.sockets();

  private boolean unreadable;

  /**
   * @param ports the peer port and the client port of each member
   */
  Trial(Path directory, Variant variant, int[] ports, Ledger ledger, Point point, Failure failure) {
    this.variant = variant;
    this.failure = failure;
    damage = failure != null && failure.isDamageAt(point.call());
    Path own = directory.resolve("m");
    injector = new Injector(own, point, failure);
    member =
        new TrialMember(
            own,
            variant.isEmbedded(),
            ports[0],
            ports[1],
            new SweepClient(ports[1], ledger, findings, messages::errorOfCall),
            new MemberThreads(injector::allocating, messages::warning));
    peer =
        new TrialMember(
            directory.resolve("peer"),
            false,
            ports[2],
            ports[3],
            new SweepClient(ports[3], ledger, findings, messages::errorOfCall),
            new MemberThreads(site -> {}, messages::warning));
    if (variant.isEncrypted()) {
      member.flags.put("balsa-encryption-key-file", keyFile().toString());
    }
    Logger.getLogger("").addHandler(messages);
  }

  Path keyFile() {
    return member.directory.resolve("key");
  }

  /** Runs the scenario and all checks. */
  void run(Scenario scenario) throws IOException {
    scenario.configure(this);
    boolean succeeded = scenario.run(this);
    if (failure == null) {
      require(succeeded);
      Waiting.until(Waiting.HANG, () -> injector.isQuietFor(IDLE));
      injector.disarm();
    } else if (!Waiting.until(BACKGROUND, injector::hasFired)) {
      injector.disarm();
      scenario.stop(this);
      return;
    }
    injector.awaitHeap();
    checkHealth();
    injector.disarm();
    checkSelfRecovery();
    if (member.hasStarted()) {
      scenario.checkRunning(this);
    }
    if (failure != null) {
      Waiting.until(SETTLING, () -> messages.explainFailedCalls(failure.cause()));
      messages.check(failure.cause(), member.directory, findings);
    }
    scenario.stop(this);
    checkLeaks();
    scenario.beforeRestart(this);
    if (expectStart(member)) {
      expect("a read", member.client::read);
      expect("a write", () -> member.client.write(1));
      scenario.checkResult(this);
    }
    scenario.stop(this);
    checkLeaks();
    stop(peer);
    if (!Waiting.until(SETTLING, () -> newSockets().isEmpty())) {
      findings.add(
          Kind.LEAK, String.join(", ", newSockets().stream().map(Leaks::describe).toList()));
    }
  }

  // ---- Steps of scenarios

  void arm() {
    injector.arm();
  }

  void startAndArm() {
    require(start(member));
    arm();
  }

  /** Returns whether the member serves clients; if not, it may still be starting. */
  boolean start(TrialMember which) {
    return await(which.launch().started()::isDone) && which.hasStarted();
  }

  void stop(TrialMember which) {
    which.stop(findings, messages, injector::awaitHeap);
  }

  /** Waits for something that the failure may prevent. */
  boolean await(BooleanSupplier done) {
    Waiting.until(COLD_START, () -> done.getAsBoolean() || injector.hasFiredBefore(GRACE));
    return done.getAsBoolean();
  }

  /** Verifies the member's files. A file that stays unreadable means that it cannot work. */
  boolean verify() {
    boolean verified = member.client.verify();
    unreadable = !verified && failure != null && failure.span() == Span.SECTOR;
    return verified;
  }

  /** Copies the files of a running member, which gives what a kill would leave. */
  void copyWhenIdle(Path from, Path to) throws IOException {
    arm();
    Waiting.until(Waiting.HANG, () -> injector.isQuietFor(IDLE));
    injector.disarm();
    Fixture.copy(from, to);
  }

  /** For steps before the failure. */
  void require(boolean succeeded) {
    if (!succeeded) {
      List.of(member, peer).forEach(each -> refusalOf(each).ifPresent(messages::warning));
      throw new IllegalStateException(FAILS_BY_ITSELF + messages.all());
    }
  }

  /** For steps after the failure has ended. */
  void expect(String what, BooleanSupplier succeeds) {
    if (!Waiting.until(Waiting.HANG, succeeds)) {
      findings.add(Kind.RECOVERY, "after a restart, no success with " + what);
    }
  }

  /** For work that a member has to finish after the failure has ended, unless it cannot go on. */
  void expectWhileRunning(String what, BooleanSupplier done) {
    if (!Waiting.until(Waiting.HANG, () -> done.getAsBoolean() || !isExpectedToWork())) {
      findings.add(Kind.HANG, "keeps running, but " + what);
    }
  }

  /** Starts a member after the failure has ended. */
  boolean expectStart(TrialMember which) {
    Path marker = which.dataDir().resolve("member/damaged");
    if (damage && which.flags.containsKey("balsa-join") && peer.run() == null) {
      Scratch.delete(marker); // the only voter would wait for a rebuild for ever
    }
    MemberRun run = which == peer && peer.run() != null ? peer.run() : which.launch();
    Waiting.until(Waiting.HANG, run.started()::isDone);
    if (which.hasStarted()) {
      return true;
    }
    String refusal = refusalOf(which).orElse("the start does not end");

    stop(which);
    if (damage && refusal.contains("delete " + marker)) {
      Scratch.delete(marker);
      return expectStart(which);
    }
    findings.add(Kind.RECOVERY, "cannot be started again: " + refusal);
    return false;
  }

  // ---- Checks

  private static Optional<String> refusalOf(TrialMember which) {
    return Optional.ofNullable(which.run())
        .map(run -> run.started().handle((ready, error) -> error).getNow(null))
        .map(Messages::textOf);
  }

  /** Notes why the member is not running, which an embedded one forgets when it starts again. */
  private boolean isRunning() {
    member.run().failure().ifPresent(messages::fatal);
    return member.run().isRunning();
  }

  private void checkHealth() {
    if (member.hasStarted()) {
      requireUnlessUnhealthy("reads fail", member.client::read);
      requireUnlessUnhealthy("a file is unreadable", () -> !unreadable);
      requireUnlessUnhealthy("writes fail", () -> member.client.write(1));
    }
  }

  private void requireUnlessUnhealthy(String problem, BooleanSupplier works) {
    BooleanSupplier honest =
        () ->
            member.client.hasHung()
                || (isRunning() && works.getAsBoolean())
                || !member.client.isReady();
    if (!Waiting.until(SETTLING, honest)) {
      findings.add(Kind.HEALTH, "ready although " + problem);
    }
  }

  /** A start has to end, and an embedded member has to come back without help. */
  private void checkSelfRecovery() {
    MemberRun run = member.run();
    unreadable = false;
    if (run == null) {
      return;
    } else if (!Waiting.until(
        Waiting.HANG,
        () -> run.started().isDone() || (damage && messages.reportsWaitForRebuild()))) {
      findings.add(Kind.HANG, "the start does not end");
      return;
    } else if (!run.started().isDone()) {
      return; // it waits for a rebuild
    } else if (!member.hasStarted()) {
      messages.fatal(run.started().handle((ready, error) -> error).join());
      return;
    }
    if (!isRunning() && variant.isEmbedded() && !Waiting.until(Waiting.HANG, this::isBack)) {
      findings.add(
          Kind.RECOVERY,
          "does not start again by itself: "
              + run.failure().map(Messages::textOf).orElse("no failure"));
    }

    BooleanSupplier worksOrStops =
        () -> !isExpectedToWork() || (member.client.read() && member.client.write(1));
    if (!Waiting.until(Waiting.HANG, worksOrStops)) {
      findings.add(Kind.RECOVERY, "keeps running, but does not work");
    }
    if (!Waiting.until(SETTLING, run::hasAnnouncedItsState)) {
      findings.add(Kind.HEALTH, "the application's listener has missed a change of state");
    }
  }

  private boolean isExpectedToWork() {
    return isRunning()
        && !member.client.hasHung()
        && !(damage && messages.reportsRunningWithDamage() && !member.client.isReady());
  }

  private boolean isBack() {
    return member.run().isRunning() || hasRecordedDamage();
  }

  /** A member that is stopped before it stops by itself leaves no record of its damage. */
  boolean hasFoundDamage() {
    return hasRecordedDamage() || (damage && messages.reportsDamage());
  }

  private boolean hasRecordedDamage() {
    return damage
        && (messages.reportsWaitForRebuild()
            || Files.exists(member.dataDir().resolve("member/damaged")));
  }

  private void checkLeaks() {
    Waiting.until(SETTLING, () -> Leaks.threadsOf(member.threads).isEmpty());
    List<String> left = new ArrayList<>(Leaks.threadsOf(member.threads));
    left.addAll(Leaks.filesIn(member.directory));
    if (!left.isEmpty()) {
      findings.add(Kind.LEAK, String.join(", ", left));
    }
  }

  private List<String> newSockets() {
    return Leaks.sockets().stream().filter(each -> !earlierSockets.contains(each)).toList();
  }

  /** Whether threads or sockets are left that could disturb the next trial. */
  boolean hasLeaked() {
    return !Waiting.until(
        GRACE, () -> Leaks.threadsOf(member.threads).isEmpty() && newSockets().isEmpty());
  }

  @Override
  public void close() {
    injector.disarm();
    stop(member);
    stop(peer);
    Logger.getLogger("").removeHandler(messages);
  }
}
