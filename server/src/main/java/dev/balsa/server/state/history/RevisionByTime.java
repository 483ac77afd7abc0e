package dev.balsa.server.state.history;

import dev.balsa.api.ServerError;
import dev.balsa.mvcc.View;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Finds the revision for a moment that a user specifies, or explains why there is none. */
public record RevisionByTime(RevisionTimes times) {

  /** How far the client's clock may be ahead of this member's. */
  private static final Duration TOLERANCE = Duration.ofSeconds(5);

  /**
   * The revision that was current at that moment, if it can still be read.
   *
   * @throws StatusRuntimeException INVALID_ARGUMENT if the moment is in the future, OUT_OF_RANGE if
   *     the history or its recorded times do not reach back that far
   */
  public long revisionAt(Instant moment, View view) {
    if (times.isMoveUnfinished()) {
      throw refusal(
          Status.OUT_OF_RANGE,
          "the times of changes are not known while the move from etcd is unfinished: name a"
              + " revision; times are recorded after balsactl finish-move");
    }
    Instant now = times.now();
    if (moment.isAfter(now.plus(TOLERANCE))) {
      throw refusal(
          Status.INVALID_ARGUMENT,
          "%s is in the future: the server's time is %s".formatted(text(moment), text(now)));
    }
    long revision = Math.min(times.revisionAt(moment), view.revision());
    if (revision == 0) {
      throw refusal(
          Status.OUT_OF_RANGE,
          "the revision at %s is not known: times are known %s"
              .formatted(
                  text(moment),
                  times
                      .since()
                      .map(since -> "from " + text(since) + " on")
                      .orElse("for no revision yet")));
    }
    if (revision < view.compactRevision()) {
      throw refusal(
          Status.OUT_OF_RANGE,
          "%s: at %s it was %d, and the history reaches back to %d%s"
              .formatted(
                  ServerError.COMPACTED.reason(),
                  text(moment),
                  revision,
                  view.compactRevision(),
                  times
                      .timeOf(view.compactRevision())
                      .map(since -> ", of " + text(since))
                      .orElse("")));
    }
    return revision;
  }

  private static StatusRuntimeException refusal(Status status, String text) {
    return status.withDescription(ServerError.prefixed(text)).asRuntimeException();
  }

  private static String text(Instant moment) {
    return moment.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
