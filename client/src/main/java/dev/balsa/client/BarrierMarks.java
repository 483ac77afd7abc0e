package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The keys that tell a barrier that was lifted from one whose holder has died. Each holder has a
 * mark, {@code <name>/#unfinished/<fence>}, until it lifts the barrier. A mark has no lease, so it
 * outlasts its holder, and is no key of the barrier's queue.
 */
record BarrierMarks(QueueWatches queues, String name) {

  /** Fewer than the operations that a transaction may have. */
  private static final int MAX_READ = 100;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private String prefix() {
    return name + "/#unfinished/";
  }

  private Bytes markOf(long fence) {
    return Bytes.of(prefix() + fence);
  }

  /** Returns the read of the marks. */
  Get all() {
    return Get.prefix(prefix()).keysOnly().limit(MAX_READ);
  }

  /** Puts the mark of a new holder, and returns the marks of those that have died. */
  CompletableFuture<List<Bytes>> put(HeldLock holder) {
    Bytes own = markOf(holder.fence());
    return whileHeld(holder, List.of(all(), Put.of(own, Bytes.EMPTY)))
        .thenCompose(
            result ->
                result.get(0).kvs().isEmpty()
                    ? Reply.of(List.of())
                    : withoutHolder(result.get(0).kvs()));
  }

  private CompletableFuture<List<Bytes>> withoutHolder(List<KeyValue> marks) {
    return QueueKeys.all(queues.kv, Bytes.of(name + "/"), null, false)
        .thenApply(
            holders -> {
              Set<Bytes> live =
                  holders.kvs().stream()
                      .map(each -> markOf(each.createRevision()))
                      .collect(Collectors.toSet());
              return marks.stream().map(KeyValue::key).filter(key -> !live.contains(key)).toList();
            });
  }

  /** Deletes the marks of dead holders, for which that of the new holder stands from now on. */
  CompletableFuture<?> takeOver(HeldLock holder, List<Bytes> abandoned) {
    return abandoned.isEmpty()
        ? Reply.of(null)
        : whileHeld(holder, abandoned.stream().<Op>map(Delete::key).toList());
  }

  /** Deletes a holder's mark, and keeps trying while it holds the barrier. */
  Reply<Void> remove(HeldLock holder) {
    Reply<Void> over = new Reply<>();
    remove(holder, over);
    return over;
  }

  private void remove(HeldLock holder, Reply<Void> over) {
    Consumer<Throwable> giveUp = thrown -> over.completeExceptionally(Failures.toException(thrown));
    Recovery.whenDone(
        whileHeld(holder, List.of(Delete.key(markOf(holder.fence())))),
        (done, failure) -> {
          Throwable reason = failure == null ? null : Reply.reason(failure);
          boolean temporary =
              reason instanceof OutcomeUnknownException
                  || Failures.isTemporary(reason, queues.engine);
          if (temporary && holder.isHeld()) {
            queues.engine.pause(
                RETRY_NANOS, () -> Recovery.guard(again -> remove(again, over), holder, giveUp));
          } else {
            over.settle(null, reason);
          }
        },
        giveUp);
  }

  private CompletableFuture<TxnResult> whileHeld(HeldLock holder, List<Op> operations) {
    Reply<TxnResult> commit =
        queues.kv.commit(Txn.when(holder.held()).then(operations.toArray(Op[]::new)).idempotent());
    return commit.thenApply(
        result -> {
          if (!result.succeeded()) {
            throw new LeaseLostException("the hold of the barrier " + name + " was lost", null);
          }
          return result;
        });
  }

  /** Returns the failure of a wait that has found a mark, but no holder. */
  LeaseLostException abandoned() {
    return new LeaseLostException(
        "the holder of the barrier "
            + name
            + " has died or lost its lease before it lifted the barrier, or has closed its hold without"
            + " calling lift, so its work may be unfinished: hold the barrier again, finish the work"
            + " and lift it, or delete the"
            + " keys with the prefix "
            + prefix(),
        null);
  }
}
