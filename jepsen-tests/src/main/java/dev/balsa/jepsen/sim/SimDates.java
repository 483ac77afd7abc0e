package dev.balsa.jepsen.sim;

import com.google.protobuf.Int64Value;
import dev.balsa.api.HistoryMethods;
import dev.balsa.mvcc.View;
import io.grpc.Status;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Asks all members for the dates of some revisions; they must agree. */
final class SimDates {

  private static final int SAMPLES = 16;

  /** Ahead of every clock of the run: a member does not believe dates in its future. */
  private static final long CLOCK_OFFSET_MILLIS = 2 * 3_600_000L;

  private final SimWorld world;

  /** The answers so far, by revision and member. */
  private final Map<Long, Map<String, String>> dates = new TreeMap<>();

  private int pending;

  /** Sends the requests; the members must be at rest. */
  SimDates(SimWorld world) {
    this.world = world;
    View view = world.members().get(0).store().view();
    long first = Math.max(1, view.compactRevision()) + 1;
    long step = Math.max(1, (view.revision() - first) / SAMPLES);
    for (Machine machine : world.members()) {
      machine.clock.setWall(CLOCK_OFFSET_MILLIS);
      for (long revision = first; revision <= view.revision(); revision += step) {
        pending++;
        send(machine, revision, pending);
      }
    }
  }

  private void send(Machine machine, long revision, int turn) {
    Consumer<Status> failed = status -> send(machine, revision, turn);
    Runnable request =
        () ->
            machine
                .counter()
                .unary(
                    HistoryMethods.getTimeOfMethod(),
                    Int64Value.of(revision),
                    time ->
                        note(
                            machine,
                            revision,
                            time.getSeconds() == 0
                                ? "unknown"
                                : Instant.ofEpochSecond(time.getSeconds()).toString()),
                    failed);
    machine.after(
        turn * 5_000_000L, Kind.CLIENT, () -> machine.counter().loggedIn(request, failed));
  }

  private void note(Machine machine, long revision, String date) {
    pending--;
    Map<String, String> responses = dates.computeIfAbsent(revision, any -> new TreeMap<>());
    responses.put(machine.name(), date);
  }

  void compare() {
    dates.forEach(
        (revision, responses) -> {
          if (Set.copyOf(responses.values()).size() > 1) {
            throw BrokenPromiseException.safety(
                "revision-date",
                "members disagree on the time of revision " + revision + ": " + responses);
          }
          world.count("dates compared");
        });
  }

  boolean areComplete() {
    return pending == 0;
  }
}
