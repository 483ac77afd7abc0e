package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Lease;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Op;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.Recovery;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * An instance's part in a partition group under one lease. It learns what it owns from the cache
 * alone, never from a response, so a request with an unknown outcome needs no special care. Once it
 * has joined, it waits for no request, only for a listener, so that a lost partition is stopped at
 * once. Used only by the group's thread, unless noted.
 *
 * <p>An instance on which a partition keeps failing stands by, if another one has not failed on it:
 * it deletes its key among the instances, releases what does not run, and keeps the rest. So the
 * others take the partition over. It rejoins after the partition's backoff.
 */
final class GroupSession {

  /** Well below the 128 operations that servers allow in a transaction by default. */
  private static final int BATCH_SIZE = 50;

  private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long AUDIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final GroupThread thread;
  private final BalsaClient client;
  private final GroupKeys keys;
  private final Lease lease;
  private final PartitionCalls calls;
  private final PartitionFailures failures;
  private final GroupTable table;
  private final long restores;
  private final NavigableMap<Integer, PartitionClaim> claims = new TreeMap<>();
  private final Consumer<GroupSession> stopAll = GroupSession::stopAll;
  private final Consumer<KeyRangeCache> closeCache = KeyRangeCache::close;

  private KeyRangeCache cache;
  private volatile boolean loaded;
  private volatile boolean left;

  /** Whether this instance may have deleted its own key to stand by. */
  private boolean hasStoodBy;

  /** Completes when the cache shows the last write; null if its outcome has been handled. */
  private CompletableFuture<?> writing;

  private long sentChecksum;
  private long resendNanos;
  private long auditNanos;

  /** The checksums of the store and the table at the last audit. */
  private volatile List<Long> audited = List.of();

  /** Why the table cannot be trusted; null while it can. */
  private volatile Throwable tableFailure;

  private GroupSession(
      GroupThread thread, GroupKeys keys, Lease lease, PartitionCalls.Target target) {
    this.thread = thread;
    this.keys = keys;
    this.lease = lease;
    failures = new PartitionFailures(thread.environment);
    calls = new PartitionCalls(thread, keys.name(), target);
    client = thread.client;
    table = new GroupTable(keys);
    restores = client.restoresDetected();
    resendNanos = now();
    auditNanos = now() + AUDIT_NANOS;
  }

  /** Joins the group, and returns when this instance has left it or lost its place. */
  static void run(GroupThread thread, GroupKeys keys, Duration ttl, PartitionCalls.Target target) {
    // An instance that has to wait for others to leave does so without writes.
    keys.checkAgreement(
        thread.await(thread.client.kv().get(Get.prefix(keys.prefix()).limit(1))).kvs());
    thread.withLease(ttl, lease -> new GroupSession(thread, keys, lease, target).join());
  }

  private long now() {
    return thread.environment.nanoTime();
  }

  private void join() {
    TxnResult joined = thread.await(client.kv().commit(keys.join(lease.id())));
    if (!joined.succeeded() && !joined.txn(0).succeeded()) {
      keys.checkAgreement(thread.await(client.kv().get(Get.prefix(keys.prefix()))).kvs());
      return;
    }
    thread.reporter.succeeded();
    cache = KeyRangeCache.follow(client, KeyRange.prefix(keys.prefix()));
    try {
      thread.joined(this);
      cache.listen(table);
      cache.listen((key, before, after) -> wake());
      Recovery.whenDone(cache.ended(), (closed, failure) -> distrust(failure), this::distrust);
      Consumer<Throwable> abort = any -> calls.abortAll();
      Recovery.whenDone(lease.lost(), (reason, ended) -> abort.accept(reason), abort);
      takePart(cache.awaitRevision(joined.revision()).toCompletableFuture());
    } finally {
      Recovery.run(stopAll, this);
      left = true;
      Recovery.run(closeCache, cache);
    }
  }

  private void stopAll() {
    claims.values().forEach(PartitionClaim::surrender);
    calls.advance(claims.values());
    while (claims.values().stream().anyMatch(PartitionClaim::isStarted)) {
      thread.wakeup.park(RESEND_NANOS);
      calls.advance(claims.values());
    }
  }

