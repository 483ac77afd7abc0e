package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Makes one reply of those of several writes. */
final class AllWrites {

  /** One of the writes. */
  interface Part {
    Bytes key();

    Reply<?> reply();
  }

  private AllWrites() {}

  /** The reply completes when all writes have ended, and cancelling it cancels them. */
  static Reply<@Nullable Void> of(List<? extends Part> writes, Calls calls) {
    Reply<Void> all = new Reply<>();
    all.completesIn(calls.context());
    all.logIfIgnored(calls.ignoredFailures(), writes.isEmpty() ? Bytes.EMPTY : writes.get(0).key());
    writes.forEach(each -> each.reply().partOf(all));
    all.onCancel(() -> writes.forEach(each -> each.reply().cancel(true)));
    Recovery.whenDone(
        CompletableFuture.allOf(
            writes.stream().map(each -> each.reply()).toArray(CompletableFuture<?>[]::new)),
        (none, failure) -> {
          all.settle(null, failure == null ? null : failureOf(writes));
          all.onCancel(null); // so that a reply that is kept does not keep the values
        },
        all::completeExceptionally);
    return all;
  }

  /** An exception that promises "no effect" is passed on only if that holds for every write. */
  private static Throwable failureOf(List<? extends Part> writes) {
    List<? extends Part> failed =
        writes.stream().filter(each -> each.reply().isCompletedExceptionally()).toList();
    Throwable first = reason(failed.get(0));
    if (failed.size() == writes.size()
        && failed.stream().allMatch(each -> reason(each).getClass() == first.getClass())) {
      return first;
    }
    return new OutcomeUnknownException(
        "%d of %d records have failed, and the others are stored; the first is %s: %s"
            .formatted(failed.size(), writes.size(), failed.get(0).key(), first.getMessage()),
        first);
  }

  private static Throwable reason(Part failed) {
    return failed.reply().handle((result, failure) -> Reply.reason(failure)).getNow(null);
  }
}
