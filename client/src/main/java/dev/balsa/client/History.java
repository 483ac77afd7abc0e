package dev.balsa.client;

import com.google.protobuf.Int64Value;
import com.google.protobuf.Timestamp;
import dev.balsa.api.HistoryMethods;
import dev.balsa.client.engine.call.RetrySafety;
import java.time.Instant;
import java.util.Optional;

/**
 * Maps points in time to revisions, with a resolution of one second. Supported by Balsa servers
 * only. Thread-safe.
 *
 * <pre>{@code
 * long before = client.history().revisionAt(Instant.now().minus(Duration.ofMinutes(10))).await();
 * GetResult then = client.kv().get(Get.prefix("app/").atRevision(before)).await();
 * }</pre>
 *
 * <p>A second stands for its beginning: the revision at 09:30:15 does not include what was written
 * during that second.
 */
public final class History {

  private final Calls calls;

  History(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns the revision that was current at a point in time. Fails with an {@link
   * InvalidRequestException} if that is in the future or before the recorded times, and with a
   * {@link CompactedException} if the revision has been compacted.
   */
  public Reply<Long> revisionAt(Instant moment) {
    return calls.unary(
        HistoryMethods.getRevisionAtMethod(),
        Timestamp.newBuilder()
            .setSeconds(moment.getEpochSecond())
            .setNanos(moment.getNano())
            .build(),
        RetrySafety.READ,
        Int64Value::getValue);
  }

  /**
   * Returns when a revision was written; empty if the time is not known or the revision does not
   * exist yet.
   */
  public Reply<Optional<Instant>> timeOf(long revision) {
    return calls.unary(
        HistoryMethods.getTimeOfMethod(),
        Int64Value.of(revision),
        RetrySafety.READ,
        time ->
            time.getSeconds() == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochSecond(time.getSeconds())));
  }
}
