package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.RegisterSearch.NEVER;
import static dev.balsa.jepsen.apps.RegisterSearch.NO_PREDECESSOR;

import dev.balsa.jepsen.apps.RegisterSearch.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Turns the history of one key of a map into steps for {@link RegisterSearch}, and judges it.
 *
 * <p>Only updates can share a version. A put has one of its own, so it takes effect just before the
 * store shows its value. That is a stricter check, and it keeps the search small.
 */
final class KeyJudge {

  private static final int CALLS_SHOWN = 25;

  private final AppRun run;
  private final List<MapCall> history;
  private final long from;
  private final long until;

  /** The first version with each value. Only accessed by key. */
  private final Map<String, MapCall> versions = new HashMap<>();

  /** The calls that take part, and at the same index their steps. */
  private final List<MapCall> calls = new ArrayList<>();

  private final List<Step> steps = new ArrayList<>();

  /** Creates a judge for the time between two moments, of which one may be a restore. */
  KeyJudge(AppRun run, List<MapCall> history, long from, long until) {
    this.run = run;
    this.history = history;
    this.from = from;
    this.until = until;
    history.stream()
        .filter(each -> each.stored != null && each.called > from && each.called < until)
        .forEach(each -> versions.putIfAbsent(each.stored.value(), each));
  }

  /**
   * Reports the first violation.
   *
   * @param backup when the initial value was saved. A write that was under way then may be in the
   *     log of a copied disk, and take effect after the restore whatever its result was.
   */
  void judge(String initial, long backup) {
    for (MapCall call : history) {
      boolean unknown = call.reported == null && !call.denied;
      if (call.called > from && call.returned < until && !unknown) {
        addDecided(call);
      } else if (call.called < until
          && (unknown
              || call.returned > from
              || (call.called < backup && call.returned > backup))) {
        addUndecided(call);
      }
    }
    RegisterSearch.firstUnexplained(initial, steps)
        .ifPresent(index -> report(calls.get(index), initial));
  }

  private void addDecided(MapCall call) {
    MapCall version = versions.get(call.written);
    if (version != null && (call.denied || call.readOnly)) {
      run.violated("no-effect", call + ", but " + version);
    } else if (call.denied) {
      run.cluster.count("writes without effect");
    } else if (call.written == null || call.readOnly) {
      addInOrder(call, call.called, call.returned);
    } else if (version == null || version.called > call.returned) {
      run.violated("write-lost", call + ", but the store does not show it");
    } else if (call.revision != 0 && call.revision != version.stored.revision()) {
      run.violated("write-result", call + ", but " + version);
    } else {
      addInOrder(call, version.called - 1, version.called - 1);
    }
  }

  private void addInOrder(MapCall call, long earliest, long latest) {
    MapCall earlier = call.predecessor;
    while (earlier != null && (earlier.reported == null || earlier.called < from)) {
      earlier = earlier.predecessor;
    }
    int predecessor = earlier == null ? NO_PREDECESSOR : calls.lastIndexOf(earlier);
    add(call, new Step(earliest, latest, call.reported, call.readOnly, predecessor));
  }

  private void addUndecided(MapCall call) {
    MapCall version = versions.get(call.written);
    if (version != null) {
      long moment = version.called - 1;
      add(call, new Step(moment, moment, call.possible, false, NO_PREDECESSOR));
    } else if (call.written == null && call.possible != null) {
      add(call, new Step(call.called, NEVER, call.possible, false, NO_PREDECESSOR));
    }
  }

  private void add(MapCall call, Step step) {
    calls.add(call);
    steps.add(step);
  }

  private void report(MapCall unexplained, String initial) {
    List<Step> unordered = steps.stream().map(Step::withoutPredecessor).toList();
    String check;
    if (unexplained.fromCache) {
      check = "own-write";
    } else if (RegisterSearch.findsOrder(initial, unordered)) {
      check = "write-order";
    } else {
      check = "map-linearizable";
    }
    List<MapCall> before =
        history.stream().filter(each -> each.called <= unexplained.returned).toList();
    String lastCalls =
        before.subList(Math.max(0, before.size() - CALLS_SHOWN), before.size()).stream()
            .map(MapCall::toString)
            .collect(Collectors.joining("\n  ", "\n  ", "\n"));
    run.violated(check, "no order explains " + unexplained + "; the key's last calls:" + lastCalls);
  }
}
