package dev.balsa.tools.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Forbids calls that access time, randomness or threads other than through the environment, and in
 * tests, other ways to wait than {@code Eventually}.
 */
final class BannedCalls implements Rule {

  /** The words in a pattern, without escapes such as {@code \b}. */
  private static final Pattern NAME = Pattern.compile("(?<!\\\\)\\w{4,}");

  /** Every match contains one of the names, and looking for those first is much faster. */
  private record Ban(Pattern pattern, List<String> names, String message) {
    static Ban of(String regex, String replacement) {
      List<String> names = NAME.matcher(regex).results().map(MatchResult::group).toList();
      return new Ban(Pattern.compile(regex), names, "banned call: use " + replacement);
    }
  }

  private static final List<Ban> EVERYWHERE =
      List.of(
          Ban.of(
              "\\bSystem\\s*\\.\\s*currentTimeMillis\\b",
              "environment.clock().wallMillis(), or take the time as an argument"),
          Ban.of(
              "\\bSystem\\s*\\.\\s*nanoTime\\b",
              "environment.clock().nanoTime(), or take the time as an argument"),
          Ban.of(
              "\\b(Instant|LocalDateTime|LocalDate|LocalTime|ZonedDateTime|OffsetDateTime|Year)\\s*\\.\\s*now\\b",
              "environment.clock().wallMillis()"),
          Ban.of(
              "\\bClock\\s*\\.\\s*(systemUTC|systemDefaultZone|system|tick\\w+)\\b",
              "environment.clock()"),
          Ban.of(
              "\\bnew\\s+(java\\.util\\.)?Date\\s*\\(\\s*\\)", "environment.clock().wallMillis()"),
          Ban.of(
              "\\bnew\\s+(java\\.util\\.)?Random\\s*\\(\\s*\\)",
              "a RandomGenerator as an argument: environment.random(purpose)"),
          Ban.of(
              "\\bnew\\s+SplittableRandom\\s*\\(\\s*\\)",
              "a RandomGenerator as an argument: environment.random(purpose)"),
          Ban.of(
              "\\bnew\\s+SecureRandom\\b",
              "a RandomGenerator as an argument: environment.random(purpose)"),
          Ban.of(
              "\\bThreadLocalRandom\\b",
              "a RandomGenerator as an argument: environment.random(purpose)"),
          Ban.of(
              "\\bMath\\s*\\.\\s*random\\b",
              "a RandomGenerator as an argument: environment.random(purpose)"),
          Ban.of("\\bUUID\\s*\\.\\s*randomUUID\\b", "an id made from environment.random(purpose)"),
          Ban.of("\\bThread\\s*\\.\\s*sleep\\b", "a deadline: Agent.deadlineNanos()"),
          Ban.of(
              "\\b(?:Thread\\s*\\.\\s*)?onSpinWait\\b",
              "Agent.doWork returning 0, which sleeps until woken"),
          Ban.of(
              "\\bCollections\\s*\\.\\s*shuffle\\s*\\([^(),]*\\)",
              "Collections.shuffle(list, random) with a seeded random"),
          Ban.of(
              "\\b(supplyAsync|runAsync)\\s*\\((?:[^(),]|\\([^()]*\\))*\\)",
              "environment.execute(task)"),
          Ban.of( // an override only passes on the application's call
              "(?<!super\\.|public CompletableFuture<T> )\\b(thenApplyAsync|thenAcceptAsync|thenRunAsync|thenComposeAsync|whenCompleteAsync|handleAsync)\\b",
              "the form without Async"),
          Ban.of(
              "\\bForkJoinPool\\b|\\bparallelStream\\b",
              "a plain loop, or environment.execute(task)"),
          Ban.of(
              "\\bnew\\s+(Timer|ScheduledThreadPoolExecutor|ThreadPoolExecutor)\\s*\\(|\\bExecutors\\s*\\.",
              "environment.execute(task) or environment.start(agent)"),
          Ban.of(
              "\\bnew\\s+Thread\\s*\\(|\\bThread\\s*\\.\\s*of(Virtual|Platform)\\b",
              "environment.start(agent)"));

  /**
   * Modules whose main code is deterministic. The others contain command-line programs and
   * benchmarks, which may read the clock.
   */
  private static final Set<String> MODULES =
      Set.of("raft", "raft/node", "wal", "mvcc", "watch", "server");

  /** The real environments: the server's, and the default of a Raft node. */
  private static boolean isEnvironment(SourceFile file) {
    return file.packageName().equals("dev.balsa.server.platform.env")
        || file.path().endsWith("dev/balsa/raft/node/DefaultEnvironment.java");
  }

  /** Classes of the process itself, which need a thread before or after the environment exists. */
  private static final Set<String> WITH_THREADS = Set.of("LineQueue", "Shutdown", "BalsaServer");

