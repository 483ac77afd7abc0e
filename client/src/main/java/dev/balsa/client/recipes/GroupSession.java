package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Lease;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Op;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.Recovery;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An instance's part in a partition group under one lease. It learns what it owns from the cache
 * alone, never from a response, so a request with an unknown outcome needs no special care. Once it
 * has joined, it waits for no request, so that a lost partition is stopped at once. Used only by
 * the group's thread.
 */
final class GroupSession {

  /** Well below the 128 operations that servers allow in a transaction by default. */
  private static final int BATCH_SIZE = 50;

  /** For how long the listener is called before the stopped partitions are released. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long AUDIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final RecipeThread thread;
  private final BalsaClient client;
  private final GroupKeys keys;
  private final Lease lease;
  private final PartitionGroup.Listener listener;
  private final GroupTable table;
  private final long restores;
  private final NavigableMap<Integer, PartitionClaim> claims = new TreeMap<>();
  private final Consumer<GroupSession> stopAll = GroupSession::stopAll;
  private final Consumer<KeyRangeCache> closeCache = KeyRangeCache::close;

  private KeyRangeCache cache;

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
      RecipeThread thread, GroupKeys keys, Lease lease, PartitionGroup.Listener listener) {
    this.thread = thread;
    this.keys = keys;
    this.lease = lease;
    this.listener = listener;
    client = thread.client;
    table = new GroupTable(keys);
    restores = client.restoresDetected();
    resendNanos = now();
    auditNanos = now() + AUDIT_NANOS;
  }

  /** Joins the group, and returns when this instance has left it or lost its place. */
  static void run(
      RecipeThread thread, GroupKeys keys, Duration ttl, PartitionGroup.Listener listener) {
    // An instance that has to wait for others to leave does so without writes.
    keys.checkAgreement(
        thread.await(thread.client.kv().get(Get.prefix(keys.prefix()).limit(1))).kvs());
    thread.withLease(ttl, lease -> new GroupSession(thread, keys, lease, listener).join());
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
    thread.succeeded();
    cache = KeyRangeCache.follow(client, KeyRange.prefix(keys.prefix()));
    try {
      cache.listen(table);
      cache.listen((key, before, after) -> thread.wake());
      Recovery.whenDone(cache.ended(), (closed, failure) -> distrust(failure), this::distrust);
      thread.wakeAfter(lease.lost());
      takePart(cache.awaitRevision(joined.revision()).toCompletableFuture());
    } finally {
      Recovery.run(stopAll, this);
      Recovery.run(closeCache, cache);
    }
  }

  private void stopAll() {
    claims.values().forEach(PartitionClaim::stop);
  }

  private void distrust(Throwable reason) {
    tableFailure = reason;
    thread.wake();
  }

  private boolean isOver() {
    return lease.lost().isDone()
        || tableFailure != null
        || restores != client.restoresDetected()
        || client.isClosed();
  }

  private void takePart(CompletableFuture<?> loaded) {
    thread.wakeAfter(loaded);
    while (!isOver() && (loaded.isDone() ? step() : !thread.isClosing())) {
      audit();
      thread.park(RESEND_NANOS);
    }
    if (tableFailure != null) {
      throw new CompletionException(tableFailure);
    } else if (!thread.isClosing()) {
      thread.log(Level.WARNING, "has lost its lease or its key here, and joins again", null);
    }
  }

  /** Moves towards this instance's share. Returns false when it has left and stopped everything. */
  private boolean step() {
    // Before the plan is made, because a plan from before the last write would repeat it.
    boolean mayWrite = hasWritten();
    long checksum = table.checksum();
    GroupTable.Plan plan = table.planFor(lease.id());
    boolean leaving = thread.isClosing() || !plan.joined();
    updateClaims(plan.owned());
    callListener(leaving ? 0 : plan.share());
    if (leaving && claims.values().stream().noneMatch(PartitionClaim::isStarted)) {
      return false;
    }
    List<Txn> changes = changes(plan, leaving);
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
    table.stray().map(keys::strayKey).ifPresentOrElse(thread::failed, thread::succeeded);
  }

  private void updateClaims(NavigableMap<Integer, Long> owned) {
    for (PartitionClaim claim : List.copyOf(claims.values())) {
      if (owned.getOrDefault(claim.number, 0L) != claim.fence) {
        claim.stop();
        claims.remove(claim.number);
      } else if (claim.isLost()) {
        claim.stop();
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
        thread,
        listener);
  }

  /**
   * Gives up what exceeds the share, preferably partitions that do not run, and starts the rest.
   */
  private void callListener(int share) {
    List<PartitionClaim> kept =
        claims.descendingMap().values().stream()
            .filter(claim -> !claim.isSurrendered())
            .sorted(Comparator.comparing(PartitionClaim::isStarted))
            .toList();
    int surplus = kept.size() - share;
    long end = now() + SLICE_NANOS;
    for (PartitionClaim claim : kept) {
      if (surplus-- > 0) {
        claim.surrender();
      } else if (!thread.isClosing()) {
        claim.startIfDue(this::isOver);
      }
      if (now() - end > 0) {
        thread.wake();
        return;
      }
    }
  }

  private List<Txn> changes(GroupTable.Plan plan, boolean leaving) {
    List<Txn> changes = new ArrayList<>();
    if (leaving && plan.joined()) {
      changes.add(keys.leave(lease.id()));
    }
    claims.values().stream()
        .filter(PartitionClaim::isSurrendered)
        .limit(BATCH_SIZE)
        .forEach(claim -> changes.add(keys.release(claim.number, lease.id(), claim.fence)));
    if (changes.isEmpty() && !leaving) { // a full store would refuse releases along with claims
      plan.toClaim().stream()
          .limit(BATCH_SIZE)
          .forEach(number -> changes.add(keys.claim(number, lease.id())));
    }
    return changes;
  }

  private void write(List<Txn> changes) {
    resendNanos = now() + RESEND_NANOS;
    writing =
        send(() -> client.kv().commit(Txn.of(changes.toArray(Op[]::new)).idempotent()))
            .thenCompose(
                result ->
                    result.results().stream().anyMatch(each -> ((TxnResult) each).succeeded())
                        ? cache.awaitRevision(result.revision())
                        : CompletableFuture.completedFuture(null));
    thread.wakeAfter(writing);
  }

  /** A busy client may refuse a request, which is no reason to stop the partitions. */
  private static <T> CompletableFuture<T> send(Supplier<Reply<T>> request) {
    try {
      return request.get();
    } catch (RetryLaterException e) {
      return CompletableFuture.failedFuture(e);
    }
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
        thread.failed(e);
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
        send(() -> client.kv().get(Get.prefix(keys.prefix()))),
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
