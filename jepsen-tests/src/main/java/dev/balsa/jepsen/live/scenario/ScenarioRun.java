package dev.balsa.jepsen.live.scenario;

import dev.balsa.client.BalsaClient;
import dev.balsa.jepsen.check.CheckOptions;
import dev.balsa.jepsen.check.Checks;
import dev.balsa.jepsen.check.Finding;
import dev.balsa.jepsen.check.Judgement;
import dev.balsa.jepsen.history.HistoryFile;
import dev.balsa.jepsen.history.StateReading;
import dev.balsa.jepsen.live.client.Admin;
import dev.balsa.jepsen.live.client.Journal;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.jepsen.live.client.LiveLoad;
import dev.balsa.jepsen.live.client.LiveWatcher;
import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.jepsen.live.judge.Agreement;
import dev.balsa.jepsen.live.judge.AuditFiles;
import dev.balsa.jepsen.live.judge.Gaps;
import dev.balsa.jepsen.live.judge.RevisionDates;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.cluster.LiveCluster;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A cluster under load, and the faults that a scenario injects. Used by a single thread, the
 * nemesis, while the clients are working.
 */
public final class ScenarioRun implements AutoCloseable {
  /** Number of writes that prove that the cluster continues. */
  static final int WRITES_AFTER_FAULT = 500;

  public static final int READERS = 6;

  private static final int MIN_KEYS = 10_000;
  private static final int MAX_PROGRESS_SECONDS = 120;
  private static final int POLL_MILLIS = 20;
  private static final int FRESH_STORE_REVISION = 1;

  private final String name;
  final Setup setup;
  final LiveCluster cluster;
  final LiveConnections connections;

  final LiveConnections administrators;

  final Admin admin;
  final SplittableRandom random;

  final TreeSet<Integer> members = new TreeSet<>();

  /** Those of the members that do not vote. */
  final TreeSet<Integer> observers = new TreeSet<>();

  int lostObservers;

  private Journal journal = new Journal();
  private Gaps gaps = new Gaps();
  private long startNanos = System.nanoTime();
  private long firstRevision = FRESH_STORE_REVISION + 1;
  private int round;
  private LiveLoad load;
  private long events;
  private long resumed;

  /** Null without an audit log. */
  private AuditFiles audit;

  /** The account for administration; null without authentication. */
  private LiveConnections.Account root;

