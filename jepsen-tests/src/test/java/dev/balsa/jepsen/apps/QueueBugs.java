package dev.balsa.jepsen.apps;

import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnResponse;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/** The plants of {@link ClientBug} that make a work queue misbehave. */
final class QueueBugs {

  private QueueBugs() {}

  /** A claim does not find the value of its task, so the worker drops the task. */
  static Plant valueMissed() {
    return reads(TaskLedger.VALUES, _ -> List.of());
  }

  /** A worker sees only the newest of all, and takes back tasks that the others still run. */
  static Plant workersUnseen() {
    return reads(
        TaskLedger.WORKERS,
        all ->
            all.stream().max(Comparator.comparingLong(KeyValue::getModRevision)).stream().toList());
  }

  /** The first task of a group is overlooked if others wait behind it. */
  static Plant headOverlooked() {
    return reads(
        TaskLedger.KEYS + "state/groups/",
        all -> all.size() > 1 ? all.subList(1, all.size()) : all);
  }

  /** Changes what is read below a prefix, also within transactions. */
  private static Plant reads(String prefix, UnaryOperator<List<KeyValue>> change) {
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        return switch (real) {
          case RangeResponse range -> changed(range);
          case TxnResponse txn -> changed(txn);
          default -> real;
        };
      }

      private RangeResponse changed(RangeResponse real) {
        return real.getKvsCount() > 0 && real.getKvs(0).getKey().toStringUtf8().startsWith(prefix)
            ? real.toBuilder().clearKvs().addAllKvs(change.apply(real.getKvsList())).build()
            : real;
      }

      private TxnResponse changed(TxnResponse real) {
        TxnResponse.Builder txn = real.toBuilder();
        for (ResponseOp.Builder op : txn.getResponsesBuilderList()) {
          if (op.hasResponseRange()) {
            op.setResponseRange(changed(op.getResponseRange()));
          } else if (op.hasResponseTxn()) {
            op.setResponseTxn(changed(op.getResponseTxn()));
          }
        }
        return txn.build();
      }
    };
  }
}
