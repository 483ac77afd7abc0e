package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import com.google.protobuf.ByteString;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.client.Get;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.Watcher;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Applications with default settings, whose {@link Delays} are checked during {@link Outages}. Each
 * has one role, because a client's requests would tell it what its streams have to find out alone.
 */
final class FailoverWorkload implements Workload {

  static final String EMBEDDED = "embedded";
  static final String LISTER = "lister";
  static final Duration LIST_TIMEOUT = Duration.ofMinutes(2);

  private static final String BUSY_KEY = "events/busy";
  private static final String QUIET_KEY = "events/quiet";
  private static final String LOCK = "failover-lock";
  private static final String LARGE = "large/";
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final long RETENTION_NANOS = 10 * SECOND;

  /** The list takes as long as one of 5 MB at 2 Mbit/s. */
  private static final int LIST_SECONDS = 20;

  private static final int SLOW_BYTES_PER_SECOND = 10_000;

  private final AppRun run;
  private final SimRandom random;
  private final Delays delays;
  private final WriteWorkload writes;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private long lockFreedNanos;

  /**
   * @param due when each revision was stored that the watcher has yet to get
   */
  private record Subscription(Application application, String key, Map<Long, Long> due) {}

  FailoverWorkload(AppRun run) {
    this.run = run;
    random = SimRandom.of(run.seed, "failover");
    delays = new Delays(run);
    writes = new WriteWorkload(run);
    run.store.listen(this::changed);
  }

  /** The names of a run's applications. */
  static List<String> roles(AppRun run) {
    var roles =
        new ArrayList<>(
            List.of("requester", "watcher", "quiet-watcher", "idle-watcher", "locker", "rival"));
    if (run.settings.has(AppFault.SLOW)) {
      roles.add(LISTER);
    }
    if (run.outages.kinds().equals(List.of(AppFault.CRASH))) { // others hit its process, too
      roles.add(EMBEDDED);
    }
    return roles;
  }

  @Override
  public void start(Application application) {
    switch (application.name) {
      case "requester", EMBEDDED -> application.spawn("main", this::startRequests);
      case "watcher" -> {
        application.spawn("main", actor -> watch(actor, BUSY_KEY));
        repeat(100, 400, () -> putAsOperator(BUSY_KEY, 1));
      }
      case "quiet-watcher" -> {
        application.spawn("main", actor -> watch(actor, QUIET_KEY));
        repeat(3_000, 12_000, () -> putAsOperator(QUIET_KEY, 1));
      }
      case "idle-watcher" -> {
        application.spawn("main", actor -> watch(actor, "events/none"));
        repeat(2_000, 6_000, this::compactLater);
      }
      case LISTER -> application.spawn("main", this::listSlowly);
      default -> application.spawn("main", this::lock);
    }
  }

  private void repeat(long minMillis, long maxMillis, Runnable action) {
    run.after(
        random.between(minMillis, maxMillis) * MILLI,
        () -> {
          if (!run.isStopping()) {
            action.run();
            repeat(minMillis, maxMillis, action);
          }
        });
  }

  private void startRequests(Actor actor) {
    Application application = actor.application;
    var granted = actor.call("grant", () -> actor.client.leases().grant(TTL));
    if (delays.succeeded(application, "write", granted.failure())) {
      application.claims.follow(granted.value());
      var unused =
          granted.value().lost().thenAccept(lost -> delays.succeeded(application, "lease", lost));
    }
    watch(actor, BUSY_KEY);
    repeat(0, 20, () -> application.process.execute(() -> request(application)));
  }

  private void request(Application application) {
    if (random.nextBoolean()) {
      delays.follow(application, "read", application.client.kv().get(BUSY_KEY));
    } else {
      delays.follow(application, "write", writes.send(application.client));
    }
  }

  private void watch(Actor actor, String key) {
    Application application = actor.application;
    Map<Long, Long> due = new TreeMap<>();
    subscriptions.add(new Subscription(application, key, due));
    Watch watch = Watch.key(key).fromRevision(run.store.revision() + 1);
    Watcher watcher =
        actor
            .client
            .watches()
            .listen(
                watch,
                batch -> {
                  for (WatchEvent event : batch.events()) {
                    Long storedNanos = due.remove(event.revision());
                    if (storedNanos == null) {
                      run.violated(
                          "event-repeated", application.name + " gets " + event + " again");
                    } else {
                      delays.learned(application, "event", storedNanos);
                    }
                  }
                });
    var unused =
        watcher
            .ended()
            .handle(
                (none, failure) -> {
                  subscriptions.removeIf(each -> each.application() == application);
                  return delays.succeeded(application, "watch", failure);
                });
  }

  private void lock(Actor actor) throws InterruptedException {
    Application application = actor.application;
    while (!run.isStopping()) {
      long askedNanos = run.now();
      var acquired = actor.call("acquire", () -> actor.client.locks().acquire(LOCK, TTL));
      if (!delays.succeeded(application, "lock", acquired.failure())) {
        continue;
      }
      delays.learned(application, "lock", Math.max(askedNanos, lockFreedNanos));
      actor.sleep(actor.random.between(500, 6_000) * MILLI);
      if (!acquired.value().isHeld()) {
        delays.report(application, "lease-failed", "has lost its lock");
      }
      delays.succeeded(
          application, "lock", actor.call("release", acquired.value()::unlock).failure());
    }
  }

  private void listSlowly(Actor actor) throws InterruptedException {
    for (int stored = 0; stored < LIST_SECONDS; stored = run.store.under(LARGE).size()) {
      putAsOperator(LARGE + stored, SLOW_BYTES_PER_SECOND);
      actor.sleep(50 * MILLI);
    }
    actor.application.downlink.limit(SLOW_BYTES_PER_SECOND);
    long askedNanos = run.now();
    var listed = actor.call("list", () -> actor.client.kv().get(Get.prefix(LARGE)));
    long seconds = (run.now() - askedNanos) / SECOND;
    if (delays.succeeded(actor.application, "list", listed.failure())
        && run.outages.kinds().isEmpty()
        && seconds > LIST_SECONDS * 3 / 2) {
      delays.report(actor.application, "storm", "has needed " + seconds + " s for its list");
    }
  }

  private void putAsOperator(String key, int bytes) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    put.setValue(ByteString.copyFromUtf8("v".repeat(bytes)));
    healthyMember().send(KVGrpc.getPutMethod(), put.build());
  }

  private void compactLater() {
    var compaction = CompactionRequest.newBuilder().setRevision(run.store.revision()).build();
    run.after(RETENTION_NANOS, () -> healthyMember().send(KVGrpc.getCompactMethod(), compaction));
  }

  private MemberProcess healthyMember() {
    return random.pick(run.healthyMembers());
  }

  private void changed(Stored before, Stored after) {
    if (after == null && before.key().startsWith(LOCK)) {
      lockFreedNanos = run.now();
    }
    for (Subscription each : subscriptions) {
      if (after != null && after.key().equals(each.key())) {
        each.due().put(after.revision(), run.now());
      }
    }
  }

  @Override
  public Optional<Unmet> unmet() {
    return subscriptions.stream()
        .filter(each -> !each.due().isEmpty())
        .map(each -> new Unmet("event-delay", each.application().name + " still lacks an event"))
        .findFirst();
  }

  @Override
  public void checkWhenQuiet(Actor actor) {
    int unforced = actor.application.unforcedConnections();
    if (run.outages.kinds().isEmpty() && unforced > 2 * run.cluster.urls().size()) {
      delays.report(actor.application, "storm", "has opened " + unforced + " connections unforced");
    }
  }
}