  /** Starts a new cluster; the members' clocks can be changed if the library is available. */
  ScenarioRun(
      String name,
      Setup setup,
      Path program,
      int count,
      List<String> flags,
      Optional<Path> faketime)
      throws IOException, InterruptedException {
    this.name = name;
    this.setup = setup;
    random = new SplittableRandom(setup.seed());
    Path directory = Files.createTempDirectory(setup.directory(), name + "-");
    cluster = new LiveCluster(program, directory, count, flags, faketime.orElse(null));
    IntStream.range(0, count).forEach(members::add);
    try {
      for (int member : program.equals(setup.program()) ? members : Set.<Integer>of()) {
        new Deployment(this).install(member);
      }
      cluster.start();
    } catch (IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
    List<String> endpoints =
        cluster.clientPorts().stream().map(port -> "127.0.0.1:" + port).toList();
    ChannelCredentials credentials = credentials();
    connections = new LiveConnections(endpoints, credentials, i -> cluster.process(i).isEtcd());
    administrators = new LiveConnections(endpoints, credentials);
    admin = new Admin(administrators);
  }

  /** Runs clients on servers that others start and stop. */
  ScenarioRun(String name, Setup setup, List<String> endpoints) {
    this.name = name;
    this.setup = setup;
    random = new SplittableRandom(setup.seed());
    cluster = null;
    IntStream.range(0, endpoints.size()).forEach(members::add);
    connections = new LiveConnections(endpoints);
    administrators = new LiveConnections(endpoints);
    admin = new Admin(administrators);
  }

  private ChannelCredentials credentials() {
    try {
      return setup.tls() == null ? InsecureChannelCredentials.create() : setup.tls().credentials();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A new connection to one member, without an account; the member has number 0 in it. */
  LiveConnections connect(int member) {
    return new LiveConnections(List.of(connections.address(member)), credentials());
  }

  /** A new client of Balsa's own for all voters, with the account for administration. */
  BalsaClient javaClient() {
    String[] endpoints =
        voters().stream()
            .map(
                voter ->
                    (setup.tls() == null ? "http://" : "https://") + connections.address(voter))
            .toArray(String[]::new);
    BalsaClient.Builder builder =
        setup.tls() == null
            ? BalsaClient.builder().requestTimeout(Duration.ofSeconds(MAX_PROGRESS_SECONDS))
            : setup.tls().client(endpoints[0], false);
    return (root == null ? builder : builder.user(root.name(), root.password()))
        .endpoints(endpoints)
        .build();
  }

  /** Logs other connections in for administration, if authentication is enabled. */
  void authenticate(LiveConnections others) {
    others.authenticateAs(root);
  }

  /** Starts writers, readers at all members, and a watcher at each follower. */
  void load(int writers, List<LiveWorkload> workloads, int pauseMillis)
      throws InterruptedException {
    int leader = awaitLeader();
    round++;
    load = new LiveLoad(connections, journal, name + round, random.split());
    for (int member : members.size() > 1 ? others(leader) : members) {
      load.watch(member, firstRevision);
    }
    load.write(writers, workloads, pauseMillis);
    load.read(READERS, pauseMillis);
    awaitWrites(writers);
  }

  /** Puts every permanent key once, without recording it. */
  void fill() throws InterruptedException {
    new LiveLoad(connections, new Journal(), name, random.split())
        .change(awaitLeader(), 0, setup.keys(), setup.keys());
  }

  /** Changes many permanent keys through one member. */
  void change(int member, int count) {
    int keys = Math.max(MIN_KEYS, setup.keys());
    load.change(member, random.nextInt(keys), count, keys);
  }

  /**
   * Starts a new round on the same cluster, which must be at rest; discards what was judged
   * already.
   */
  void nextRound() throws IOException, InterruptedException {
    events = 0;
    resumed = 0;
    audit = setup.has(Feature.AUDIT) ? new AuditFiles(cluster) : null;
    journal = new Journal();
    gaps = new Gaps();
    startNanos = System.nanoTime();
    int member = members.first();
    if (round > 0) {
      admin.deletePrefix(member, name + round + "/");
    }
    long revision = new Agreement(admin, journal).awaitQuiescence(List.copyOf(members));
    firstRevision = revision + 1;
    if (revision > FRESH_STORE_REVISION) {
      journal
          .recorder()
          .initialState(
              new StateReading(
                  connections.name(member),
                  journal.recorder().stamp(),
                  revision,
                  admin.hash(member, revision).getCompactRevision(),
                  0,
                  admin.contents(member, revision),
                  null));
    }
  }

  /** Makes an added member available for requests; clients do not use it yet. */
  void introduce(int member) {
    String address = "127.0.0.1:" + cluster.clientPort(member);
    connections.avoid(member, true);
    connections.add(address);
    administrators.add(address);
  }

  /**
   * Sets the accounts after authentication was enabled: one for clients, one for administration.
   */
  void belongTo(LiveConnections.Account client, LiveConnections.Account admin) {
    root = admin;
    connections.authenticateAs(client);
    administrators.authenticateAs(root);
  }

  /** Compares the current members while all clients pause; returns their revision. */
  long compareAtRest() throws InterruptedException {
    LiveLoad.Rest rest = load == null ? () -> {} : load.rest();
    try {
      Agreement agreement = new Agreement(admin, journal);
      List<Integer> all = List.copyOf(members);
      long revision = agreement.awaitQuiescence(all);
      agreement.compareHashes(all, revision);
      return revision;
    } finally {
      rest.end();
    }
  }

  /** Runs a comparison of old revisions while the clients compact none. */
  void withoutCompactions(LiveFaults.FaultAction comparison)
      throws IOException, InterruptedException {
    load.allowCompactions(false);
    try {
      comparison.happen(this);
    } finally {
      load.allowCompactions(true);
    }
  }

  /** The second number in short runs, else the first. */
  int pick(int full, int brief) {
    return setup.isShort() ? brief : full;
  }

  /** Reports a message to the user and adds it to the history. */
  void report(String what) {
    journal.recorder().note(what);
    setup
        .progress()
        .accept("%7.1f s  %-20s %s".formatted((System.nanoTime() - startNanos) / 1e9, name, what));
  }

  void fault(String kind, String what) {
    gaps.fault(kind);
    report(kind + ": " + what);
  }

  int awaitLeader() throws InterruptedException {
    return admin.awaitLeader(List.copyOf(members));
  }

  List<Integer> voters() {
    return members.stream().filter(member -> !observers.contains(member)).toList();
  }

  List<Integer> others(int member) {
    return members.stream().filter(other -> other != member).toList();
  }

  int randomFollower() throws InterruptedException {
    return one(others(awaitLeader()));
  }

  int randomMember() {
    return one(List.copyOf(members));
  }

  private int one(List<Integer> some) {
    return some.get(random.nextInt(some.size()));
  }

  /** Waits until the cluster has acknowledged several hundred more writes. */
  void awaitProgress() throws InterruptedException {
    awaitWrites(WRITES_AFTER_FAULT);
  }

  /** Restarts a stopped member on its data and waits until it has caught up. */
  void restartMember(int member) throws IOException, InterruptedException {
    cluster.process(member).start();
    awaitCaughtUp(member);
  }

  /** Starts stopped members together, and waits until they have caught up. */
  void startMembers(List<Integer> some) throws IOException, InterruptedException {
    for (int member : some) {
      cluster.process(member).launch();
    }
    for (int member : some) {
      cluster.process(member).awaitReady();
      awaitCaughtUp(member);
    }
  }

  /** Waits until this number of further writes is acknowledged, as proof of progress. */
  void awaitWrites(int more) throws InterruptedException {
    awaitWrites(journal, more);
  }

  static void awaitWrites(Journal journal, long more) throws InterruptedException {
    long enough = journal.acknowledgedWrites() + more;
    long last = journal.acknowledgedWrites();
    int still = 0;
    while (last < enough) {
      Thread.sleep(POLL_MILLIS);
      long now = journal.acknowledgedWrites();
      still = now == last ? still + 1 : 0;
      last = now;
      if (still > MAX_PROGRESS_SECONDS * 1_000 / POLL_MILLIS) {
        throw new AssertionError("no write succeeded within " + MAX_PROGRESS_SECONDS + " s");
      }
    }
  }

  /**
   * Waits until a member has applied everything that had been acknowledged at the start of this
   * call.
   */
  void awaitCaughtUp(int member) throws InterruptedException {
    long wanted = Long.MAX_VALUE;
    String last = "";
    for (int i = 0; i < MAX_PROGRESS_SECONDS * 1_000 / POLL_MILLIS; i++) {
      try {
        wanted = wanted == Long.MAX_VALUE ? admin.revision(awaitLeader(), false) : wanted;
        long local = admin.revision(member, true);
        if (local >= wanted) {
          return;
        }
        last = "it is at revision " + local + ", not at " + wanted;
      } catch (StatusRuntimeException e) {
        last = e.toString(); // the leader is changing, or the member is not ready yet
        connections.retryNow(member);
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new AssertionError(
        "member %d has not caught up after %d s: %s".formatted(member, MAX_PROGRESS_SECONDS, last));
  }

  /** The real {@code etcdctl}, connected to some members. */
  Etcdctl etcdctl(List<Integer> some) {
    // A busy machine may be slow; the dial timeout also covers the login.
    List<String> flags = new ArrayList<>(List.of("--dial-timeout=30s", "--command-timeout=30s"));
    if (root != null) {
      flags.add("--user=" + root.name() + ":" + root.password());
    }
    if (setup.tls() != null) {
      flags.addAll(setup.tls().clientFlags());
    }
    return new Etcdctl(cluster.endpoints(some), flags);
  }

  /** Ends the load and all faults, and judges the history. */
  ScenarioResult judged() throws InterruptedException, IOException {
    endLoad();
    return result();
  }

  /** Whether clients are working, so that faults can be injected. */
  boolean hasLoad() {
    return load != null;
  }

  /** Judges the history so far; the round has no clients afterwards. */
  void endLoad() throws InterruptedException, IOException {
    heal();
    List<Integer> all = List.copyOf(members);
    if (load != null) {
      load.stop();
      long revision = new Agreement(admin, journal).awaitQuiescence(all);
      report("at rest at revision " + revision + ", comparing");
      awaitWatchers(revision);
      for (LiveWatcher watcher : load.watchers()) {
        events += watcher.events();
        resumed += watcher.resumed();
      }
      load.close();
      new Agreement(admin, journal).record(all, firstRevision, revision);
      judge();
      long compacted = admin.hash(all.get(0), revision).getCompactRevision();
      new RevisionDates(administrators, journal)
          .compare(all, Math.max(firstRevision, compacted + 1), revision);
      if (audit != null) {
        audit.check(journal);
      }
      load = null;
    }
  }

  /**
   * Runs the checkers; each finding becomes a violation with the smallest part of the history that
   * shows it.
   */
  private void judge() throws IOException {
    Judgement verdict = Checks.judge(journal.history(), CheckOptions.DEFAULT);
    for (Finding finding : verdict.findings()) {
      StringWriter text = new StringWriter().append(finding.toString());
      if (finding.part() != null) {
        text.append("\nminimal history that reproduces it:\n");
        HistoryFile.write(text, finding.part());
      }
      journal.violation(text.toString());
    }
    verdict.undecided().forEach(cause -> journal.violation("undecided: " + cause));
  }

  private void heal() {
    if (cluster != null) {
      cluster.links().heal();
    }
  }

  private void awaitWatchers(long revision) throws InterruptedException {
    for (LiveWatcher watcher : load.watchers()) {
      for (int i = 0; watcher.lastRevision() < revision; i++) {
        if (i > MAX_PROGRESS_SECONDS * 1_000 / POLL_MILLIS) {
          journal.violation(
              "a watcher is stuck at revision %d of %d"
                  .formatted(watcher.lastRevision(), revision));
          return;
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  /** The result of a scenario that could not be completed. */
  ScenarioResult broken(Throwable cause) {
    journal.violation(String.valueOf(cause));
    return result();
  }

  private ScenarioResult result() {
    return new ScenarioResult(
        name,
        new ArrayList<>(journal.violations()),
        gaps.millis(journal.acknowledgedAt()),
        journal.acknowledgedWrites(),
        journal.answeredReads(),
        events,
        resumed,
        journal.errors(),
        (System.nanoTime() - startNanos) / 1_000_000,
        journal.history());
  }

  Journal journal() {
    return journal;
  }

  @Override
  public void close() throws IOException {
    heal();
    if (load != null) {
      load.close();
    }
    connections.close();
    administrators.close();
    if (cluster != null) {
      cluster.close();
    }
  }
}
