package dev.balsa.client;

import dev.balsa.api.ClientError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A transaction that updates records with {@link SharedMap#putOp}. It reads them first, so that
 * each put keeps the fields that its class does not know.
 *
 * <p>The condition {@code unchanged} ensures that a put replaces what was read. For {@code exists},
 * another transaction around it does, and the read is repeated if that fails.
 */
final class MergingCommit {

  private final Calls calls;
  private final Txn txn;
  private final Txn reads;
  private final Function<Txn, Reply<TxnResult>> send;
  private final FunctionMonitor.Call call;
  private final ReplyChain<TxnResult> chain = new ReplyChain<>();
  private final long sinceNanos;

  /**
   * Prepares the commit.
   *
   * @param keys those of the records to update
   * @param send sends a transaction as it is
   */
  MergingCommit(
      Calls calls,
      Txn txn,
      Set<Bytes> keys,
      Function<Txn, Reply<TxnResult>> send,
      FunctionMonitor.Call call) {
    this.calls = calls;
    this.txn = txn;
    this.send = send;
    this.call = call;
    reads = Txn.of(keys.stream().map(Get::key).toArray(Op[]::new));
    sinceNanos = calls.context().nanoTime();
    chain.reply().completesIn(calls.context());
    chain.reply().logIfIgnored(calls.ignoredFailures(), keys.iterator().next());
  }

  Reply<TxnResult> start() {
    calls.pendingWrites().add(chain.reply());
    read();
    return chain.reply();
  }

  private void read() {
    chain.step(() -> send.apply(reads), this::write);
  }

  private void write(TxnResult read) {
    Map<Bytes, KeyValue> stored = new HashMap<>();
    read.results()
        .forEach(each -> ((GetResult) each).kvs().forEach(kv -> stored.put(kv.key(), kv)));
    List<Compare> asRead = new ArrayList<>();
    Txn merged =
        txn.withUpdates(
            (put, condition) -> {
              KeyValue old = stored.get(put.key());
              long revision = old == null ? 0 : old.modRevision();
              long required = condition.requiredModRevision();
              if (!put.merges()) {
                return put;
              } else if (required == 0 || required > read.revision()) {
                asRead.add(Compare.modRevision(KeyRange.key(put.key())).equalTo(revision));
              } else if (required != revision) {
                return put; // it will not run
              }
              return old == null ? put : call.run(put.key(), () -> put.mergedInto(old.value()));
            });
    if (asRead.isEmpty()) {
      chain.step(() -> send.apply(merged), chain::complete);
    } else {
      Txn outer = Txn.when(asRead.toArray(Compare[]::new)).then(merged);
      chain.step(() -> send.apply(txn.isIdempotent() ? outer.idempotent() : outer), this::unwrap);
    }
  }

  private void unwrap(TxnResult outer) {
    long timeoutNanos = calls.context().settings().requestTimeout().toNanos();
    if (outer.succeeded()) {
      TxnResult inner = outer.txn(0);
      chain.complete(new TxnResult(outer.header(), inner.succeeded(), inner.results()));
    } else if (calls.context().nanoTime() - sinceNanos < timeoutNanos) {
      read();
    } else {
      String text = "other writes keep changing the records of the transaction";
      chain.fail(new RetryLaterException(ClientError.TIMED_OUT.message(text), null));
    }
  }
}
