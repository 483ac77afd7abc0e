package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.env.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A read of any number of keys at one revision, in as many transactions as the server needs. The
 * first one settles the revision, so the others need not wait for each other.
 *
 * @param <T> the type of the result
 */
final class MultiGet<T> {

  /** Reads some keys in one transaction, at a revision or at the current one for 0. */
  interface Reader {
    Reply<TxnResult> read(List<Bytes> keys, long revision);
  }

  /** The servers' default limit. */
  private static final int MAX_OPS = 128;

  private static final int MAX_IN_FLIGHT = 16;

  /** Large responses gain nothing by sharing the link, and would time out on a slow one. */
  private static final int MAX_BYTES_IN_FLIGHT = 1 << 20;

  private final Reader reader;
  private final List<Bytes> keys;
  private final Function<List<KeyValue>, T> result;
  private final ReplyChain<T> chain = new ReplyChain<>();
  private final List<KeyValue> found = new ArrayList<>();
  private int keysAtOnce = MAX_OPS;

  private MultiGet(Reader reader, List<Bytes> keys, Function<List<KeyValue>, T> result) {
    this.reader = reader;
    this.keys = keys;
    this.result = result;
  }

  /** Reads the keys, and passes those that exist to the function, in the same order. */
  static <T> Reply<T> read(
      Calls calls, Reader reader, List<Bytes> keys, Function<List<KeyValue>, T> result) {
    MultiGet<T> get = new MultiGet<>(reader, keys, result);
    get.chain.reply().readsOnly();
    get.chain.reply().completesIn(calls.context());
    get.readFrom(0, 0, 1);
    return get.chain.reply();
  }

  private void readFrom(int start, long revision, int transactions) {
    if (start == keys.size()) {
      chain.complete(result.apply(found));
      return;
    }
    List<Bytes> gets =
        keys.subList(start, Math.min(keys.size(), start + transactions * keysAtOnce));
    List<Reply<TxnResult>> replies = new ArrayList<>();
    chain.step(
        () -> send(gets, revision, replies),
        _ -> {
          int before = found.size();
          for (Reply<TxnResult> reply : replies) {
            reply.join().results().forEach(each -> found.addAll(((GetResult) each).kvs()));
          }
          long bytes =
              found.subList(before, found.size()).stream().mapToLong(Pager::bytesOf).sum() + 1;
          readFrom(
              start + gets.size(),
              revision == 0 ? replies.getFirst().join().revision() : revision,
              Math.clamp((long) MAX_BYTES_IN_FLIGHT * transactions / bytes, 1, MAX_IN_FLIGHT));
        },
        failure -> {
          if (Math.min(gets.size(), keysAtOnce) > 1 && ServerError.TOO_MANY_OPS.is(failure)) {
            keysAtOnce = Math.min(gets.size(), keysAtOnce) / 2;
            readFrom(start, revision, 1);
          } else if (failure instanceof CompactedException) {
            found.clear();
            readFrom(0, 0, 1);
          } else {
            chain.fail(failure);
          }
        });
  }

  /** Sends the transactions for some keys. The result completes when all of their replies have. */
  private Reply<Void> send(List<Bytes> gets, long revision, List<Reply<TxnResult>> replies) {
    for (int i = 0; i < gets.size(); i += keysAtOnce) {
      replies.add(reader.read(gets.subList(i, Math.min(gets.size(), i + keysAtOnce)), revision));
    }
    Reply<Void> all = new Reply<>();
    all.onCancel(() -> replies.forEach(each -> each.cancel(true)));
    Recovery.whenDone(
        CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new)),
        all::settle,
        all::completeExceptionally);
    return all;
  }
}
