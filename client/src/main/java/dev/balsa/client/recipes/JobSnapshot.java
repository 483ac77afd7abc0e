package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.KeyValue;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of a job as of one revision. Immutable. */
final class JobSnapshot {

  final JobKeys keys;

  /** The candidates, beginning with the leader. */
  final List<KeyValue> queue;

  private final Map<String, KeyValue> byKey = new LinkedHashMap<>();

  JobSnapshot(JobKeys keys, Collection<KeyValue> found) {
    this.keys = keys;
    found.forEach(kv -> byKey.put(kv.keyText(), kv));
    queue =
        found.stream()
            .filter(this::isCandidate)
            .sorted(Comparator.comparingLong(KeyValue::createRevision))
            .toList();
  }

  /** The keys of a job that the store does not know yet. */
  static JobSnapshot unrecorded(JobKeys keys, JobRecord initial) {
    KeyValue record = new KeyValue(Bytes.of(keys.record()), Bytes.of(initial.text()), 0, 0, 0, 0);
    return new JobSnapshot(keys, List.of(record));
  }

  private boolean isCandidate(KeyValue kv) {
    String plain = keys.queue() + Long.toHexString(kv.lease());
    return kv.lease() != 0 && (kv.keyText().equals(plain) || kv.keyText().startsWith(plain + "-"));
  }

  Collection<KeyValue> all() {
    return byKey.values();
  }

  Optional<KeyValue> get(String key) {
    return Optional.ofNullable(byKey.get(key));
  }

  boolean has(String key) {
    return byKey.containsKey(key);
  }

  /** Returns 0 if the key does not exist. */
  long modRevision(String key) {
    return get(key).map(KeyValue::modRevision).orElse(0L);
  }

  boolean isLeader(String candidate) {
    return !queue.isEmpty() && queue.get(0).keyText().equals(candidate);
  }

  /** Throws if a candidate has no name: it is of a build that would ignore a pause. */
  void checkCandidates() {
    for (KeyValue each : queue) {
      if (each.value().isEmpty()) {
        throw RecipeRules.tooOld("job " + keys.name(), each.lease());
      }
    }
  }

  /** Whether the job is disabled on a live instance. */
  boolean hasBystanders() {
    return byKey.keySet().stream().anyMatch(key -> key.startsWith(keys.bystanders()));
  }

  /** Throws if the record is missing or damaged. */
  JobRecord record() {
    return JobRecord.parse(get(keys.record()).orElseThrow());
  }

  JobState state() {
    JobState state =
        get(keys.state()).map(kv -> JobState.parse(kv.valueText())).orElse(JobState.EMPTY);
    return modRevision(keys.state()) == modRevision(keys.record()) ? state : state.history();
  }

  /** Whether the leader has rewritten its key to begin the record's attempt, and not ended it. */
  boolean isRunning() {
    return !queue.isEmpty()
        && queue.get(0).modRevision() == modRevision(keys.record())
        && state().time(JobState.Field.RETRY_AT).isEmpty();
  }
}
