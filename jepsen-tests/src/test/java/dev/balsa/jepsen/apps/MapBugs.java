package dev.balsa.jepsen.apps;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.api.WatchResponse;
import io.grpc.ClientCall;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Planted bugs of a map. The first three touch only {@code compute}. */
final class MapBugs {
  private MapBugs() {}

  /** An update is written without its comparison, over that of another client. */
  static Plant updateLost() {
    return updates(TxnRequest.Builder::clearCompare);
  }

  /**
   * The client repeats an update that has succeeded, takes it for a conflict, and computes anew.
   */
  static Plant updateDoubled() {
    return new Plant() {
      private int successes;

      @Override
      <Q, A> ClientCall<Q, A> call(AppRun run, ClientCall<Q, A> real) {
        return new Tampering() {
          private boolean update;

          @Override
          Object request(Object request) {
            update = isUpdate(request);
            return update ? WriteBugs.withoutId(request) : request;
          }

          @Override
          Status status(Object response, Status status) {
            return update
                    && response instanceof TxnResponse txn
                    && txn.getSucceeded()
                    && ++successes % 8 == 0
                ? Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests")
                : status;
          }
        }.call(run, real);
      }
    };
  }

  /**
   * An update reads a key as it first was. A comparison corrects that, so only the updates that
   * change nothing or throw have a stale result.
   */
  static Plant resultStale() {
    Map<ByteString, RangeResponse> first = new HashMap<>();
    Supplier<Tampering> staleRead =
        () ->
            new Tampering() {
              private ByteString key;

              @Override
              Object request(Object real) {
                key = real instanceof RangeRequest range ? range.getKey() : null;
                return real;
              }

              @Override
              Object response(AppRun run, Object real) {
                return real instanceof RangeResponse now && now.getKvsCount() > 0
                    ? first.computeIfAbsent(key, any -> now).toBuilder()
                        .setHeader(now.getHeader())
                        .build()
                    : real;
              }
            };
    return new Plant() {
      @Override
      <Q, A> ClientCall<Q, A> call(AppRun run, ClientCall<Q, A> real) {
        return isInUpdate() ? staleRead.get().call(run, real) : real;
      }
    };
  }

  /** Only the caller tells the read of an update from that of a {@code get}. */
  private static boolean isInUpdate() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(it -> it.getClassName().endsWith(".UpdateRound")));
  }

  /** An update detaches its key from the lease. */
  static Plant ttlDropped() {
    return updates(
        txn -> {
          if (txn.getSuccess(0).hasRequestPut()) {
            txn.getSuccessBuilder(0).getRequestPutBuilder().clearIgnoreLease();
          }
          return txn;
        });
  }

  /** A cache misses some changes, and takes a later one for a sign that it is up to date. */
  static Plant eventsSkipped() {
    return new Tampering() {
      private int batches;

      @Override
      Object response(AppRun run, Object real) {
        boolean events = real instanceof WatchResponse watch && watch.getEventsCount() > 0;
        return events && run.hasFaults() && ++batches % 8 == 0 ? null : real;
      }
    };
  }

  /** Some transactions are executed, but reported as refused. */
  static Plant executedButRefused() {
    return new Tampering() {
      private int transactions;

      @Override
      Status status(Object response, Status real) {
        return response instanceof TxnResponse && ++transactions % 8 == 0
            ? Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied")
            : real;
      }
    };
  }

  private static Plant updates(UnaryOperator<TxnRequest.Builder> change) {
    return new Tampering() {
      @Override
      Object request(Object real) {
        return isUpdate(real) ? change.apply(((TxnRequest) real).toBuilder()).build() : real;
      }
    };
  }

  /** Whether a request is a compare-and-set that shares its transaction with no other key. */
  private static boolean isUpdate(Object request) {
    return request instanceof TxnRequest txn
        && txn.getCompareList().stream().map(Compare::getKey).distinct().count() == 1
        && txn.getCompare(0).getTarget() == Compare.CompareTarget.MOD;
  }
}