  /** For any thread. */
  boolean isCalledByWork() {
    return calls.includeCurrentThread();
  }

  /** For any thread; empty unless this instance is in touch with the group. */
  Optional<GroupStatus> status() {
    try {
      return loaded && !left && !isOver()
          ? GroupStatus.of(keys.name(), cache.snapshot().values())
          : Optional.empty();
    } catch (IllegalStateException | BalsaException cacheHasJustEnded) {
      return Optional.empty();
    }
  }

  /** For any thread. */
  List<Integer> owned() {
    return left || isOver()
        ? List.of()
        : List.copyOf(table.planFor(lease.id(), Set.of()).owned().keySet());
  }

  private void distrust(Throwable reason) {
    tableFailure = reason;
    wake();
  }

  /** For any thread. */
  private void wake() {
    if (isOver()) {
      abort();
    } else {
      thread.wakeup.wake();
    }
  }

  /** For any thread; interrupts the work, even if it is cleaning up. */
  void abort() {
    calls.abortAll();
  }

  private boolean isOver() {
    return lease.lost().isDone()
        || tableFailure != null
        || restores != client.restoresDetected()
        || client.isClosed();
  }

  private void takePart(CompletableFuture<?> loading) {
    thread.wakeup.wakeAfter(loading);
    while (!isOver() && (loading.isDone() ? step() : !thread.isClosing())) {
      audit();
      thread.wakeup.park(RESEND_NANOS);
    }
    if (tableFailure != null) {
      throw new CompletionException(tableFailure);
    } else if (!thread.isClosing()) {
      thread.reporter.logLoss(
          Level.WARNING, "has lost its lease or its key here, and joins again", null);
    }
  }

  /** Moves towards this instance's share. Returns false when it has left and stopped everything. */
  private boolean step() {
    // Before the plan is made, because a plan from before the last write would repeat it.
    boolean mayWrite = hasWritten();
    long checksum = table.checksum();
    loaded = true;
    claims.values().forEach(PartitionClaim::update);
    Set<Integer> failing = failures.persistent(claims.keySet());
    Set<Integer> idle = new TreeSet<>(failing);
    idle.removeIf(number -> claims.containsKey(number) && claims.get(number).isWorking());
    GroupTable.Plan plan = cache.betweenRevisions(() -> table.planFor(lease.id(), idle));
    boolean leaving = thread.isClosing() || !plan.named() || (plan.joinedAt() == 0 && !hasStoodBy);
    updateClaims(plan.owned());
    if (leaving || plan.joinedAt() > 0) {
      surrenderSurplus(leaving ? 0 : plan.share());
    } else {
      claims.values().stream().filter(each -> !each.isWorking()).forEach(PartitionClaim::surrender);
    }
    calls.advance(claims.values());
    if (leaving && claims.values().stream().noneMatch(PartitionClaim::isStarted)) {
      return false;
    }
    List<Txn> changes = changes(plan, leaving, failing);
    if (mayWrite && changes.isEmpty()) {
      reportSuccess();
    } else if (mayWrite && (checksum != sentChecksum || now() - resendNanos >= 0)) {
      sentChecksum = checksum;
      write(changes);
    }
    return true;
  }

  /** A claim that a stray key defeats looks like one that another instance has won. */
  private void reportSuccess() {
    table
        .stray()
        .map(keys::strayKey)
        .or(this::tooOldInstance)
        .ifPresentOrElse(thread.reporter::failed, thread.reporter::succeeded);
  }

  private Optional<IllegalStateException> tooOldInstance() {
    return cache
        .betweenRevisions(table::unnamed)
        .filter(other -> other != lease.id())
        .map(other -> RecipeRules.tooOld("group " + keys.name(), other));
  }

  /** A partition whose key has changed is claimed anew once its old work has ended. */
  private void updateClaims(NavigableMap<Integer, Long> owned) {
    for (PartitionClaim claim : List.copyOf(claims.values())) {
      if (owned.getOrDefault(claim.number, 0L) != claim.fence) {
        claim.surrender();
        if (!claim.isStarted()) {
          claims.remove(claim.number);
        }
      }
    }
    owned.forEach(
        (number, fence) -> claims.computeIfAbsent(number, any -> newClaim(number, fence)));
  }

