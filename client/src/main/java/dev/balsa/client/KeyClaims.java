package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.ExpiringWrite.ExpiringKey;
import dev.balsa.client.engine.restore.RestoreDetector.Position;
import dev.balsa.client.engine.threads.CallbackExecutor;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates keys that are absent, and finds out whether a call has won even if its response is lost.
 * Thread-safe.
 *
 * <p>A write ID tells that. Without one, the lease identifies the winner, because rivals may put
 * the same value: no lease is used for more than one call with a key. A key that expires needs a
 * lease anyway, so it always takes that way.
 */
final class KeyClaims {

  /** If the client dies before it has detached a lasting key, the key stays all the same. */
  private static final Duration LASTING = Duration.ofDays(36_500);

  private final Calls calls;
  private final Kv kv;
  private final Watches watches;
  private final ExpiryLeasePool leases;

  /**
   * The hash codes of recent lasting keys. A repeated call usually finds its key, which a read
   * tells without a commit. This is only a hint, so it needs no monitor.
   */
  private final int[] recent = new int[256];

  KeyClaims(Calls calls, Kv kv, Watches watches) {
    this.calls = calls;
    this.kv = kv;
    this.watches = watches;
    leases = new ExpiryLeasePool(calls, true);
  }

  /** Creates a key that expires. */
  Reply<Boolean> create(Bytes key, Bytes value, long ttlSeconds) {
    if (!leases.hasUsed(key, ttlSeconds)) {
      return claimShared(key, value, ttlSeconds);
    }
    // A repetition would need a new lease, and usually finds the key.
    ReplyChain<Boolean> chain = newWrite(key);
    ifAbsent(
        chain, key, () -> chain.step(() -> claimShared(key, value, ttlSeconds), chain::complete));
    return chain.reply();
  }

  private Reply<Boolean> claimShared(Bytes key, Bytes value, long ttlSeconds) {
    return ExpiringWrite.send(
        calls,
        leases,
        List.of(new ExpiringKey(key, ttlSeconds)),
        key.size() + value.size(),
        lease -> claim(key, value, lease.get(0), kv::commitAtOnce, () -> {}));
  }

  /** Creates a key that lasts. */
  Reply<Boolean> create(Bytes key, Bytes value) {
    ReplyChain<Boolean> chain = newWrite(key);
    chain.reply().direct(calls.immediateReplies());
    int place = Math.floorMod(key.hashCode(), recent.length);
    if (recent[place] == key.hashCode()) {
      ifAbsent(chain, key, () -> createWithId(chain, key, value));
    } else {
      recent[place] = key.hashCode();
      createWithId(chain, key, value);
    }
    return chain.reply();
  }

  private void createWithId(ReplyChain<Boolean> chain, Bytes key, Bytes value) {
    Reply<Boolean> reply = chain.reply();
    int depth = CallbackExecutor.depthHere();
    chain.step(
        () -> kv.commitWithId(creation(Put.of(key, value), key)),
        result -> reply.handOver(() -> chain.complete(result.succeeded()), calls.context(), depth),
        failure -> {
          if (failure instanceof InvalidRequestException) { // such as for lack of a write ID
            ifAbsent(chain, key, () -> grant(chain, key, value));
          } else if (failure instanceof NotAllowedException
              || failure instanceof RetryLaterException) {
            // An existing key needs neither the permission to write nor space.
            ifAbsent(chain, key, () -> chain.fail(failure));
          } else {
            chain.fail(failure);
          }
        });
  }

  private static Txn creation(Put put, Bytes key) {
    return Txn.when(Compare.createRevision(KeyRange.key(key)).equalTo(0)).then(put);
  }

  private ReplyChain<Boolean> newWrite(Bytes key) {
    ReplyChain<Boolean> chain = new ReplyChain<>();
    chain.reply().completesIn(calls.context());
    chain.reply().logIfIgnored(calls.ignoredFailures(), key);
    calls.pendingWrites().add(chain.reply());
    return chain;
  }

  private void ifAbsent(ReplyChain<Boolean> chain, Bytes key, Runnable next) {
    chain.step(
        () -> kv.get(Get.key(key).keysOnly()),
        found -> {
          if (found.first().isPresent()) {
            chain.complete(false);
          } else {
            next.run();
          }
        });
  }

  /** The caller cannot cancel these steps, because the lease would then be left behind. */
  private void grant(ReplyChain<Boolean> outer, Bytes key, Bytes value) {
    ReplyChain<Boolean> chain = new ReplyChain<>();
    AtomicBoolean inDoubt = new AtomicBoolean();
    var unused = chain.reply().whenComplete(outer.reply()::settle);
    chain.step(
        () -> Leases.grantUnattended(calls, LASTING),
        lease ->
            chain.step(
                () -> claim(key, value, lease, kv::commit, () -> inDoubt.set(true)),
                won -> {
                  Runnable done = () -> chain.complete(won);
                  if (won) {
                    detach(chain, key, lease, done);
                  } else if (inDoubt.get()) {
                    stopLateAttempt(chain, lease, done);
                  } else {
                    revoke(chain, lease, done);
                  }
                },
                failure -> {
                  if (failure instanceof OutcomeUnknownException) {
                    chain.fail(failure); // revoking could delete a key that others have seen
                  } else {
                    revoke(chain, lease, () -> chain.fail(failure));
                  }
                }),
        failure -> chain.fail(ExpiringWrite.withoutEffect(failure)));
  }

