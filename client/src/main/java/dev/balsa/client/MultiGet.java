package dev.balsa.client;

import dev.balsa.api.ServerError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A read of any number of keys at one revision, in as many transactions as the server needs.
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
    get.readFrom(0, 0);
    return get.chain.reply();
  }

  private void readFrom(int start, long revision) {
    if (start == keys.size()) {
      chain.complete(result.apply(found));
      return;
    }
    List<Bytes> gets = keys.subList(start, Math.min(keys.size(), start + keysAtOnce));
    chain.step(
        () -> reader.read(gets, revision),
        read -> {
          read.results().forEach(each -> found.addAll(((GetResult) each).kvs()));
          readFrom(start + gets.size(), revision == 0 ? read.revision() : revision);
        },
        failure -> {
          if (gets.size() > 1 && ServerError.TOO_MANY_OPS.is(failure)) {
            keysAtOnce = gets.size() / 2;
            readFrom(start, revision);
          } else if (failure instanceof CompactedException) {
            found.clear();
            readFrom(0, 0);
          } else {
            chain.fail(failure);
          }
        });
  }
}
