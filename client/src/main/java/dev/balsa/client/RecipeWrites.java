package dev.balsa.client;

import dev.balsa.client.env.SharedWrites;
import java.util.function.Supplier;

/** Hands the writes of the recipes to {@link KeyWrites}. */
record RecipeWrites(Calls calls, KeyWrites writes) implements SharedWrites {

  @Override
  public Reply<Boolean> submit(String key, int bytes, Supplier<?> txn) {
    return writes.submit(
        new QueuedWrite.Plain<>(
            calls,
            Bytes.of(key),
            bytes,
            () -> (Txn) txn.get(),
            (result, _) -> ((TxnResult) result).succeeded()));
  }

  @Override
  public Reply<TxnResult> commitInline(Object txn) {
    return writes.kv.commitInline((Txn) txn);
  }

  @Override
  public long newestRevision() {
    return calls.context().position().revision();
  }
}
