package dev.balsa.jepsen.apps;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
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

  /** The job's state looks like the key of a pause. */
  static Plant pauseImagined() {
    return keys("job/#job/state", kv -> kv.setKey(ByteString.copyFromUtf8("job/#job/paused")));
  }

  /** The youngest candidate leads, while the one before it is still at work. */
  static Plant candidatesReversed() {
    return keys("/leader/", kv -> kv.setCreateRevision(1_000_000 - kv.getCreateRevision()));
  }

  /** With each join, the instances see one more, until the next change. */
  static Plant phantomInstance() {
    return new Tampering() {
      @Override
      Object response(AppRun run, Object real) {
        if (!run.isQuiet()
            || !(real instanceof WatchResponse watch)
            || watch.getEventsCount() == 0) {
          return real;
        }
        Event last = watch.getEvents(watch.getEventsCount() - 1);
        boolean joins =
            last.getKv().getLease() != 0
                && last.getKv().getKey().toStringUtf8().contains("/instances/");
        KeyValue.Builder phantom =
            last.getKv().toBuilder()
                .setKey(ByteString.copyFromUtf8("partitions/#group/instances/f"))
                .setLease(0xf)
                .setCreateRevision(1);
        Event.EventType type = joins ? Event.EventType.PUT : Event.EventType.DELETE;
        return watch.toBuilder().addEvents(Event.newBuilder().setType(type).setKv(phantom)).build();
      }
    };
  }

  /** The work on lost partitions is stopped one after another. */
  static Plant lossToldInTurn() {
    return new Plant() {
      @Override
      boolean listensInsteadOfWorking() {
        return true;
      }
    };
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
