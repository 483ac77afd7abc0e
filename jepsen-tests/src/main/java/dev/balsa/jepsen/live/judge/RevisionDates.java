package dev.balsa.jepsen.live.judge;

import com.google.protobuf.Int64Value;
import dev.balsa.api.HistoryMethods;
import dev.balsa.jepsen.live.client.Journal;
import dev.balsa.jepsen.live.client.LiveConnections;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks that all members give a revision the same date. A member may not know it, as in etcd or
 * during a move from etcd, but then none may.
 */
public record RevisionDates(LiveConnections connections, Journal journal) {

  private static final int SAMPLES = 100;
  private static final int MAX_SECONDS = 60;

  /** Compares evenly spaced revisions between two, which all members must have and keep. */
  public void compare(List<Integer> members, long from, long to) {
    long step = Math.max(1, (to - from) / SAMPLES);
    for (long revision = to; revision >= from; revision -= step) {
      // Asks twice: a date from a clock that was ahead becomes plausible between two requests.
      if (differ(dates(members, revision))) {
        Map<String, String> dates = dates(members, revision);
        if (differ(dates)) {
          journal.violation("members disagree on the time of revision " + revision + ": " + dates);
          return;
        }
      }
    }
  }

  private static boolean differ(Map<String, String> dates) {
    return Set.copyOf(dates.values()).size() > 1;
  }

  private Map<String, String> dates(List<Integer> members, long revision) {
    Map<String, String> dates = new TreeMap<>();
    members.forEach(member -> dates.put(connections.name(member), date(member, revision)));
    return dates;
  }

  private String date(int member, long revision) {
    try {
      long second =
          ClientCalls.blockingUnaryCall(
                  connections.channel(member),
                  HistoryMethods.getTimeOfMethod(),
                  CallOptions.DEFAULT.withDeadlineAfter(MAX_SECONDS, TimeUnit.SECONDS),
                  Int64Value.of(revision))
              .getSeconds();
      return second == 0 ? "unknown" : Instant.ofEpochSecond(second).toString();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return "unknown";
    }
  }
}