  private PartitionClaim newClaim(int number, long fence) {
    return new PartitionClaim(
        number,
        fence,
        keys.held(number, lease.id(), fence),
        () -> table.isOwner(number, lease.id(), fence) && !isOver() && lease.isAlive(),
        calls,
        failures);
  }

  /** Gives up what exceeds the share, preferably partitions that do not run. */
  private void surrenderSurplus(int share) {
    List<PartitionClaim> kept =
        claims.descendingMap().values().stream()
            .filter(claim -> !claim.isSurrendered())
            .sorted(Comparator.comparing(PartitionClaim::isWorking))
            .toList();
    kept.subList(0, Math.max(0, kept.size() - share)).forEach(PartitionClaim::surrender);
  }

  /** Deletions go first and alone, because a full store would refuse them along with puts. */
  private List<Txn> changes(GroupTable.Plan plan, boolean leaving, Set<Integer> failing) {
    long id = lease.id();
    List<Txn> changes = new ArrayList<>();
    if (leaving && (plan.joinedAt() > 0 || plan.named())) {
      changes.add(keys.leave(id));
    } else if (plan.joinedAt() > 0 && plan.substitute() != 0) {
      hasStoodBy = true;
      failures.standBy(plan.joinedAt());
      changes.add(keys.standBy(id, plan.joinedAt(), plan.substitute()));
    }
    claims.values().stream()
        .filter(claim -> claim.isSurrendered() && !claim.isStarted())
        .limit(BATCH_SIZE)
        .forEach(claim -> changes.add(keys.release(claim.number, id, claim.fence)));
    if (!changes.isEmpty() || leaving) {
      return changes;
    }
    Stream<Txn> rejoin =
        plan.joinedAt() == 0 && plan.substitute() == 0 ? Stream.of(keys.rejoin(id)) : Stream.of();
    return Stream.of(
            plan.failed().stream()
                .filter(number -> !failing.contains(number))
                .map(number -> keys.clearFailed(number, id)),
            rejoin,
            plan.toClaim().stream().map(number -> keys.claim(number, id)),
            failing.stream()
                .filter(number -> !plan.failed().contains(number))
                .map(number -> keys.markFailed(number, id)))
        .flatMap(some -> some.limit(BATCH_SIZE))
        .limit(BATCH_SIZE)
        .toList();
  }

  private void write(List<Txn> changes) {
    resendNanos = now() + RESEND_NANOS;
    writing =
        client
            .kv()
            .commit(Txn.of(changes.toArray(Op[]::new)).idempotent())
            .thenCompose(
                result ->
                    result.results().stream().anyMatch(each -> ((TxnResult) each).succeeded())
                        ? cache.awaitRevision(result.revision())
                        : CompletableFuture.completedFuture(null));
    thread.wakeup.wakeAfter(writing);
  }

  /** Returns whether no write is under way, and reports the outcome of the last one. */
  private boolean hasWritten() {
    if (writing != null && writing.isDone()) {
      try {
        writing.join();
        reportSuccess();
      } catch (CompletionException e) {
        if (e.getCause() instanceof NotAllowedException) {
          throw e; // an instance that cannot claim its share must leave it to the others
        }
        thread.reporter.failed(e);
      }
      writing = null;
    }
    return writing == null;
  }

  /**
   * Compares the table with the store now and then. A restore that the client did not notice would
   * otherwise leave it wrong for ever. A table that merely lags does not differ twice in the same
   * way.
   */
  private void audit() {
    if (now() - auditNanos < 0) {
      return;
    }
    auditNanos = now() + AUDIT_NANOS;
    Recovery.whenDone(
        client.kv().get(Get.prefix(keys.prefix())),
        (found, failure) -> {
          if (failure == null) {
            List<Long> sums = List.of(GroupTable.checksumOf(found.kvs()), table.checksum());
            if (!sums.get(0).equals(sums.get(1)) && sums.equals(audited)) {
              distrust(new IllegalStateException("the cache of the group differs from the store"));
            }
            audited = sums;
          } else if (failure instanceof NotAllowedException) { // the lease tells of an outage
            distrust(failure);
          }
        },
        this::distrust);
  }
}