  /** One class of the server and one of the client, so that the sizes are added up somewhere. */
  private static final Set<String> KNOW_THE_HEAP = Set.of("JvmHeap", "DirectMemory");

  /** The packages of the client that run in the simulator. */
  private static final Set<String> CLIENT_PACKAGES =
      Set.of("dev.balsa.client", "dev.balsa.client.recipes", "dev.balsa.client.discovery");

  /**
   * The client's real threads, which the simulator replaces, and an iterator that it does not use.
   */
  private static final Set<String> NOT_SIMULATED =
      Set.of("CallbackExecutor", "ClientEventLoops", "WatchIterator");

  /** What else would block a simulated thread or differ between two runs of a seed. */
  private static final List<Ban> IN_THE_CLIENT =
      List.of(
          Ban.of(
              "\\b(delayedExecutor|orTimeout|completeOnTimeout|withDeadlineAfter|timedJoin)\\b",
              "the client's timer or ClientEnvironment"),
          Ban.of(
              "\\b(CountDownLatch|Semaphore|LockSupport|timedWait)\\b|\\bwait\\s*\\(|SECONDS\\s*\\.\\s*sleep\\b",
              "a Reply, or Waits"),
          Ban.of("\\bnewKeySet\\b", "ClientEnvironment.newConcurrentSet()"));

  private static final Ban PAUSE =
      Ban.of(
          "\\b(onSpinWait|parkNanos|Thread\\.yield|(Thread|[A-Z]*SECONDS|MINUTES)\\.sleep)\\(",
          "Eventually; if a race or the pause itself is the subject, say so in a comment");

  private static final Pattern UNSETTABLE_SEED =
      Pattern.compile(
          "(seed =|SEED =|Random\\()\\s*(System\\.(nanoTime|currentTimeMillis)|new \\w*Random\\(\\))");

  /** Benchmarks pace their load, so they may pause without a comment. */
  private static List<Violation> checkTest(SourceFile file) {
    List<Violation> violations =
        new ArrayList<>(
            file.violations(
                UNSETTABLE_SEED, "let the seed be given: Long.getLong(\"fuzz.seed\", ...)"));
    if (!file.module().equals("tools/bench")
        && PAUSE.names().stream().anyMatch(file.code()::contains)) {
      List<String> lines = file.text().lines().toList();
      file.violations(PAUSE.pattern(), PAUSE.message()).stream()
          .filter(pause -> !hasComment(lines, pause.line()))
          .forEach(violations::add);
    }
    return violations;
  }

  private static boolean hasComment(List<String> lines, int number) {
    return lines.get(number - 1).contains("; // ")
        || (number > 1 && lines.get(number - 2).strip().startsWith("//"));
  }

  /** Whether this is code of the client that runs in the simulator. */
  static boolean isSimulatedClient(SourceFile file) {
    return file.isMain()
        && (CLIENT_PACKAGES.contains(file.packageName())
            || file.packageName().startsWith("dev.balsa.client.engine"))
        && !NOT_SIMULATED.contains(file.className());
  }

  private static List<Violation> checkClient(SourceFile file) {
    return Stream.concat(EVERYWHERE.stream(), IN_THE_CLIENT.stream())
        .filter(ban -> ban.names().stream().anyMatch(file.code()::contains))
        .flatMap(
            ban ->
                file
                    .violations(ban.pattern(), "banned call: use ClientEnvironment or a Reply")
                    .stream())
        .toList();
  }

  @Override
  public List<Violation> check(SourceFile file) {
    if (file.path().toString().contains("src/test/java/")) {
      return checkTest(file);
    }
    List<Violation> violations = new ArrayList<>(checkEnvironment(file));
    boolean product = MODULES.contains(file.module()) || file.module().startsWith("client");
    if (file.isMain()
        && product
        && !KNOW_THE_HEAP.contains(file.className())
        && file.code().contains("maxMemory")) {
      violations.addAll(
          file.violations(
              Pattern.compile("maxMemory"), "banned call: take the size from MemoryPlan"));
    }
    return violations;
  }

  private static List<Violation> checkEnvironment(SourceFile file) {
    if (isSimulatedClient(file)) {
      return checkClient(file);
    }
    List<Violation> violations = new ArrayList<>();
    if (file.isMain() && MODULES.contains(file.module()) && !isEnvironment(file)) {
      for (Ban ban : EVERYWHERE) {
        boolean excused =
            ban.pattern().pattern().contains("new\\s+Thread")
                && file.module().equals("server")
                && WITH_THREADS.contains(file.className());
        if (!excused && ban.names().stream().anyMatch(file.code()::contains)) {
          violations.addAll(file.violations(ban.pattern(), ban.message()));
        }
      }
    }
    return violations;
  }
}