  /** If this fails, the key keeps its lease, which outlasts every cluster. */
  private void detach(ReplyChain<Boolean> chain, Bytes key, long lease, Runnable done) {
    Txn detach =
        Txn.when(Compare.lease(KeyRange.key(key)).equalTo(lease))
            .then(Put.of(key, Bytes.EMPTY).keepingValue());
    chain.step(
        () -> kv.commit(detach.idempotent()),
        detached -> revoke(chain, lease, done),
        failure -> done.run());
  }

  /** An attempt that got no response can create the key for as long as its lease exists. */
  private void stopLateAttempt(ReplyChain<Boolean> chain, long lease, Runnable done) {
    chain.step(
        () -> Leases.revoke(calls, lease),
        revoked -> done.run(),
        failure -> {
          if (ServerError.LEASE_NOT_FOUND.is(failure)) {
            done.run();
          } else {
            chain.fail(unknown(failure));
          }
        });
  }

  /** If this fails, an empty lease is left. */
  private void revoke(ReplyChain<Boolean> chain, long lease, Runnable done) {
    chain.step(() -> Leases.revoke(calls, lease), revoked -> done.run(), failure -> done.run());
  }

  /**
   * @param onDoubt run if the first attempt gets no response, and so may still be under way
   */
  private Reply<Boolean> claim(
      Bytes key,
      Bytes value,
      long lease,
      Function<Txn, Reply<TxnResult>> commit,
      Runnable onDoubt) {
    Txn create = creation(Put.of(key, value).withLease(lease), key);
    Position before = calls.context().position();
    ReplyChain<Boolean> chain = new ReplyChain<>();
    chain.step(
        () -> commit.apply(create),
        result -> chain.complete(result.succeeded()),
        failure -> {
          if (failure instanceof OutcomeUnknownException) {
            onDoubt.run();
            repeat(chain, create, key, lease, before);
          } else {
            chain.fail(failure);
          }
        });
    return chain.reply();
  }

  /**
   * Repeats a claim whose outcome is unknown. This bypasses the request queue, whose places may all
   * be held by claims.
   *
   * @param before what the client had seen before the first attempt
   */
  private void repeat(
      ReplyChain<Boolean> chain, Txn create, Bytes key, long lease, Position before) {
    chain.step(
        () -> kv.commitAtOnce(create.orElse(Get.key(key)).idempotent()),
        result -> {
          Optional<KeyValue> found = result.succeeded() ? Optional.empty() : result.get(0).first();
          if (found.isEmpty() || found.get().lease() == lease) {
            chain.complete(true);
          } else if (calls.context().epoch() != before.epoch()) { // revisions prove nothing then
            chain.fail(
                new OutcomeUnknownException(
                    "a response was lost, and the cluster was restored or replaced", null));
          } else if (found.get().createRevision() <= before.revision()) {
            chain.complete(false);
          } else {
            chain.step(
                () -> hadLease(found.get(), lease, before.revision()),
                chain::complete,
                failure -> chain.fail(unknown(failure)));
          }
        },
        failure -> chain.fail(unknown(failure)));
  }

  /**
   * Finds out whether a key has had a lease since a revision. Only its history can tell, because
   * the key may have been changed since, or have expired and been won by a rival.
   */
  private Reply<Boolean> hadLease(KeyValue now, long lease, long since) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    Consumer<Throwable> fail = answer::completeExceptionally;
    WatchListener history =
        new WatchListener() {
          @Override
          public void onBatch(WatchBatch batch) {
            Recovery.guard(this::search, batch, fail);
          }

          private void search(WatchBatch batch) {
            boolean found = batch.events().stream().anyMatch(each -> each.kv().lease() == lease);
            if (found || batch.revision() >= now.createRevision()) {
              answer.complete(found);
            }
          }

          @Override
          public void onEnd(RuntimeException reason) {
            fail.accept(reason);
          }
        };
    Watcher watcher = watches.prepareShared(Watch.key(now.key()).fromRevision(since + 1), history);
    Reply<Boolean> had = new Reply<>();
    Runnable report =
        () -> {
          watcher.close();
          Recovery.whenDone(answer, had::settle, had::completeExceptionally);
        };
    // On a callback thread, because the caller's callbacks may block.
    Recovery.whenDone(
        answer,
        (result, failure) -> calls.context().execute(1, had, report),
        thrown -> calls.context().execute(1, had, report));
    calls
        .context()
        .pause(
            calls.context().settings().requestTimeout().toNanos(),
            () ->
                fail.accept(
                    new UnavailableException("no server sent the history of the key", null)));
    watches.start(watcher);
    return had;
  }

  private static OutcomeUnknownException unknown(Throwable failure) {
    return failure instanceof OutcomeUnknownException unknown
        ? unknown
        : new OutcomeUnknownException(
            "a response was lost, and the retry failed: " + failure.getMessage(), failure);
  }
}
