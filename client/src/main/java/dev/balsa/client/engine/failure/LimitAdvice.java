package dev.balsa.client.engine.failure;

import com.google.protobuf.MessageLite;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Says what has exceeded a member's limit, and which flag sets it. Members use etcd's wording,
 * which has neither, so these texts follow theirs.
 */
final class LimitAdvice {

  /** Follows a text that has the size already. */
  static final String REQUEST_BYTES =
      ": send less at once, or raise the flag max-request-bytes (1.5 MiB by default) on every member";

  private LimitAdvice() {}

  static String ofQuota(long bytes) {
    return "; this member's quota is "
        + sizeText(bytes)
        + ": delete keys or compact the history, or raise the flag quota-backend-bytes on"
        + " every member";
  }

  static String ofSize(MessageLite request) {
    return "; it has " + request.getSerializedSize() + " bytes" + REQUEST_BYTES;
  }

  static String ofOperations(TxnRequest request) {
    return "; it counts as "
        + operations(request)
        + " operations or conditions: use fewer keys at once, or raise the flag max-txn-ops (128 by"
        + " default) on every member";
  }

  /** The lowest limit that admits a transaction: its longest list, plus the largest nested one. */
  private static int operations(TxnRequest txn) {
    int nested =
        Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .filter(RequestOp::hasRequestTxn)
            .mapToInt(each -> operations(each.getRequestTxn()))
            .max()
            .orElse(0);
    return nested
        + Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
  }

  private static String sizeText(long bytes) {
    int power = Math.min(3, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
    String number = String.format(Locale.ROOT, "%.1f", bytes / (double) (1L << (10 * power)));
    return number.replace(".0", "") + " " + List.of("bytes", "KiB", "MiB", "GiB").get(power);
  }
}
