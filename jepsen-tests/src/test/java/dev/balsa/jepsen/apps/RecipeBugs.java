package dev.balsa.jepsen.apps;

import com.google.protobuf.ByteString;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.api.WatchResponse;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** The plants of {@link ClientBug} that make jobs and partition groups misbehave. */
final class RecipeBugs {

  private static final Pattern TIME = Pattern.compile("[-\\d]+T[\\d:.]+Z");

  private RecipeBugs() {}

  /** Changes the keys whose names contain a text, in reads and in events. */
  private static Plant keys(String part, Consumer<KeyValue.Builder> change) {
    Consumer<KeyValue.Builder> ifNamed =
        kv -> {
          if (kv.getKey().toStringUtf8().contains(part)) {
            change.accept(kv);
          }
        };
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        if (real instanceof RangeResponse range) {
          RangeResponse.Builder changed = range.toBuilder();
          changed.getKvsBuilderList().forEach(ifNamed);
          return changed.build();
        } else if (real instanceof TxnResponse txn) {
          TxnResponse.Builder changed = txn.toBuilder();
          changed.getResponsesBuilderList().stream()
              .filter(each -> each.hasResponseRange())
              .forEach(each -> each.getResponseRangeBuilder().getKvsBuilderList().forEach(ifNamed));
          return changed.build();
        } else if (real instanceof WatchResponse watch) {
          WatchResponse.Builder changed = watch.toBuilder();
          changed.getEventsBuilderList().forEach(event -> ifNamed.accept(event.getKvBuilder()));
          return changed.build();
        }
        return real;
      }
    };
  }

  private static Plant records(UnaryOperator<String> change) {
    return keys(
        "/record",
        kv -> kv.setValue(ByteString.copyFromUtf8(change.apply(kv.getValue().toStringUtf8()))));
  }

  static Plant attemptsForgotten() {
    return records(text -> text.replaceAll("attempts=\\d+", "attempts=0"));
  }

  static Plant recordShifted(long seconds) {
    return records(
        text ->
            TIME.matcher(text)
                .replaceAll(time -> Instant.parse(time.group()).plusSeconds(seconds).toString()));
  }

  /** The youngest instances get the larger shares. */
  static Plant agesReversed() {
    return keys("/instances/", kv -> kv.setCreateRevision(1_000_000 - kv.getCreateRevision()));
  }

  static Plant numberUnchecked() {
    return new Tampering() {
      @Override
      Object request(Object real) {
        return real instanceof TxnRequest join && join.getFailureCount() > 0
            ? join.toBuilder().clearCompare().build()
            : real;
      }

      @Override
      Object response(AppRun run, Object real) {
        return real instanceof RangeResponse first && first.getMore()
            ? first.toBuilder().clearKvs().build()
            : real;
      }
    };
  }

  static Plant leasesDroppedWhenQuiet() {
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        return run.isQuiet() && real instanceof LeaseKeepAliveResponse renewal
            ? renewal.toBuilder().setTTL(0).build()
            : real;
      }
    };
  }
}
