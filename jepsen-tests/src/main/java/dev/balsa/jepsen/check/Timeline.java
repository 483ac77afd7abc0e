package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The changes at each revision, from replaying the order that explains all answers. Watches and
 * leases are judged against it.
 *
 * <p>After the last revision in an answer, the events of watchers show which operations of unknown
 * outcome took effect.
 */
final class Timeline {

  record Expiry(long lease, long revision, List<String> keys) {}

  private final TreeMap<Long, List<KeyVersion>> changes = new TreeMap<>();
  private final TreeMap<String, TreeMap<Long, KeyVersion>> keys = new TreeMap<>();

  final List<Expiry> expiries = new ArrayList<>();

  final long firstRevision;

  private long lastRevision;

  Timeline(RunHistory history, Problem problem, List<SearchStep> order) {
    SearchPosition position = new SearchPosition(problem);
    firstRevision = position.model.revision();
    lastRevision = firstRevision;
    if (problem.initial() != null) {
      problem.initial().kvs().forEach(this::put);
    }
    Evidence evidence = new Evidence(problem);
    evidence.trustObservations(history);
    NextSteps nextSteps = new NextSteps(position, problem, evidence);
    for (SearchStep step : order) {
      replayStep(position, step);
    }
    SearchStep next = position.settled.size() == 0 ? nextSteps.nextObservedStep() : null;
    while (next != null) {
      replayStep(position, next);
      next = nextSteps.nextObservedStep();
    }
  }

  private void replayStep(SearchPosition position, SearchStep step) {
    Model model = position.model;
    boolean taken = position.take(step);
    if (!taken || model.revision() == lastRevision) {
      return;
    }
    lastRevision = model.revision();
    List<KeyVersion> changed = new ArrayList<>();
    for (String key : position.changed()) {
      KeyVersion kv = model.newest(key);
      changed.add(kv);
      put(kv);
    }
    changes.put(lastRevision, changed);
    if (step.kind() == SearchStep.Kind.EXPIRY) {
      expiries.add(new Expiry(step.lease(), lastRevision, List.copyOf(position.changed())));
    }
  }

  private void put(KeyVersion kv) {
    keys.computeIfAbsent(kv.key(), any -> new TreeMap<>()).put(kv.modRevision(), kv);
  }

  long lastRevision() {
    return lastRevision;
  }

  /** The changes between two revisions, both inclusive; a deletion has version 0. */
  NavigableMap<Long, List<KeyVersion>> changes(long from, long to) {
    return from > to ? new TreeMap<>() : changes.subMap(from, true, to, true);
  }

  /**
   * The newest version of a key at a revision, a deletion with version 0; null if there is none.
   */
  KeyVersion newest(String key, long revision) {
    TreeMap<Long, KeyVersion> versions = keys.get(key);
    Map.Entry<Long, KeyVersion> entry = versions == null ? null : versions.floorEntry(revision);
    return entry == null ? null : entry.getValue();
  }

  /** The visible version of a key at a revision; null if there is none. */
  KeyVersion at(String key, long revision) {
    KeyVersion kv = newest(key, revision);
    return kv == null || kv.version() == 0 ? null : kv;
  }
}
